/** The browser's globals that shared modules read while they load. Import this first. The language is Swedish. */

Object.assign(globalThis, {
  document: { documentElement: {}, querySelector: () => null },
  localStorage: { getItem: () => "sv" },
});
