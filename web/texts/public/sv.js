/** The Swedish texts of the public pages. */

export default {
  "answer.end.former": "Länken gäller inte längre",
  "answer.end.former_about":
    "Din e-postadress eller ditt medlemskap har ändrats. Är du medlem kan du logga in och svara.",
  "answer.end.incomplete": "Länken är ofullständig",
  "answer.end.incomplete_about":
    "Den kan ha klippts av på vägen, eller vara äldre än ett år. Kopiera hela länken på nytt, eller be avsändaren om en ny.",
  "answer.end.not_asked": "Frågan är inte till dig",
  "answer.end.not_asked_about":
    "Kanske har du flyttat, eller blivit medlem efter att frågan öppnade. Fråga den som skickade länken.",
  "answer.end.thanks": "Tack för ditt svar",
  "answer.end.thanks_about": "Svaret kan inte kopplas till dig.",
  "answer.end.used": "Länken är använd, eller omgången är stängd",
  "answer.end.used_about": "Har du svarat förut, så räknas det svaret.",

  "preferences.bad_link": "Länken fungerar inte",
  "preferences.bad_link_about":
    "Den är ofullständig eller för gammal, eller så är dina uppgifter redan raderade. Använd länken längst ned i det senaste mejlet från oss.",
  "preferences.is_off": "Du får inga fler {what} från oss.",
  "preferences.stop": "Stäng av {what}",
  "preferences.withdraw": "Radera mina uppgifter",
  "preferences.withdraw_about":
    "Vi slutar mejla och ringa, och raderar det som du lämnade för att bli kontaktad. Anmälningar till möten tas också bort.",
  "preferences.withdraw_title": "Vill du inte höra av oss?",
  "preferences.withdrawn": "Vi hör inte av oss igen",
  "preferences.withdrawn_about": "Dina uppgifter raderas nu.",
  "preferences.subtitle": "Dina val sparas direkt, och påverkar inte ett medlemskap.",

  "mailbox.about": "Demon skickar ingenting. Alla mejl hamnar här i stället.",
  "mailbox.calendar": "Har en kalenderfil",
  "mailbox.calendar_file": "kalender.ics",
  "mailbox.download": "Hämta kalenderfilen",
  "mailbox.files": "Filer",
  "mailbox.none": "Här finns inga sådana mejl.",
  "mailbox.search": "Sök mottagare eller ämne",
  "mailbox.search_hint": "Prova ”välkommen”, ”anmäld” eller ”kod”. Du kan logga in med en mottagares adress.",
  "mailbox.subject": "Ämne",
  "mailbox.time": "Tid",
  "mailbox.to": "Till",

  "meet.bad_link": "Länken fungerar inte",
  "meet.bad_link_about": "Den är ofullständig eller för gammal. Öppna hela länken i ditt senaste mejl.",
  "meet.cut_link": "Länken är ofullständig",
  "meet.cut_link_about":
    "Inget är borttaget. Kopiera hela länken på nytt, eller be oss ta bort uppgifterna när vi hör av oss.",
  "meet.email": "E-post",
  "meet.own": "Ja, det var jag",
  "meet.own_title": "Var det du som anmälde dig?",
  "meet.own_about": "Bekräfta det, så står du inte med två gånger om vi redan känner dig.",
  "meet.own_confirmed": "Är du medlem här finns anmälan nu i din kalender, där du också kan avanmäla dig.",
  "meet.subscribe": "Ja, mejla mig",
  "meet.subscribe_title": "Vill du ha våra inbjudningar och nyheter?",
  "meet.subscribe_about":
    "Vi skickar dem till den e-postadress som fick den här länken. I varje mejl finns en länk som stoppar dem.",
  "meet.subscribe_again":
    "Länken är ofullständig, eller så har din förfrågan tagits bort. Du kan skicka en ny på vår sida.",
  "meet.subscribed": "Tack! Din e-postadress är bekräftad",
  "meet.subscribed_about":
    "Nu får du våra inbjudningar och nyheter. Är du redan medlem här ringer vi inte om att gå med. På dina egna sidor står vem du kan kontakta.",
  "meet.activity_over": "Mötet har varit, eller är inställt.",
  "meet.remove": "Ta bort mina uppgifter",
  "meet.remove_about":
    "Vi tar bort det du skickade när du fick den här länken. Har du skickat formuläret flera gånger har varje gång sin egen länk.",
  "meet.removed": "Det du skickade är borttaget.",
  "meet.send": "Skicka",
  "meet.to_activities": "Se öppna möten",
  "petition.kept_until": "Sparas till",
  "petition.language": "Språk",
  "petition.no_signature": "Här finns ingen underskrift. Den är borttagen, eller har inte bekräftats med koden.",
  "petition.own": "Din underskrift",
  "petition.own_contact":
    "Du har också sagt ja till att vi kontaktar dig om annat. Det tar du tillbaka med länken längst ner i ett sådant mejl.",
  "privacy.ask_branch": "Kontakta oss där du bor",
  "privacy.contact": "Kontakt",
  "privacy.controller": "Ansvarig",
  "privacy.current": "Läs den som gäller nu",
  "privacy.outdated": "Det här är en tidigare version.",
  "privacy.previous": "Läs den föregående versionen",
  "privacy.published": "Publicerad",
  "privacy.version": "Version",
  "petition.read_on": "Listan öppnades",
  "petition.recipient": "Namnet lämnas till",
  "petition.signed_on": "Skrev under",
  "petition.to_petition": "Till uppropet",
  "petition.withdraw": "Ta bort min underskrift",
  "petition.withdraw_about":
    "Underskriften raderas och räknas inte längre. En lista som redan är utskriven ändras inte.",
  "petition.withdraw_title": "Ta bort din underskrift?",
  "petition.withdrawn": "Din underskrift är borttagen.",
  "meet.withdraw": "Avanmäl mig",
  "meet.withdraw_later": "Avanmäl mig från de följande",
  "meet.withdraw_one": "Avanmäl mig den här gången",
  "meet.withdraw_series": "Avanmäl mig också de följande gångerna",
  "meet.withdraw_title": "Kan du inte komma?",
  "meet.withdrawn": "Du är avanmäld",
};
