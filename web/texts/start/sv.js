export default {
  "start.title": "Logga in",
  "start.party": "hela {party.the}",
  "start.privacy": "Integritetspolicy",
  "start.again": "Försök igen",
  "link.welcome": "Välkommen",
  "link.gives": "Du får rapportera samtal i {unit} till {end}.",
  "link.begin": "Börja",
  "link.replaces": "Du är inloggad i {unit}. Trycker du på Börja byter du till {next}.",
  "link.used": "Länken är redan använd någon annanstans. Be om en ny.",
  "link.other_ways": "Logga in på annat sätt",
  "link.ended": "Länken har slutat gälla. Be om en ny.",
  "link.revoked": "Länken är avstängd. Be om en ny.",
  "problem.offline": "Sidan får ingen kontakt med servern.",
  "problem.cookies":
    "Du kan inte logga in, eftersom webbläsaren blockerar kakor. Tillåt dem för den här webbplatsen i inställningarna.",
  "problem.incomplete": "Länken är ofullständig. Kopiera hela länken och öppna den igen.",
  "problem.send_first": {
    one: "{count} rapport från {unit} är inte skickad än. Vänta tills den är det, och börja sedan.",
    other: "{count} rapporter från {unit} är inte skickade än. Vänta tills de är det, och börja sedan.",
  },
};
