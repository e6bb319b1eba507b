// Runs before each page's own scripts. It loses the writes that the test names, and knows when the page is at rest.
// Its state is in `window.name`, which lasts when an action leads to another page or signs out.
(() => {
  /** A longer timer is a poll or a time limit, and not a step of the work in hand. */
  const SHORT_TIMER_MS = 450;
  const BUSY = 'form [aria-busy="true"], body.busy, .toast.updating, .loading';
  const { fetch, setTimeout, clearTimeout } = window;
  const pause = (ms) => new Promise((resume) => setTimeout(resume, ms));
  const load = () => JSON.parse(window.name || '{"routes":[],"fates":{},"writes":[]}');
  const store = (state) => {
    window.name = JSON.stringify(state);
  };
  const timers = new Set();
  let requests = 0;
  let isLeaving = false;
  let held = null;

  // A spinner would be painted sixty times a second.
  const stillness = new CSSStyleSheet();
  stillness.replaceSync("*, ::before, ::after { animation: none !important; transition: none !important; caret-color: transparent !important }");
  document.adoptedStyleSheets = [stillness];

  navigation.addEventListener("navigate", (event) => {
    isLeaving ||= !event.destination.sameDocument && event.downloadRequest === null;
  });
  window.setTimeout = (callback, ms, ...values) => {
    const timer = setTimeout(() => {
      timers.delete(timer);
      callback(...values);
    }, ms);
    if (!(ms > SHORT_TIMER_MS)) timers.add(timer);
    return timer;
  };
  window.clearTimeout = (timer) => {
    timers.delete(timer);
    clearTimeout(timer);
  };

  /** Notes a write of the action, and returns it with its fate. Any other request is left alone. */
  function noteWrite(url, { method = "GET", body } = {}) {
    const state = load();
    const request = `${method} ${new URL(url, location.href).pathname}`;
    const route = state.routes.find((known) => new RegExp(`^${known.replace(/\{\w*\}/g, "[^/]+")}$`).test(request));
    if (!route) return null;
    const write = { route, request, body: String(body).slice(0, 2000), fate: state.fates[route]?.shift() ?? null };
    state.writes.push(write);
    store(state);
    return { ...write, index: state.writes.length - 1 };
  }

  window.fetch = async (url, options) => {
    requests++;
    try {
      const write = noteWrite(url, options);
      if (write?.fate === "lost request") {
        await held;
        throw new TypeError("Failed to fetch");
      }
      const response = await fetch(url, options);
      const text = await response.clone().text();
      if (!write) return response;
      const state = load();
      Object.assign(state.writes[write.index] ?? {}, { status: response.status, refusal: response.ok ? "" : text });
      store(state);
      await held;
      if (write.fate === "lost response") throw new TypeError("Failed to fetch");
      return response;
    } finally {
      requests--;
    }
  };

  /** A form that has asked a question stays busy until the user has answered. */
  function isAsking(element) {
    const topDialog = [...document.querySelectorAll("dialog[open]")].at(-1);
    return element.ariaBusy === "true" && topDialog && !topDialog.contains(element);
  }

  function reasonToWait(writeCount) {
    if (isLeaving) return "it is leaving";
    if (document.readyState !== "complete" || !document.querySelector("h1")) return "it has no heading";
    if (load().writes.length < writeCount) return "it has sent none of the action's writes";
    if (requests || timers.size) return `it waits for ${requests} requests and ${timers.size} timers`;
    if (held) return "it is being tapped";
    const busy = [...document.querySelectorAll(BUSY)].find((element) => element.checkVisibility() && !isAsking(element));
    return busy ? `it shows ${busy.cloneNode().outerHTML}` : "";
  }

  const textsOf = (selector) => [...document.querySelectorAll(selector)].map((part) => part.innerText.trim());

  window.network = {
    plan: (routes, fates) => store({ routes, fates, writes: [] }),

    /** Taps at once again, and a third time while the response is on its way. */
    async tapRepeatedly(element, isSwitch) {
      let release;
      held = new Promise((resolve) => (release = resolve));
      const label = element.ariaLabel ?? element.textContent;
      const tap = () => element.isConnected && (element.ariaLabel ?? element.textContent) === label && element.click();
      tap();
      await pause(0);
      if (!isSwitch) tap();
      const isWaiting = ([first]) => first?.status || first?.fate === "lost request";
      for (let waited = 0; !isWaiting(load().writes) && waited < 500; waited++) await pause(20);
      tap();
      await pause(0);
      release();
      held = null;
    },

    /** Waits until the page has made that many writes and is at rest, and returns what it then shows. */
    async rest(writeCount, timeoutMs) {
      const deadline = performance.now() + timeoutMs;
      for (let calm = 0; calm < 2 && performance.now() < deadline; ) {
        await pause(calm ? 10 : 25);
        calm = reasonToWait(writeCount) ? 0 : calm + 1;
      }
      return {
        unrest: reasonToWait(writeCount),
        writes: load().writes,
        path: location.pathname,
        dialogs: textsOf("dialog[open] > .heading h2"),
        messages: textsOf(".toast p:not(.earlier), .ds-error-summary"),
        buttons: textsOf(".toast button"),
      };
    },
  };
})();
