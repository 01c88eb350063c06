// Keeps the page current: fetches its URL again and patches the differences into the document.
{
  const refreshMillis = 3000;
  const maxRefreshMillis = 15000;
  const timeoutMillis = 12000;
  const main = required("main");

  /** @type {{root: HTMLElement, view: StepChart} | null} */
  let chart = null;
  /** @type {AbortController | null} */
  let request = null;
  let updatedAt = Date.now();
  let shownURL = location.href;
  let timer = 0;

  /**
   * @param {string} selector
   * @returns {HTMLElement}
   */
  function required(selector) {
    const found = document.querySelector(selector);
    if (found instanceof HTMLElement) return found;
    throw new Error(`the page has no ${selector}`);
  }

  /** @param {Node} node */
  function keyOf(node) {
    if (!(node instanceof HTMLElement)) return node.nodeName;
    return `${node.nodeName} ${node.id || node.dataset.key || node.className}`;
  }

  /**
   * Makes a node equal to a fresh one. Reusing nodes keeps focus and scroll positions.
   * @param {Node} node
   * @param {Node} fresh
   */
  function patch(node, fresh) {
    if (!(node instanceof Element && fresh instanceof Element)) {
      if (node.nodeValue !== fresh.nodeValue) node.nodeValue = fresh.nodeValue;
      return;
    }
    if (node.hasAttribute("data-keep") || node.isEqualNode(fresh)) return;
    if (node instanceof HTMLInputElement && node === document.activeElement && shownURL === location.href) return;
    for (const name of node.getAttributeNames()) {
      if (!fresh.hasAttribute(name)) node.removeAttribute(name);
    }
    for (const { name, value } of fresh.attributes) {
      if (node.getAttribute(name) !== value) node.setAttribute(name, value);
    }
    const unused = [...node.childNodes];
    const children = Array.from(fresh.childNodes).map((child) => {
      const index = unused.findIndex((old) => keyOf(old) === keyOf(child));
      if (index < 0) return child;
      const [old] = unused.splice(index, 1);
      patch(old, child);
      return old;
    });
    for (const old of unused) old.remove();
    children.forEach((child, i) => {
      if (node.childNodes[i] !== child) node.insertBefore(child, node.childNodes[i] ?? null);
    });
  }

  /** @param {Document} page */
  function show(page) {
    const fresh = page.querySelector("main[data-zone]");
    if (!fresh) throw new Error("The response is not a Dashpot page.");
    const focused = document.activeElement;
    patch(main, fresh);
    // Moving a row takes the focus from its link.
    if (focused instanceof HTMLElement && focused !== document.activeElement) {
      (focused.isConnected ? focused : main).focus({ preventScroll: true });
    }
    const field = document.getElementById("at");
    if (shownURL !== location.href && field instanceof HTMLInputElement) field.form?.reset();
    document.title = page.title;
    shownURL = location.href;
    updatedAt = Date.now();
    drawChart();
  }

  function drawChart() {
    const root = document.getElementById("chart");
    if (chart?.root !== root) {
      chart?.view.destroy();
      chart = root && { root, view: new StepChart(root, chooseTime) };
    }
    if (!chart) return;
    /** @type {{data: ChartData, markers: Marker[], chosen: number | null}} */
    const { data, markers, chosen } = JSON.parse(required("#chart-data").textContent);
    chart.view.update(data, markers, chosen);
  }

  /**
   * @param {"live" | "paused" | "lost"} state
   * @param {string} [failure]
   */
  function showConnection(state, failure = "") {
    const live = new URLSearchParams(location.search).get("at") ? "Showing a past time" : "Live";
    required("#connection").className = state;
    setText(required("#connection"), { live, paused: "Paused while text is selected", lost: "Not updating" }[state]);
    required("#failure").hidden = !failure;
    setText(required("#failure"), failure && `${failure} Showing data from ${formatTime(updatedAt / 1000, false)}. Retrying…`);
  }

  /** @param {AbortSignal} signal */
  async function load(signal) {
    let response;
    let text;
    try {
      response = await fetch(location.href, { signal: AbortSignal.any([signal, AbortSignal.timeout(timeoutMillis)]) });
      text = await response.text();
    } catch (cause) {
      throw new Error("Lost the connection to Dashpot. Check that dashpot ui or your port-forward is running.", { cause });
    }
    const page = new DOMParser().parseFromString(text, "text/html");
    // During an outage, old data is more useful than an error page.
    if (response.status >= 500 || response.status === 403) {
      throw new Error(`Dashpot cannot update this page: ${page.getElementById("detail")?.textContent ?? `HTTP status ${response.status}`}.`);
    }
    return page;
  }

  async function refresh() {
    clearTimeout(timer);
    request?.abort();
    const started = performance.now();
    const { signal } = (request = new AbortController());
    try {
      const page = document.hidden ? null : await load(signal);
      const paused = shownURL === location.href && getSelection()?.isCollapsed === false;
      if (page && !paused) show(page);
      if (page) showConnection(paused ? "paused" : "live");
    } catch (error) {
      if (signal.aborted) return;
      showConnection("lost", error instanceof Error ? error.message : String(error));
    }
    // A slow response, such as a list of thousands of workloads, is requested less often.
    schedule(Math.max(refreshMillis, Math.min(20 * (performance.now() - started), maxRefreshMillis)));
  }

  /** @param {number} millis */
  function schedule(millis) {
    clearTimeout(timer);
    timer = setTimeout(() => void refresh(), millis);
  }

  /**
   * Shows another time of this workload without losing the zoom.
   * @param {string} url
   */
  function go(url) {
    if (url !== location.href) history.pushState(null, "", url);
    void refresh();
  }

  /** @param {number} at Unix seconds */
  function chooseTime(at) {
    const url = new URL(location.href);
    url.searchParams.set("at", new Date(Math.round(at * 1000)).toISOString());
    go(url.href);
  }

  /** @param {HTMLFormElement} form */
  function urlOf(form) {
    const fields = [...form.querySelectorAll("input")].filter((input) => input.value);
    const url = new URL(location.href);
    url.search = new URLSearchParams(fields.map((input) => [input.name, input.value])).toString();
    return url.href;
  }

  main.addEventListener("click", (event) => {
    const link = event.target instanceof Element && event.target.closest("a[data-in-place]");
    if (!(link instanceof HTMLAnchorElement) || event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    go(link.href);
    required(".decision").scrollIntoView({ block: "nearest" });
  });
  main.addEventListener("submit", (event) => {
    if (!(event.target instanceof HTMLFormElement)) return;
    event.preventDefault();
    go(urlOf(event.target));
  });
  main.addEventListener("input", ({ target }) => {
    if (!(target instanceof HTMLInputElement && target.id === "search" && target.form)) return;
    request?.abort();
    history.replaceState(null, "", urlOf(target.form));
    schedule(150);
  });
  addEventListener("popstate", () => void refresh());
  document.addEventListener("visibilitychange", () => void refresh());

  // The server writes the times in its sentences, so it needs the browser's zone.
  const zone = Intl.DateTimeFormat().resolvedOptions().timeZone;
  document.cookie = `dashpot-zone=${zone}; path=/ui/; max-age=31536000; samesite=lax`;
  drawChart();
  showConnection("live");
  schedule(main.dataset.zone === zone ? refreshMillis : 0);
}
