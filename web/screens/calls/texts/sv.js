/** The Swedish texts that only `screens/calls` uses. */

export default {
  "applications.approve": "Godkänn",
  "applications.approve_about": "Personen är medlem i {unit} från i dag, och får ett välkomstmejl.",
  "applications.approve_done": "{name} är medlem.",
  "applications.approve_member":
    "Personen är redan medlem. Ansökan försvinner från listan, men medlemskapet ändras inte och inget välkomstmejl skickas.",
  "applications.approve_title": "Godkänna {name}?",
  "applications.contact": "Kontakt",
  "applications.decline": "Avslå",
  "applications.decline_about":
    "Personen får besked med e-post, och blir inte medlem i {unit}. Det går inte att ångra.",
  "applications.decline_done": "Ansökan från {name} är avslagen.",
  "applications.decline_member":
    "Personen får ett mejl om att ansökan är avslagen, men är fortfarande medlem. Det går inte att ångra.",
  "applications.decline_title": "Avslå ansökan från {name}?",
  "applications.former_member": "Har varit medlem förut",
  "applications.kept": "Alla här har bekräftat sin e-postadress. En ansökan utan besked tas bort efter 90 dagar.",
  "applications.likely": "Kan finnas i registret",
  "applications.member": "Är redan medlem",
  "applications.none":
    "Ingen väntar. Hit kommer de som går med på webben, om {party.the} kräver godkännande, om de anger personnummer eller om en nuvarande eller tidigare medlem här har deras e-postadress.",
  "applications.none_without_numbers":
    "Ingen väntar. Hit kommer de som går med på webben, om {party.the} kräver godkännande eller om en nuvarande eller tidigare medlem här har deras e-postadress.",
  "applications.same_address": "Samma e-post som någon i registret",
  "applications.same_number": "Samma personnummer som någon i registret",
  "applications.same_number_help":
    "Vem som helst kan skriva ett nummer, så fråga personen i registret. Är ansökan hens, ändra först namn och e-post i registret. Avslå annars.",
  "applications.sent": "Ansökte",
  "applications.waiting": "Väntar på godkännande",

  "calls.next": "Ring nästa",
  "calls.list.own": "Era att ringa",
  "calls.about.own":
    "De här har ingen funktionär närmare sig som kan ringa. {Branch.other} med styrelse ringer själva.",
  "calls.empty.own":
    "Ingen väntar på att ni ska ringa. Hit kommer de som inte har någon funktionär närmare sig som kan ringa.",
  "calls.list.prospects": "Intresserade att ringa",
  "calls.list.all": "Alla att ringa",
  "calls.list.newcomers": "Nya att välkomna",
  "calls.list.offers": "Ring om utbildning",
  "calls.list.fees": "Ring om avgiften",
  "calls.list.leaving": "Vill lämna",
  "calls.list.done": "Klara senaste 30 dagarna",
  "calls.empty.prospects": "Ingen väntar i den här listan. Den som lämnar sitt nummer på den öppna sidan hamnar här.",
  "calls.empty.all":
    "Ingen väntar i den här listan. Hit kommer nya medlemmar, intresserade och de vars avgift har gått ut.",
  "calls.empty.newcomers": "Ingen väntar i den här listan. Nya medlemmar står här tills någon har pratat med dem.",
  "calls.empty.offers": "Ingen väntar i den här listan. Nya medlemmar står här tills de har erbjudits utbildning.",
  "calls.empty.fees": "Ingen väntar i den här listan. Medlemmar hamnar här när avgiften har varit obetald en tid.",
  "calls.empty.leaving": "Ingen har sagt att de vill lämna {party.the}.",
  "calls.empty.done": "Här står de som har blivit uppringda eller fått ett erbjudande de senaste 30 dagarna.",
  "calls.about.leaving": "Be den som sköter medlemsregistret att avsluta medlemskapet. Sedan försvinner raden.",
  "calls.about.fees":
    "Fler kan ha utgången avgift. Här visas inte de som står i en annan ringlista, nyss har ringts upp eller inte vill bli det.",
  "calls.about.offers":
    "Övriga nya medlemmar som ska erbjudas utbildning, utom de som nyss har ringts upp eller inte vill bli det.",
  "calls.about.prospects": "De vill bli kontaktade, och har varken gått med eller tackat nej.",
  "calls.about.newcomers": "De gick med nyligen, och ingen har pratat med dem än. Den nyaste står först.",
  "calls.about.done": "De här behöver ingen ringa just nu. Öppna en rad för att ångra eller lägga till något.",
  "calls.public_page": "Visa den öppna sidan",
  "calls.logged": "Varje gång ett namn visas här loggar Samtal vem som såg det.",
  "calls.search_label": "Namn, telefon eller e-post",
  "calls.hits": "Träffar",
  "calls.open": "Öppna",
  "calls.spam": "Rensa skräp",
  "calls.spam_about":
    "De här har fyllt i formuläret på den öppna sidan, och ingen har ringt dem. Markera det som är skräp.",
  "calls.spam_empty": "Inget nytt har kommit från den öppna sidan.",
  "calls.spam_selected": { one: "Ta bort {count} markerad", other: "Ta bort {count} markerade" },
  "calls.spam_select_all": "Markera alla",

  "meet.poster": "Kod till affisch",
  "meet.poster_about":
    "QR-koden leder till er öppna sida. Där kan vem som helst anmäla sig till ett möte eller bli medlem. Spara bilden och sätt den på affischer och flygblad.",

  "paper_list.close": "Klar",
  "paper_list.consent": "Personen har sagt ja till att vi sparar uppgifterna, ringer och mejlar.",
  "paper_list.day": "Dagen då de sa ja",
  "paper_list.done": "{name} är inlagd. Fortsätt med nästa.",
  "paper_list.known": "{name} fanns redan, och uppgifterna är uppdaterade. Fortsätt med nästa.",
  "paper_list.no_consent": "Lägg bara in den som har sagt ja.",
  "paper_list.no_contact": "Skriv ett telefonnummer eller en e-postadress.",
  "paper_list.open": "Lägg in från en papperslista",
  "paper_list.save": "Lägg in",
  "paper_list.source": "Tillfälle",
  "paper_list.title": "Intresserade i {unit}",
  "paper_list.where": "Var bor de?",
  "paper_list.about": "En person i taget. Den som redan är medlem hamnar inte bland de intresserade.",
};
