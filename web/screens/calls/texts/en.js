/** The English texts that only `screens/calls` uses. */

export default {
  "applications.approve": "Approve",
  "applications.approve_about": "The person is a member in {unit} from today, and gets a welcome by mail.",
  "applications.approve_done": "{name} is a member.",
  "applications.approve_member":
    "The person is already a member. The application leaves the list, but the membership does not change, and no welcome is mailed.",
  "applications.approve_title": "Approve {name}?",
  "applications.contact": "Contact",
  "applications.decline": "Decline",
  "applications.decline_about":
    "The person is told by mail, and does not become a member in {unit}. This cannot be undone.",
  "applications.decline_done": "The application from {name} is declined.",
  "applications.decline_member":
    "The person is told by mail that the application is declined, but stays a member. This cannot be undone.",
  "applications.decline_title": "Decline the application from {name}?",
  "applications.former_member": "Was a member before",
  "applications.kept":
    "Everybody here has confirmed their e-mail address. An unanswered application is deleted after 90 days.",
  "applications.likely": "May be in the register",
  "applications.member": "Is already a member",
  "applications.none":
    "Nobody is waiting. People who join on the web come here if {party.the} requires approval, if they state a personal number, or if a present or former member here has their e-mail address.",
  "applications.none_without_numbers":
    "Nobody is waiting. People who join on the web come here if {party.the} requires approval, or if a present or former member here has their e-mail address.",
  "applications.same_address": "Same e-mail as somebody in the register",
  "applications.same_number": "Same personal number as somebody in the register",
  "applications.same_number_help":
    "Anybody can type a number, so ask the person in the register. If they have applied, first give their record this name and e-mail address. Otherwise, decline.",
  "applications.sent": "Applied",
  "applications.waiting": "Waiting for approval",

  "calls.next": "Call next",
  "calls.list.own": "Yours to call",
  "calls.about.own":
    "These people have no officer closer to them who can call. {Branch.other} with a board make their own calls.",
  "calls.empty.own": "Nobody is waiting for a call from you. People appear here if no officer closer to them can call.",
  "calls.list.prospects": "Prospects to call",
  "calls.list.all": "Everybody to call",
  "calls.list.newcomers": "New members to welcome",
  "calls.list.offers": "Call about training",
  "calls.list.fees": "Call about the fee",
  "calls.list.leaving": "Want to leave",
  "calls.list.done": "Done in the last 30 days",
  "calls.empty.prospects":
    "Nobody is waiting in this list. People who leave their number on the public page appear here.",
  "calls.empty.all":
    "Nobody is waiting in this list. New members, prospects and members whose fee has run out appear here.",
  "calls.empty.newcomers": "Nobody is waiting in this list. New members stay here until somebody has talked to them.",
  "calls.empty.offers": "Nobody is waiting in this list. New members stay here until they have been offered training.",
  "calls.empty.fees":
    "Nobody is waiting in this list. Members appear here when their fee has been unpaid for some time.",
  "calls.empty.leaving": "Nobody has said that they want to leave {party.the}.",
  "calls.empty.done": "People who got a call or an offer in the last 30 days appear here.",
  "calls.about.leaving": "Ask the keeper of the register to end the membership. The row then disappears.",
  "calls.about.fees":
    "Other members may also have an unpaid fee. This list leaves out those who are on another call list, were just called or have asked not to be called.",
  "calls.about.offers":
    "Other new members who are owed an offer of training, except those who were just called or have asked not to be called.",
  "calls.about.prospects": "They asked to be contacted, and have neither joined nor declined.",
  "calls.about.newcomers": "They joined recently, and nobody has talked to them yet. The newest comes first.",
  "calls.about.done": "These people need no call right now. Open a row to undo or add something.",
  "calls.public_page": "Show the public page",
  "calls.logged": "Each time a name is shown here, Samtal logs who saw it.",
  "calls.search_label": "Name, phone or e-mail",
  "calls.hits": "Results",
  "calls.open": "Open",
  "calls.spam": "Clear spam",
  "calls.spam_about":
    "These people filled in the form on the public page, and nobody has called them. Select what is spam.",
  "calls.spam_empty": "Nothing new has come from the public page.",
  "calls.spam_selected": { one: "Discard {count} selected", other: "Discard {count} selected" },
  "calls.spam_select_all": "Select all",

  "meet.poster": "Code for a poster",
  "meet.poster_about":
    "The QR code leads to your public page, where anybody can sign up for an activity or join. Save the picture, and put it on posters and leaflets.",

  "paper_list.close": "Done",
  "paper_list.consent": "The person has agreed that we store these details, call and send e-mail.",
  "paper_list.day": "The day they agreed",
  "paper_list.done": "{name} is entered. Go on with the next.",
  "paper_list.known": "{name} was already known, and the details are updated. Go on with the next.",
  "paper_list.no_consent": "Enter only people who have agreed.",
  "paper_list.no_contact": "Enter a telephone number or an e-mail address.",
  "paper_list.open": "Enter a paper list",
  "paper_list.save": "Enter",
  "paper_list.source": "Occasion",
  "paper_list.title": "Prospects in {unit}",
  "paper_list.where": "Where do they live?",
  "paper_list.about": "One person at a time. Somebody who is already a member is not listed as a prospect.",
};
