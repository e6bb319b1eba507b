/** The browser's globals that shared modules read while they load. Import this first. The language is Swedish. */

const programme = {
  languages: ["sv", "en"],
  country: { code: "SE", time_zone: "Europe/Stockholm" },
  levels: { branch: { the: { sv: "arbetarekommunen", en: "the branch" } } },
  posts: {},
};

Object.assign(globalThis, {
  document: {
    documentElement: {},
    querySelector: (selector) => (selector === "#programme" ? { textContent: JSON.stringify(programme) } : null),
  },
  localStorage: { getItem: () => "sv" },
});
