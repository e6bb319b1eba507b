/**
 * Runs before the page's scripts, and lets the test control what surrounds the page: its clock, its line to the server,
 * its visibility and its database connection. Requests and stored data stay real.
 *
 * Nothing happens by itself. Time passes only in `waitUntil`, and `run` returns only when the page has done all that it can.
 * A sequence therefore takes the same course on a fast and on a slow machine.
 */
(() => {
  // The test puts the starting conditions in `window.name`, which outlasts a navigation.
  if (!window.name) return;
  let { now, line, step, isHidden } = JSON.parse(window.name);
  // The test reads only Swedish, so switching the language just reloads the page.
  localStorage.lang = "sv";

  /** What has happened since the test last asked. */
  const news = { exchanges: [], questions: [], errors: [], messages: [], hasDeletedDatabase: false, destination: null };
  // A closed tab is only cut off, so that its page can be reused. What its scripts do from then on has no effect.
  let isClosed = false;
  addEventListener("error", ({ message }) => isClosed || news.errors.push(message));
  addEventListener("unhandledrejection", ({ reason }) => isClosed || news.errors.push(String(reason?.stack ?? reason)));

  // ---- Work that is under way, such as a transaction or a request

  const work = new Set();

  function track(promise) {
    const done = () => work.delete(tracked);
    const tracked = promise.then(done, done);
    work.add(tracked);
    return promise;
  }

  const firstEvent = (target, ...types) =>
    new Promise((resolve) => types.forEach((type) => target.addEventListener(type, resolve)));

  /** Lets `replacement` handle the calls of a method. Its first argument calls the real method. */
  function wrap(owner, name, replacement) {
    const original = owner[name];
    owner[name] = function (...parts) {
      return replacement(() => original.apply(this, parts), ...parts);
    };
  }

  for (const name of ["keys", "delete"]) wrap(CacheStorage.prototype, name, (call) => track(call()));

  /** The requests that are about to reach the server, each as a function that sends it. */
  const outgoing = [];

  /** Lets the page finish its work, and then sends its requests one by one, so that they take the same order in every run. */
  async function settle() {
    while (true) {
      // The background priority lets all other waiting tasks run first.
      await scheduler.postTask(() => {}, { priority: "background" });
      if (work.size) await Promise.all(work);
      else if (outgoing.length) await outgoing.shift()();
      else return;
    }
  }

  // ---- The clock

  // Keeps tests/support/browser.py from shifting this clock too.
  globalThis.MachineDate ??= Date;
  globalThis.Date = class extends MachineDate {
    static now = () => now;
    constructor(...parts) {
      super(...(parts.length ? parts : [now]));
    }
  };
  const { setTimeout: realSetTimeout, clearTimeout: realClearTimeout } = globalThis;
  const timers = new Map();
  let lastTimer = 0;
  function addTimer(callback, ms, interval) {
    timers.set(++lastTimer, { callback, due: now + ms, interval });
    return lastTimer;
  }
  globalThis.setTimeout = (callback, ms = 0) => addTimer(callback, ms);
  globalThis.setInterval = (callback, ms) => addTimer(callback, ms, ms);
  globalThis.clearTimeout = globalThis.clearInterval = (id) => timers.delete(id);
  // The page then uses `setTimeout`, as it does in Safari 15.
  delete AbortSignal.timeout;

  /** Lets time pass. As on an iPhone, the timers of a hidden page wait until it is visible again. */
  async function waitUntil(end) {
    while (!isHidden && !news.destination) {
      const [id, timer] = [...timers].sort(([, one], [, other]) => one.due - other.due)[0] ?? [];
      if (!timer || timer.due > end) break;
      now = Math.max(now, timer.due);
      if (timer.interval) timer.due = now + timer.interval;
      else timers.delete(id);
      timer.callback();
      await settle();
    }
    now = end;
  }

  // ---- Ids begin with the number of the step that made them, which tells the test what tap a report belongs to.

  wrap(Crypto.prototype, "getRandomValues", (call) => {
    const bytes = call();
    bytes[0] = step;
    return bytes;
  });

  // ---- The line. `Line` in phones.py describes its states.

  const realFetch = fetch.bind(window);
  const failure = () => new TypeError("Failed to fetch");
  /** Requests and replies that a slow line holds, each as a function that lets it continue. */
  let held = [];

  async function exchange(path, options) {
    const response = await realFetch(path, { ...options, signal: null });
    const text = await response.text();
    const { status, ok, headers } = response;
    news.exchanges.push({ path, status, body: JSON.parse(options.body ?? "null"), reply: JSON.parse(text || "null") });
    // This reply makes the browser delete the database, and the page would learn of that at no fixed time.
    if (path === "/access/token" && status === 403) closeConnections(true);
    return { status, ok, headers, text: async () => text, json: async () => JSON.parse(text) };
  }

  async function travel(path, options) {
    // A request that the page has stopped waiting for can still arrive late.
    while (line === "slow_requests" && !isClosed) await new Promise((resume) => held.push(resume));
    const response = await new Promise((resolve, reject) => {
      outgoing.push(async () => {
        if (line === "none" || (isClosed && !options.keepalive)) reject(failure());
        else await exchange(path, options).then(resolve);
      });
    });
    while (line === "slow_replies") await new Promise((resume) => held.push(resume));
    if (line === "none" || line === "lost_replies") throw failure();
    return response;
  }

  globalThis.fetch = (path, options = {}) =>
    new Promise((resolve, reject) => {
      if (isClosed) return;
      options.signal?.addEventListener("abort", () => reject(options.signal.reason));
      travel(String(path), options).then(
        (response) => isClosed || resolve(response),
        (error) => isClosed || reject(error),
      );
    });

  Object.defineProperty(navigator, "onLine", { get: () => line !== "none" });

  function resumeHeld() {
    const resumed = held;
    held = [];
    for (const resume of resumed) resume();
  }

  /** The browser notices only whether there is any coverage, so a line that recovers from being slow fires no event. */
  function setLine(newLine) {
    const wasOnline = navigator.onLine;
    line = newLine;
    resumeHeld();
    if (navigator.onLine !== wasOnline && !isHidden) dispatchEvent(new Event(wasOnline ? "offline" : "online"));
  }

  // ---- The database

  const connections = [];
  const transactions = new Set();
  let isDatabaseLost = false;

  wrap(IDBFactory.prototype, "open", (call) => {
    if (isDatabaseLost) throw new DOMException("Connection to Indexed Database server lost.", "UnknownError");
    const request = call();
    request.addEventListener("success", () => connections.push(request.result));
    track(firstEvent(request, "success", "error"));
    return request;
  });
  wrap(IDBFactory.prototype, "deleteDatabase", (call) => {
    news.hasDeletedDatabase = true;
    const request = call();
    track(firstEvent(request, "success", "error"));
    return request;
  });
  wrap(IDBDatabase.prototype, "transaction", (call) => {
    const transaction = call();
    transactions.add(transaction);
    track(firstEvent(transaction, "complete", "abort")).then(() => transactions.delete(transaction));
    return transaction;
  });

  /** As in WebKit, only a reload helps. The browser may or may not tell the page with a `close` event. */
  function loseDatabase(isAnnounced) {
    isDatabaseLost = true;
    closeConnections(isAnnounced);
  }

  function closeConnections(isAnnounced) {
    for (const connection of connections.splice(0)) {
      connection.close();
      if (isAnnounced) connection.dispatchEvent(new Event("close"));
    }
  }

  // ---- Messages between tabs. The test carries them, so that it knows when they have arrived.

  const channels = [];
  globalThis.BroadcastChannel = class extends EventTarget {
    constructor(name) {
      super();
      this.name = name;
      this.addEventListener("message", (event) => this.onmessage?.(event));
      channels.push(this);
    }
    postMessage(data) {
      if (!isClosed) news.messages.push({ name: this.name, data });
    }
    close() {}
  };

  function receive(messages) {
    for (const { name, data } of messages) {
      const listening = channels.filter((channel) => channel.name === name);
      for (const channel of listening) channel.dispatchEvent(new MessageEvent("message", { data }));
    }
  }

  // ---- Hiding and leaving

  Object.defineProperty(document, "hidden", { get: () => isHidden });
  Object.defineProperty(document, "visibilityState", { get: () => (isHidden ? "hidden" : "visible") });

  function setHidden(value) {
    if (isHidden === value) return;
    isHidden = value;
    document.dispatchEvent(new Event("visibilitychange", { bubbles: true }));
  }

  /** Gives the page as little as a browser may: its handlers run, but only their requests with `keepalive` survive. */
  async function close() {
    setHidden(true);
    dispatchEvent(new PageTransitionEvent("pagehide"));
    for (let turn = 0; turn < 100; turn += 1) await null;
    stop();
    resumeHeld();
  }

  function stop() {
    isClosed = true;
    for (const transaction of transactions) {
      try {
        transaction.abort();
      } catch {
        // It has begun to commit.
      }
    }
    loseDatabase(false);
  }

  function switchOff() {
    line = "none";
    stop();
  }

  async function deleteStorage() {
    localStorage.clear();
    for (const { name } of await indexedDB.databases()) indexedDB.deleteDatabase(name);
  }

  // When the page wants to navigate, the test closes it as above, and then opens the destination.
  navigation.addEventListener("navigate", (event) => {
    if (event.destination.sameDocument) return;
    event.preventDefault();
    if (!isClosed) news.destination = event.destination.url;
  });
  for (const name of ["setItem", "removeItem"]) wrap(Storage.prototype, name, (call) => isClosed || call());
  // The test follows no link to another tab.
  addEventListener("click", (event) => event.target.closest("a[target]") && event.preventDefault());

  // ---- The screen

  let agrees = true;
  globalThis.confirm = (question) => {
    news.questions.push(question);
    return agrees;
  };

  const textOf = (element) => element?.textContent.replace(/\s+/g, " ").trim() ?? "";
  const nameOf = (control) =>
    control.getAttribute("aria-label") ?? textOf(control.labels?.[0] ?? control);

  /** Everything that a finger can reach and use. */
  function controls() {
    const scope = document.querySelector("dialog[open]") ?? document;
    const all = [...scope.querySelectorAll("button, select, input, textarea, summary, a[href]")];
    return all.filter((control) => !control.matches(":disabled") && control.checkVisibility());
  }

  const otherOption = ({ selectedIndex, length }, number) => (selectedIndex + 1 + (number % (length - 1 || 1))) % length;

  /** Uses a control. `value` is the text for a field, or for a list a number that selects another of its options. */
  async function use(index, value, answer) {
    const control = controls()[index];
    agrees = answer;
    if (control.matches("select")) control.selectedIndex = otherOption(control, value);
    else if (control.matches("input, textarea")) control.value = value;
    else return click(control);
    for (const type of ["input", "change"]) control.dispatchEvent(new Event(type, { bubbles: true }));
  }

  async function click(control) {
    // Closing the dialog goes back in the history, which takes the browser a moment.
    const wentBack = control.closest("dialog") && history.state && firstEvent(window, "popstate");
    control.click();
    await wentBack;
  }

  function readScreen() {
    const texts = (selector) => [...document.querySelectorAll(selector)].map(textOf).filter(Boolean);
    const entrance = (document.querySelector(".card label.field select")?.selectedIndex ?? 0) + 1;
    const doorOf = (button) => [entrance, ...nameOf(button).match(/\d+/g)].join(".");
    const doors = [...document.querySelectorAll(".floors button")];
    return {
      heading: texts("h1").join(),
      queue: texts(".tag").join(),
      last: texts(".last span").join(),
      area: texts(".area h2").join(),
      progress: texts(".area span").join(),
      notices: texts(".hint, .notice, [role=alert]"),
      doors: Object.fromEntries(doors.map((door) => [doorOf(door), door.className])),
      selected: doors.filter((door) => door.ariaCurrent === "true").map(doorOf).join(),
      controls: controls().map(nameOf),
    };
  }

  // ---- What the test calls

  const HANG_MS = 120_000;

  /** Imports the modules that the page imports when it needs them, so that it never waits for a file. */
  const load = (modules) => Promise.all(modules.map((module) => import(module)));
  /** Signs in with a code from another phone, as the sign-in page's form does. */
  async function pair(code) {
    const { openCanvass } = await import("/web/screens/sign_in/canvass.js");
    openCanvass(code, null);
  }
  const commands = { load, pair, waitUntil, setLine, setHidden, loseDatabase, receive, close, switchOff, deleteStorage, use };

  globalThis.run = (stepNumber, name, ...parts) =>
    new Promise((resolve, reject) => {
      step = stepNumber;
      const watchdog = realSetTimeout(() => reject(new Error(`${name} hangs, with ${work.size} tasks.`)), HANG_MS);
      runCommand(name, parts)
        .then(resolve, reject)
        .finally(() => realClearTimeout(watchdog));
    });

  async function runCommand(name, parts) {
    await commands[name](...parts);
    await settle();
    const result = JSON.stringify({ ...news, screen: readScreen() });
    Object.assign(news, { exchanges: [], questions: [], errors: [], messages: [], hasDeletedDatabase: false });
    return result;
  }
})();
