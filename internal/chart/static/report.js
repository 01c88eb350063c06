// Draws the chart of a report from the data in the same file.
{
  const root = document.getElementById("chart");
  const data = document.getElementById("data")?.textContent;
  if (root && data) new StepChart(root).update(JSON.parse(data));
}
