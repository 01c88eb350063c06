// Package browser tests the web page in headless Chromium, against the scaler program and a
// real Redis. It needs chromium and chromedriver on the PATH: run make test-browser.
// ARGS='-screenshots DIR' saves pictures of the pages.
package browser
