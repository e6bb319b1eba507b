/** The Swedish texts of the frame and the parts, and those that public and signed-in screens share. */

export default {
  "action.cancel": "Avbryt",
  "action.close": "Stäng",
  "action.copy": "Kopiera länken",
  "action.copied": "Kopierad",
  "action.retry": "Försök igen",
  "action.save": "Spara",
  "action.undo": "Ångra",
  "action.open": "Öppna",
  "action.undone": "Ångrat.",
  "action.waiting": "Väntar på svar …",
  "action.updating": "Det gick bra. Sidan uppdateras …",

  "answer.title": "Svara",
  "answer.by": "Svara senast {end}",
  "answer.few": "Visas inte, eftersom färre än fem svarade.",
  "answer.is_final": "Du kan inte ändra svaret när det är skickat.",
  "answer.panel.about": "Några korta frågor, en minut. Ingen kan se vem som har svarat vad.",
  "answer.panel.influence_local": "Jag kan påverka politiken lokalt",
  "answer.panel.influence_national": "Jag kan påverka politiken nationellt",
  "answer.panel.influence_regional": "Jag kan påverka politiken regionalt",
  "answer.panel.no": "Nej",
  "answer.panel.participated": "Har du deltagit i något lokalt de senaste 30 dagarna?",
  "answer.panel.rewarding": "Gav det ett givande samtal?",
  "answer.panel.scale": "1 = inte alls, 5 = helt och hållet",
  "answer.panel.title": "Medlemspanelen",
  "answer.panel.voice_matters": "Min röst gör skillnad",
  "answer.panel.yes": "Ja",
  "answer.privacy.numbers_only":
    "Resultatet visar hur många som valde varje alternativ, där minst fem har svarat. Om alla där svarar lika, syns det vad de svarade.",
  "answer.privacy.stored":
    "Samtal sparar att du har svarat, och summorna, men inte vad just du svarade. När frågan stänger raderas listan över vilka som svarade.",
  "answer.results": "Resultat",
  "answer.results_soon": "Resultatet visas här om en stund.",
  "answer.saved": "Tack. Ditt svar är sparat.",
  "answer.send": "Skicka svaret",
  "answer.total": "{count} svarade.",
  "answer.who_sees": "Vem kan se svaret?",
  "answer.withdrawn": "Frågan är tillbakadragen, och alla svar är borttagna. Skälet: {reason}",

  "applications.title": "Ansökningar",

  "calls.title": "Att ringa",
  "calls.status.prospect": "Intresserad",

  "campaigns.campaign": "Kampanj",

  "choices.about.calls": "Gäller när vi annars skulle ringa, till exempel för att välkomna dig.",
  "choices.about.invitations": "Till möten och kurser.",
  "choices.about.mailings": "Nyheter och information från {party.the}.",
  "choices.about.questions": "Rådslag och medlemspanelen.",
  "choices.complaint":
    "Om du anmäler ett av våra mejl som skräppost stänger vi av utskick och den sortens mejl. Du kan slå på dem igen här.",
  "choices.about.reminders": "Dagen före något som du har anmält dig till.",
  "choices.about.week": "På måndagar, till dig som har ett uppdrag i {branch.a}.",
  "choices.always":
    "Vi skickar alltid välkomstbrev, bekräftelser och besked om att ditt möte eller din kurs flyttas eller ställs in.",
  "choices.label.calls": "Ring mig inte",
  "choices.label.invitations": "Inbjudningar",
  "choices.label.mailings": "Utskick",
  "choices.label.questions": "Frågor till medlemmar",
  "choices.label.reminders": "Påminnelser",
  "choices.label.week": "Tre saker den här veckan",
  "choices.mail": "Mejl som du får",
  "choices.phone": "Telefon",
  "choices.title": "Välj vad du får från oss",
  "choices.turned_off": "Du har stängt av {what}.",
  "choices.turned_on": "Du kan få {what} igen.",
  "choices.what.calls": "uppringningar",
  "choices.what.invitations": "inbjudningar",
  "choices.what.mailings": "utskick",
  "choices.what.questions": "frågor",
  "choices.what.week": "måndagsmejl",
  "choices.what.reminders": "påminnelser",

  "confirmation.about_account": "Det här kräver att du loggar in igen. {Party.the}s inloggning öppnas i en ny flik.",
  "confirmation.about_passkey": "Det här kräver att du använder din nyckel igen.",
  "confirmation.account": "Bekräfta med ditt konto hos {party.the}",
  "confirmation.passkey": "Bekräfta med nyckel",
  "confirmation.refused": "Nyckeln gäller inte här. Försök igen, eller välj en annan nyckel.",
  "confirmation.title": "Bekräfta att det är du",

  "consultations.title": "Rådslag",
  "consultations.impersonal": "Ta bort telefonnummer, e-postadresser och personnummer.",
  "consultations.suppressed": "Visas inte, eftersom svaren i en liten grupp då skulle gå att räkna ut.",

  "courses.title": "Utbildning",

  "districts.page": "Valdistrikt",

  "doors.section.results": "Samtal",
  "doors.section.topics": "Ämnen",
  "doors.section.campaigns": "Kampanjer",
  "doors.section.workplaces": "Arbetsplatser",
  "doors.section.union": "Fackliga kontakter",

  "duplicates.title": "Dubbletter",

  "error.conflict": "Det gick inte, eftersom något har ändrats under tiden eller redan är gjort.",
  "error.forbidden": "Du har inte behörighet till det här.",
  "error.gone": "Det här finns inte, eller har tagits bort.",
  "error.not_saved": "Inget svar från servern, så det är kanske inte sparat. Försök igen.",
  "error.refused": "Det gick inte. Ladda om sidan och försök igen.",
  "error.request": "Ärende {id}",
  "error.sign_in": "Logga in i en ny flik, och försök sedan igen här.",
  "error.signed_out": "Du är inte längre inloggad.",
  "error.stale": "Ingen kontakt just nu. Det här kan vara inaktuellt.",
  "error.unconfirmed": "Inget är gjort, eftersom du inte har bekräftat vem du är.",
  "error.undecided_match":
    "Personen kan redan finnas i registret. En {post.register} måste först avgöra det, under Ansökningar. Står personen inte där får du fråga en {post.register} på nivån ovanför.",
  "error.unreachable": "Det här går inte att hämta just nu. Sidan försöker igen av sig själv.",

  "form.already_saved": "Ditt första försök verkar ha sparats. Stäng formuläret och se efter.",
  "form.check": "Rätta det här och försök igen",
  "form.choose": "Välj ett alternativ.",
  "form.email": "Skriv en e-postadress, som namn@example.org.",
  "form.invalid": "Kontrollera värdet.",
  "form.max": "Ange högst {limit}.",
  "form.min": "Ange minst {limit}.",
  "form.max_day": "Välj {limit} eller tidigare.",
  "form.min_day": "Välj {limit} eller senare.",
  "form.not_saved": "Formuläret stängdes, och det du skrev gick inte att spara.",
  "form.optional": "(valfritt)",
  "form.partial_date": "Till exempel 1998-05-23, eller bara 1998-05 eller 1998.",
  "form.partial_date_invalid":
    "Skriv datumet som 1998-05-23, 1998-05 eller 1998. Det ska ha passerat och stämma med de andra datumen.",
  "form.required": "Fyll i det här fältet.",
  "form.too_long": "Skriv högst {limit} tecken.",

  "frame.choose_post": "Välj",
  "frame.current_post": "Valt nu",
  "frame.help": "Hjälp",
  "frame.home": "Till startsidan",
  "frame.list": "Lista",
  "frame.loading": "Hämtar …",
  "frame.menu": "Meny",
  "frame.more": "Mer",
  "frame.more_options": "Fler val",
  "frame.name_in": "{name} i {place}",
  "frame.no_access": "Du har inte behörighet till den här sidan",
  "frame.not_found": "Sidan finns inte",
  "frame.not_found_about": "Adressen kan ha klippts av eller ändrats på vägen. Kopiera hela länken och försök igen.",
  "frame.party": "{Party.the}",
  "frame.shortcuts": "Genvägar",
  "frame.sign_out": "Logga ut",
  "frame.skip": "Till innehållet",
  "frame.switch_post": "Byt uppdrag",
  "frame.switch_unit": "Byt enhet",

  "goals.title": "Mål",
  "goals.year": "År",

  "guides.title": "Guider",

  "harassment.title": "Anmälningar",

  "import.title": "Läs in medlemmar",

  "inputs.answered_on": "Svar {day}",
  "inputs.shown_to": "Visas för medlemmarna i {unit}",
  "inputs.supporters": "{count} stöder",
  "inputs.status.answered": "Besvarat av {unit}",
  "inputs.status.received": "Väntar hos {unit}",
  "inputs.status.taken_up": "Behandlas av {unit}",
  "inputs.text": "Förslag",
  "inputs.text_hint": "Skriv inga namn eller kontaktuppgifter.",
  "inputs.topic": "Ämne",

  "join.title": "Bli medlem",
  "mailed_code.about": "Alla koder från de senaste 30 minuterna gäller.",
  "mailed_code.have": "Jag har redan en kod",
  "mailed_code.stopped":
    "Vi kan inte skicka mejl just nu. Koden skickas så snart det går. Be om en ny om det dröjer mer än 30 minuter.",
  "mailed_code.wrong":
    "Koden stämmer inte, eller så är den använd, för gammal eller provad för många gånger. Kontrollera den, eller be om en ny.",

  "locked.by_code":
    "En kod från e-posten öppnar bara din egen sida. Har du ingen nyckel än? Öppna inbjudan i din e-post, eller be din {post.leadership} om en ny. Delar du e-postadress med en annan medlem behöver du också uppge en egen adress.",
  "locked.by_reach":
    "Nyckeln som du loggade in med gäller inte där. Öppna den nya inbjudan i din e-post, eller be den som utsåg dig om en ny.",
  "locked.count": { one: "{count} låst uppdrag", other: "{count} låsta uppdrag" },
  "locked.sign_in": "Logga in för ditt uppdrag",
  "locked.title": { one: "Ett uppdrag är låst: {posts}", other: "{count} uppdrag är låsta: {posts}" },

  "log.title": "Logg",

  "mailbox.title": "Brevlåda",

  "mailings.title": "Utskick",
  "mailings.new": "Nytt utskick",

  "me.calendar": "Kalender",
  "me.details": "Mina uppgifter",
  "me.help": "Hjälp till",
  "me.home": "Hem",
  "me.introduction": "Digital introduktion",
  "me.title": "Min sida",

  "meet.title": "Möt oss",
  "meet.municipality": "{Branch.place}",
  "meet.name": "Namn",
  "meet.welcome": "Var med och förändra {place}",
  "meet.welcome_about": "Bli medlem, eller kom på ett öppet möte. Du är välkommen som du är.",
  "meet.wish.join": "Bli medlem",

  "meetings.led_by": "Leds av {name}",
  "meetings.title": "Möten",
  "meetings.all_day": "Heldag",
  "meetings.all_day_until": "Hela dagar, till och med {day}",
  "meetings.day": "Dag",
  "meetings.days": "Antal dagar",
  "meetings.ends_next_day": "Mötet slutar dagen efter.",
  "meetings.from": "Från",
  "meetings.invalid_end": "Mötet måste sluta efter att det börjar.",
  "meetings.templates": "Mallar",
  "meetings.to": "Till",

  "meetings.together_with": "Tillsammans med {names}",
  "members.officials": "Fackliga uppdrag",
  "members.title": "Medlemmar",

  "overview.title": "Översikt",

  "panel.title": "Medlemspanelen",

  "passkey.cancelled": "Det avbröts, eller så har enheten ingen nyckel som passar. Försök igen.",
  "passkey.exists": "Den här enheten har redan en av dina nycklar. Välj en annan enhet när webbläsaren frågar.",
  "passkey.unsupported": "Den här webbläsaren kan inte använda nycklar. Uppdatera den, eller använd en annan.",

  "person.member": "Medlem",

  "petitions.title": "Upprop",
  "phones.title": "Volontärernas telefoner",

  "picker.hits": { one: "{count} träff", other: "{count} träffar" },
  "picker.more": "Det finns fler. Skriv mer av namnet.",
  "picker.person": "Sök på namn, telefon eller e-post",
  "picker.name": "Namn",
  "picker.since": "{unit}, medlem sedan {year}",
  "picker.unit": "Sök {district.one}, {branch.one} eller annan enhet",

  "place.board": "Styrelse",
  "place.calendar": "Kalender",
  "place.campaign": "Kampanj",

  "plan.title": "Årsplan",

  "fees.title": "Avgifter",
  "nominations.title": "Valberedning",

  "report.title": "Uppföljning",

  "reports.title": "Alla rapporter",

  "role.elected_post": "Förtroendeuppdrag",
  "role.local": "Syssla",
  "role.volunteer": "Volontär",
  "role.activity_leader": "Aktivitetsledare",
  "role.mentor": "Mentor",
  "role.volunteer_administration": "Volontär i administrationen",
  "role.volunteer_campaign": "Kampanjvolontär",
  "role.volunteer_organisation": "Volontär i organisationen",

  "settings.title": "Inställningar",

  "share.code": "Kod med länken",
  "share.copied": "Kopierat – klistra in och skicka",
  "share.link": "Länk",
  "share.local": "Länken fungerar bara på den här datorn.",

  "tab.goals": "Läget",
  "tab.targets": "Måltal",
  "tab.lessons": "Vad fungerar",
  "tab.report": "Rapport",

  "tab.calls": "Ringlista",
  "tab.members": "Listor",

  "tab.mailings": "Mejl och brev",
  "tab.inputs": "Förslag",
  "tab.panel": "Panelen",

  "tab.conference": "Konferens",

  "tab.owed": "Att erbjuda",
  "tab.sessions": "Tillfällen",
  "tab.catalogue": "Kurser",
  "tab.study_plan": "Studieplan",

  "tab.doors": "Dörrar",

  "tab.board": "Styrelsen",
  "tab.tasks": "Sysslor",

  "table.actions": "Åtgärder",
  "table.more": "Visa fler",
  "table.select": "Välj {name}",
  "table.select_all": "Välj alla som visas",
  "table.shown": "Visar {shown} av {count}",
  "table.shown_first": "Visar de första {count}",
  "table.sort": "Sortera efter",
  "table.total": "{count} i listan",

  "targets.title": "Sätt och bryt ner mål",

  "unit.association": "{Association.one}",
  "unit.branch": "{Branch.one}",
  "unit.club": "{Club.one}",
  "unit.district": "{District.one}",
  "unit.party": "Hela {party.the}",
  "unit.side_organisation": "{Side_organisation.one}",

  "units.title": "Enheter",

  "workplaces.workplace": "Arbetsplats",
};
