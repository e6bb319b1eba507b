/** The Swedish texts that only `features/roles` uses. */

export default {
  "roles.address.bounced": "Mejl till den här adressen har studsat. Be medlemmen om en ny, och rätta den i registret.",
  "roles.address.by_member": "medlemmen själv",
  "roles.address.by_person": "en person vars namn inte visas",
  "roles.address.by_system": "ett annat system eller den som driver Samtal",
  "roles.address.by_unknown": "ett annat system eller en raderad person",
  "roles.address.details": "Namnet eller andra uppgifter ändrades {time} av {who}.",
  "roles.address.edit": "Adressen ändrades {time} av {who}.",
  "roles.address.goes_to": "Inbjudan går till",
  "roles.address.import": "Adressen ändrades {time} i en inläsning, av {who}.",
  "roles.address.is": "E-postadressen är",
  "roles.address.joining": "Uppgifterna kom {time} via formuläret som vem som helst kan fylla i.",
  "roles.address.lower": "Någon med lägre behörighet än du har lagt in eller ändrat medlemmen de senaste 90 dagarna.",
  "roles.address.lower_advice":
    "Den som läser inbjudan får behörigheten. Stäm av adressen med medlemmen, på plats eller på ett nummer som du redan har.",
  "roles.address.merge": "Två poster slogs ihop {time} av {who}.",
  "roles.address.merge_void": "En sammanslagning ångrades {time} av {who}.",
  "roles.address.none": "Medlemmen har ingen e-postadress. För att logga in som funktionär behövs en egen adress.",
  "roles.address.number_added":
    "Numret som kopplar medlemmen till ett konto hos {party.the} lades in {time} av {who}. Den som har det kontot får uppdragets behörighet.",
  "roles.address.number_changed":
    "Numret som kopplar medlemmen till ett konto hos {party.the} ändrades {time} av {who}. Den som har det kontot får uppdragets behörighet.",
  "roles.address.recent": "Fråga medlemmen om den stämmer: den som läser inbjudan får behörigheten.",
  "roles.address.registration": "Medlemmen registrerades {time} av {who}.",
  "roles.address.shared":
    "En annan medlem har samma adress, så ingen inbjudan skickas dit. För att logga in som funktionär behövs en egen adress.",
  "roles.address.unchanged": "Adressen har inte ändrats sedan medlemmen registrerades.",
  "roles.address.was_shared":
    "En annan medlem har haft samma adress, och kanske läser den än. Stäm av att den är medlemmens egen innan du går vidare.",
  "roles.appoint_title": "Utse {name}",
  "roles.appointed": "{name} är nu {role} i {unit}.",
  "roles.appointed_after": "{name} är nu {role} i {unit}, efter {other}.",
  "roles.ended_own": "Ditt uppdrag är avslutat.",
  "roles.handed_over": "Du har lämnat över uppdraget.",
  "roles.held_by": "Nuvarande {role}: {names}",
  "roles.only_one": "Enheten kan bara ha en {role}.",
  "roles.replace": "Ersätt {name}",
  "roles.replace_about": "Hens uppdrag och behörighet upphör i dag.",
  "roles.add": "Lägg till en till",
  "roles.add_about": "Ingen slutar. De delar på uppdraget.",
  "roles.choose_succession": "Välj vad som händer med den som har uppdraget nu.",
  "roles.next.invited": "En inbjudan är på väg med e-post, och gäller i sju dagar.",
  "roles.next.no_address": "Ingen inbjudan kan skickas utan e-postadress. Lägg in en under ”Bjud in”.",
  "roles.next.passkey": "Hen kan redan logga in, så ingen inbjudan behövs.",
  "roles.next.shared": "För att logga in behövs en egen e-postadress. Lägg in den under ”Bjud in”.",
  "roles.next.uninvited": "Ingen inbjudan har skickats. Välj ”Bjud in”.",
  "roles.next.waiting": "En inbjudan skickas med e-post så snart det går.",
  "roles.refused.stale":
    "Någon annan har just avslutat det uppdraget, så inget sparades. Se vem som har uppdraget, och spara igen.",
  "roles.refused.taken": "Enheten kan bara ha en {role}, och har redan en. Avsluta det uppdraget först.",
  "roles.rights.leadership":
    "{name} får göra allt i {unit}: se, ändra, exportera och radera medlemmarnas personuppgifter, leda verksamheten, göra utskick, sätta mål, och utse och avsätta andra.",
  "roles.rights.party_leadership":
    "{name} får göra allt i {unit}: se, ändra, exportera och radera alla medlemmars personuppgifter, göra utskick, sätta mål, ändra inställningarna, och utse och avsätta andra, även dig.",
  "roles.rights.campaigns": "{name} får planera möten, dörrknackning och rådslag i {unit} och ge volontärer åtkomst.",
  "roles.rights.register":
    "{name} får se, ändra, läsa in, exportera och radera alla personuppgifter om medlemmarna i {unit}.",
  "roles.rights.training": "{name} får ordna kurser i {unit}, följa medlemmarnas utbildning och bjuda in dem.",
  "roles.rights.union":
    "{name} får planera möten, arbetsplatsbesök, dörrknackning och rådslag i {unit} och ge volontärer åtkomst, och ser kontaktuppgifter till medlemmar som har sagt ja till facklig kontakt.",
  "roles.rights.welcome":
    "{name} får se namn, telefon och e-post till medlemmar och intresserade i {unit}, anteckna telefonsamtal, registrera nya medlemmar, bjuda in dem och ge dem mentor och sysslor.",
  "roles.other_titles": "Gäller det ett annat uppdrag, som revisor eller folkvald?",
  "roles.rights.activities": "{name} får planera möten i {unit}, bjuda in medlemmar och pricka av vilka som kom.",
  "roles.rights.mailings": "{name} får göra utskick till medlemmarna.",
  "roles.rights.fees":
    "{name} får se och registrera vilka som har betalat avgiften i {unit}, men kan inte ändra i registret.",
  "roles.rights.nominations":
    "{name} får läsa nomineringarna i {unit}, och ser kontaktuppgifter till dem som är nominerade eller vill kandidera.",
  "roles.rights.no_contacts": "Uppdraget visar medlemmarnas namn, men inte deras kontaktuppgifter.",
  "roles.rights.none": "{name} visas med uppdraget i {unit}. Det ger ingen behörighet.",
};
