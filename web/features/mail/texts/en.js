/** The English texts that only `features/mail` uses. */

export default {
  "fee_reminder.about": "It goes to those whose fee has been unpaid for more than {count} days.",
  "fee_reminder.done": {
    one: "The reminder is on its way to {count} member.",
    other: "The reminder is on its way to {count} members.",
  },
  "fee_reminder.done_letters": "The reminder is ready, but only as letters.",
  "fee_reminder.letters":
    "{count} cannot be reached by e-mail. Ask whoever sends your mailings to print the letters, under Mailings.",
  "fee_reminder.reminded": "Already reminded in the last 30 days: {count}.",
  "fee_reminder.send": "Send the reminder",
  "fee_reminder.stale":
    "{count} cannot be reminded, because their {branch.one} has recorded no payment for 45 days. Record the latest payments first.",
  "fee_reminder.unsubscribed": "Have turned reminders off: {count}.",
  "contact.from": "Inherited from {unit}, so the replies go there.",
  "contact.from_party": "Inherited from {party.the}, so the replies go to head office.",
  "contact.no_server":
    "Samtal has no mail server yet. The message reaches nobody, and an invitation does not count as an offer. Ask whoever runs Samtal to connect one.",
  "contact.none":
    "There is no contact address, so replies do not reach you. The {role.leadership} sets one under “Board”.",
  "contact.replies": "Replies go to",
  "contact.who_changes": "The {role.leadership} can set an address of your own under Board.",
  "invite.text": "Your own words",
  "invite.done": {
    one: "The invitation is on its way to one person.",
    other: "The invitation is on its way to {count} people.",
  },
  "invite.would_reach": { one: "Today it would reach one person.", other: "Today it would reach {count} people." },
  "invite.nobody": "The invitation reaches nobody by e-mail.",
  "invite.skipped.names": "Not reached: {names}.",
  "invite.skipped.some_names": "Not reached: {names} and others.",
  "invite.skipped.no_address": {
    one: "One person has no working e-mail address, and is skipped.",
    other: "{count} people have no working e-mail address, and are skipped.",
  },
  "invite.skipped.unsubscribed": {
    one: "One person has turned invitations off, and is skipped.",
    other: "{count} people have turned invitations off, and are skipped.",
  },
  "mailings.holders_of": "Every {role} in the units below",
  "mailings.list.all": "All members",
  "mailings.list.board": "The board",
  "mailings.list.holders": "The holders of a role in the units below",
  "mailings.list.never_came": "Members who never came",
  "mailings.list.prospects": "Prospects, who are not members",
  "mailings.list.unpaid": "Members with an unpaid fee",
  "mailings.list.wants_task": "Members who want a task",
  "mailings.list.has_task": "Members who have a task",
  "mailings.chosen": { one: "{count} selected member", other: "{count} selected members" },
  "mailings.list.new": "New members, last six months",
  "mailings.role": "Role",
  "mailings.prospects_about": "The list has the prospects who agreed to e-mail, once for each address.",
  "mailings.prospects_get": { one: "{count} prospect will get it", other: "{count} prospects will get it" },
  "mailings.by_letter": {
    one: "{count} member has no working e-mail. You can print a letter afterwards.",
    other: "{count} members have no working e-mail. You can print letters afterwards.",
  },
  "mailings.file.content": "“{name}” is empty, locked, or not what its name says. Open it, and save it again as a PDF.",
  "mailings.file.count": "“{name}” is one file too many. A message can have 20.",
  "mailings.file.program":
    "“{name}” holds a macro, a script or a web page. Print it to a PDF, and attach that instead.",
  "mailings.file.size": "With “{name}”, the files are larger than 5 MB. Make it smaller, or write a link to it.",
  "mailings.file.type":
    "“{name}” is a kind of file that could be a program. Save it as a PDF, and attach that instead.",
  "mailings.file.unreadable": "“{name}” cannot be read. Close it in other programs, and attach it again.",
  "mailings.files_add": "Attach files",
  "mailings.files_attach_again": "Attach it again",
  "mailings.files_hint": "PDF, pictures or office documents, 5 MB in all.",
  "mailings.files_lost":
    "The draft could not keep its files when the page was left. Attach them again, or remove them.",
  "mailings.files_remove": "Remove",
  "mailings.files_summary": "Files: {names}.",
  "mailings.format.bold": "Bold",
  "mailings.format.heading": "Heading",
  "mailings.format.italic": "Italic",
  "mailings.format.link": "Link",
  "mailings.format.list": "Bullets",
  "mailings.format.sample": "text",
  "mailings.preview": "Preview",
  "mailings.preview_needs": "Write something first.",
  "mailings.send_at": "Send later",
  "mailings.send_at_hint": "Leave empty to send now. Until that time, you can cancel under Mailings.",
  "mailings.send_at_invalid":
    "Choose a time in the next six months. An invitation must be sent before the activity or course starts.",
  "mailings.stop_done": "The mailing is stopped.",
  "mailings.stop_done_after": {
    one: "The mailing is stopped. One message had already been sent.",
    other: "The mailing is stopped. {count} messages had already been sent.",
  },
  "mailings.stop_too_late": "The mailing had already finished, so there was nothing to stop.",
  "mailings.will_get": { one: "{count} member will get it", other: "{count} members will get it" },
};
