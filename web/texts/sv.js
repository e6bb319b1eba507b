/** The application's texts in Swedish: those of the shared parts, then those of each screen. */

export default {
  "action.cancel": "Avbryt",
  "action.close": "Stäng",
  "action.copy": "Kopiera länken",
  "action.copied": "Kopierad",
  "action.retry": "Försök igen",
  "action.save": "Spara",
  "action.undo": "Ångra",
  "action.undone": "Ångrat.",

  "error.conflict": "Det gick inte, eftersom något har ändrats under tiden eller redan är gjort.",
  "error.forbidden": "Du har inte behörighet till det här.",
  "error.gone": "Det här finns inte, eller har tagits bort.",
  "error.not_saved": "Inget svar från servern, så det är kanske inte sparat. Försök igen.",
  "error.refused": "Det gick inte. Ladda om sidan och försök igen.",
  "error.request": "Ärende {id}",
  "error.stale": "Ingen kontakt just nu. Det här kan vara inaktuellt.",
  "error.unreachable": "Det här går inte att hämta just nu. Sidan försöker igen av sig själv.",
  "error.withdrawn": "Din behörighet är avstängd. Fråga den som gav dig länken.",

  "form.check": "Rätta det här och försök igen",
  "form.choose": "Välj ett alternativ.",
  "form.email": "Skriv en e-postadress, som namn@example.org.",
  "form.invalid": "Kontrollera värdet.",
  "form.max": "Ange högst {limit}.",
  "form.min": "Ange minst {limit}.",
  "form.max_day": "Välj {limit} eller tidigare.",
  "form.min_day": "Välj {limit} eller senare.",
  "form.optional": "(valfritt)",
  "form.required": "Fyll i det här fältet.",
  "form.too_long": "Skriv högst {limit} tecken.",

  "frame.group.activity": "Verksamhet",
  "frame.group.organisation": "Organisation",
  "frame.group.people": "Människor",
  "frame.home": "Till startsidan",
  "frame.language": "English",
  "frame.loading": "Hämtar …",
  "frame.menu": "Meny",
  "frame.more": "Mer",
  "frame.no_access": "Du har inte behörighet till den här sidan",
  "frame.not_found": "Sidan finns inte",
  "frame.not_found_about": "Adressen kan ha klippts av eller ändrats på vägen. Kopiera hela länken och försök igen.",
  "frame.shortcuts": "Genvägar",
  "frame.sign_out": "Logga ut",
  "frame.skip": "Till innehållet",
  "frame.switch_unit": "Byt enhet",

  "picker.hits": { one: "{count} träff", other: "{count} träffar" },
  "picker.more": "Det finns fler. Skriv mer av namnet.",
  "picker.person": "Sök på namn, telefon eller e-post",
  "picker.unit": "Sök distrikt, arbetarekommun eller förening",

  "role.leader": "Ledare",
  "role.programme_officer": "Verksamhetsansvarig",
  "role.reader": "Läsare",
  "role.volunteer": "Volontär",
  "role.welcome_officer": "Medlemsansvarig",

  "share.code": "Kod med länken",
  "share.link": "Länk",
  "share.local": "Länken fungerar bara på den här datorn.",

  "table.actions": "Åtgärder",
  "table.more": "Visa fler",
  "table.select": "Välj {name}",
  "table.select_all": "Välj alla som visas",
  "table.shown": "Visar {shown} av {count}",
  "table.shown_first": "Visar de första {count}",
  "table.sort": "Sortera efter",
  "table.total": "{count} i listan",

  "unit.association": "Förening",
  "unit.branch": "Arbetarekommun",
  "unit.club": "Klubb",
  "unit.district": "Distrikt",
  "unit.party": "Hela partiet",
  "unit.side_organisation": "Sidoorganisation",

  // /
  "overview.title": "Översikt",

  // /goals
  "goals.title": "Mål",

  // /calls
  "calls.title": "Att ringa",

  // /meetings
  "meetings.title": "Möten",

  // /doors
  "doors.title": "Samtalskampanj",

  // /plan
  "plan.title": "Årsplan",

  // /units
  "units.title": "Enheter",

  // /behorighet
  "access.title": "Behörighet",

  // /settings
  "settings.title": "Inställningar",

  // /mot-oss
  "meet.title": "Möt oss",

  // /svara
  "answer.title": "Svara",
};
