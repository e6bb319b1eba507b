/** The browser's globals that shared modules read while they load. Import this first. The language is Swedish. */

const programme = {
  languages: ["sv", "en"],
  language_names: { sv: "Svenska", en: "English" },
  locales: { sv: "sv-SE", en: "en-GB" },
  addresses: {
    meet: "/mot-oss",
    join: "/bli-medlem",
    petition: "/upprop",
    answer: "/svara",
    unsubscribe: "/avregistrera",
    privacy: "/integritet",
    volunteer: "/ute",
  },
  country: { code: "SE", time_zone: "Europe/Stockholm" },
  phones: {
    prefix: "+46",
    formats: [
      { pattern: "^(?=8)(\\d)(\\d{3})(\\d{3})(\\d{2})$", template: "0$1-$2 $3 $4" },
      { pattern: "^(?=7)(\\d{2})(\\d{3})(\\d{2})(\\d{2})$", template: "0$1-$2 $3 $4" },
    ],
  },
  features: {},
  elections: {
    source: "Valmyndigheten",
    code: ["Valdistriktskod", "Lkfv"],
    name: ["Valdistriktsnamn", "Valdistriktnamn", "Vdnamn"],
    eligible: ["Antal röstberättigade", "Röstberättigade"],
    voted: ["Antal röstande", "Valdeltagande"],
    valid: ["Antal giltiga valsedlar", "Summa giltiga röster"],
    party: ["S", "Arbetarepartiet-Socialdemokraterna"],
    category: ["Parti", "Parti/kategori"],
    votes: ["Röster"],
  },
  guides: [],
  topics: { skola: { sv: "skola", en: "schools" } },
  obligations: {},
  levels: { branch: { the: { sv: "arbetarekommunen", en: "the branch" } } },
  roles: {
    chair: { name: { sv: "ordförande" }, responsibilities: ["leadership", "fees"] },
    treasurer: { name: { sv: "kassör" }, responsibilities: ["fees"] },
  },
};

Object.assign(globalThis, {
  document: {
    documentElement: {},
    createTreeWalker: () => ({}),
    querySelector: (selector) => (selector === "#programme" ? { textContent: JSON.stringify(programme) } : null),
  },
  localStorage: { getItem: () => "sv" },
});
Object.defineProperty(globalThis, "navigator", { value: { languages: [] }, configurable: true });
