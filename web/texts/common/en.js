/** The English texts of the frame and the parts, and those that public and signed-in screens share. */

export default {
  "action.cancel": "Cancel",
  "action.close": "Close",
  "action.copy": "Copy the link",
  "action.copied": "Copied",
  "action.retry": "Try again",
  "action.save": "Save",
  "action.undo": "Undo",
  "action.open": "Open",
  "action.undone": "Undone.",
  "action.waiting": "Waiting for a response …",
  "action.updating": "That worked. The page is updating …",

  "answer.title": "Answer",
  "answer.by": "Answer by {end}",
  "answer.few": "Not shown, because fewer than five answered.",
  "answer.is_final": "You cannot change the answer once it is sent.",
  "answer.panel.about": "A few short questions, one minute. Nobody can see who answered what.",
  "answer.panel.influence_local": "I can influence policy locally",
  "answer.panel.influence_national": "I can influence policy nationally",
  "answer.panel.influence_regional": "I can influence policy regionally",
  "answer.panel.no": "No",
  "answer.panel.participated": "Have you taken part in anything local in the last 30 days?",
  "answer.panel.rewarding": "Was the conversation rewarding?",
  "answer.panel.scale": "1 = not at all, 5 = completely",
  "answer.panel.title": "The member panel",
  "answer.panel.voice_matters": "My voice matters",
  "answer.panel.yes": "Yes",
  "answer.privacy.numbers_only":
    "The result shows how many chose each option, wherever at least five answered. If everyone there answers alike, it shows what they answered.",
  "answer.privacy.stored":
    "Samtal stores that you answered, and the sums, but not what you chose. The list of who answered is deleted when the question closes.",
  "answer.results": "Results",
  "answer.results_soon": "The results are shown here in a moment.",
  "answer.saved": "Thank you. Your answer is saved.",
  "answer.send": "Send the answer",
  "answer.total": "{count} answered.",
  "answer.who_sees": "Who can see the answer?",
  "answer.withdrawn": "The question was withdrawn, and all answers are deleted. The reason: {reason}",

  "applications.title": "Applications",

  "calls.title": "Calls",
  "calls.status.prospect": "Interested",

  "campaigns.campaign": "Campaign",

  "choices.about.calls": "Applies when we would otherwise call, for example to welcome you.",
  "choices.about.invitations": "To meetings and courses.",
  "choices.about.mailings": "News and information from {party.the}.",
  "choices.about.questions": "Consultations and the member panel.",
  "choices.complaint":
    "If you report one of our messages as spam, we turn off mailings and that kind of message. You can turn them on again here.",
  "choices.about.reminders": "The day before something that you have signed up for.",
  "choices.about.week": "On Mondays, if you hold a post in {branch.a}.",
  "choices.always":
    "We always send the welcome, confirmations, and notice that your meeting or course is moved or cancelled.",
  "choices.label.calls": "Do not call me",
  "choices.label.invitations": "Invitations",
  "choices.label.mailings": "Mailings",
  "choices.label.questions": "Questions to members",
  "choices.label.reminders": "Reminders",
  "choices.label.week": "Three things this week",
  "choices.mail": "E-mail that you get",
  "choices.phone": "Phone",
  "choices.title": "Choose what you get from us",
  "choices.turned_off": "You have turned off {what}.",
  "choices.turned_on": "You can get {what} again.",
  "choices.what.calls": "phone calls",
  "choices.what.invitations": "invitations",
  "choices.what.mailings": "mailings",
  "choices.what.questions": "questions",
  "choices.what.week": "Monday mails",
  "choices.what.reminders": "reminders",

  "confirmation.about_account": "This needs you to sign in again. {Party.the}'s sign-in opens in a new tab.",
  "confirmation.about_passkey": "This needs you to use your passkey again.",
  "confirmation.account": "Confirm with your {party.one} account",
  "confirmation.passkey": "Confirm with your passkey",
  "confirmation.refused": "The passkey is not valid here. Try again, or choose another passkey.",
  "confirmation.title": "Confirm that it is you",

  "consultations.title": "Consultations",
  "consultations.impersonal": "Remove phone numbers, e-mail addresses and personal numbers.",
  "consultations.suppressed": "Not shown, since the answers of a small group could then be worked out.",

  "courses.title": "Education",

  "districts.page": "Election districts",

  "doors.section.results": "Conversations",
  "doors.section.topics": "Topics",
  "doors.section.campaigns": "Campaigns",
  "doors.section.workplaces": "Workplaces",
  "doors.section.union": "Union contacts",

  "duplicates.title": "Duplicates",

  "error.conflict": "That did not work, because something has changed meanwhile or is already done.",
  "error.forbidden": "You do not have access to this.",
  "error.gone": "This does not exist, or has been removed.",
  "error.not_saved": "The server did not respond, so this may not be saved. Try again.",
  "error.refused": "That did not work. Reload the page and try again.",
  "error.request": "Case {id}",
  "error.sign_in": "Sign in in a new tab, and then try again here.",
  "error.signed_out": "You are no longer signed in.",
  "error.stale": "No connection right now. This may be out of date.",
  "error.unconfirmed": "Nothing was done, since you have not confirmed who you are.",
  "error.undecided_match":
    "The person may already be in the register. The {post.register} must decide that first, under Applications. If they are not listed there, ask the {post.register} of the level above.",
  "error.unreachable": "This cannot be loaded right now. The page tries again by itself.",

  "form.already_saved": "Your first attempt seems to have been saved. Close the form and have a look.",
  "form.check": "Correct this and try again",
  "form.choose": "Choose an option.",
  "form.email": "Enter an email address, such as name@example.org.",
  "form.invalid": "Check the value.",
  "form.max": "Enter at most {limit}.",
  "form.min": "Enter at least {limit}.",
  "form.max_day": "Choose {limit} or earlier.",
  "form.min_day": "Choose {limit} or later.",
  "form.not_saved": "The form was closed, and what you wrote could not be saved.",
  "form.optional": "(optional)",
  "form.partial_date": "Such as 1998-05-23, or only 1998-05 or 1998.",
  "form.partial_date_invalid":
    "Write the date as 1998-05-23, 1998-05 or 1998. It must have passed, and fit the other dates.",
  "form.required": "Fill in this field.",
  "form.too_long": "Enter at most {limit} characters.",

  "frame.choose_post": "Choose",
  "frame.current_post": "Chosen now",
  "frame.help": "Help",
  "frame.home": "Go to the start page",
  "frame.list": "List",
  "frame.loading": "Loading …",
  "frame.menu": "Menu",
  "frame.more": "More",
  "frame.more_options": "More options",
  "frame.name_in": "{name} in {place}",
  "frame.no_access": "You do not have access to this page",
  "frame.not_found": "This page does not exist",
  "frame.not_found_about": "The address may have been cut or changed on the way. Copy the whole link and try again.",
  "frame.party": "{Party.the}",
  "frame.shortcuts": "Shortcuts",
  "frame.sign_out": "Sign out",
  "frame.skip": "Skip to the content",
  "frame.switch_post": "Switch post",
  "frame.switch_unit": "Switch unit",

  "goals.title": "Goals",
  "goals.year": "Year",

  "guides.title": "Guides",

  "harassment.title": "Reports",

  "import.title": "Import members",

  "inputs.answered_on": "Answer, {day}",
  "inputs.shown_to": "Shown to the members of {unit}",
  "inputs.supporters": "{count} in favour",
  "inputs.status.answered": "Answered by {unit}",
  "inputs.status.received": "Waiting at {unit}",
  "inputs.status.taken_up": "Taken up by {unit}",
  "inputs.text": "Proposal",
  "inputs.text_hint": "Leave out names and contact details.",
  "inputs.topic": "Topic",

  "join.title": "Join",
  "mailed_code.about": "Every code from the last 30 minutes works.",
  "mailed_code.have": "I already have a code",
  "mailed_code.stopped":
    "We cannot send mail right now. The code is sent when we can. If that takes over 30 minutes, ask for a new one.",
  "mailed_code.wrong": "The code is wrong, used, too old or tried too often. Check it, or ask for a new one.",

  "locked.by_code":
    "A mailed code opens only your own page. If you have no passkey yet, open the invitation in your mail, or ask your {post.leadership} for a new one. If you share your e-mail address with another member, give them an address of your own.",
  "locked.by_reach":
    "The passkey that you signed in with does not apply there. Open the new invitation in your mail, or ask the person who appointed you for another.",
  "locked.count": { one: "{count} locked post", other: "{count} locked posts" },
  "locked.sign_in": "Sign in for your post",
  "locked.title": { one: "One post is locked: {posts}", other: "{count} posts are locked: {posts}" },

  "log.title": "Log",

  "mailbox.title": "Mailbox",

  "mailings.title": "Mailings",
  "mailings.new": "New mailing",

  "me.calendar": "Calendar",
  "me.details": "My details",
  "me.help": "Help out",
  "me.home": "Home",
  "me.introduction": "Digital introduction",
  "me.title": "My page",

  "meet.title": "Meet us",
  "meet.municipality": "{Branch.place}",
  "meet.name": "Name",
  "meet.welcome": "Help change {place}",
  "meet.welcome_about": "Become a member, or come to an open meeting. Everybody is welcome.",
  "meet.wish.join": "Become a member",

  "meetings.led_by": "Led by {name}",
  "meetings.title": "Meetings",
  "meetings.all_day": "All day",
  "meetings.all_day_until": "Whole days, up to and including {day}",
  "meetings.day": "Day",
  "meetings.days": "Number of days",
  "meetings.ends_next_day": "The meeting ends on the next day.",
  "meetings.from": "From",
  "meetings.invalid_end": "The meeting must end after it begins.",
  "meetings.templates": "Templates",
  "meetings.to": "To",

  "meetings.together_with": "Together with {names}",
  "members.officials": "Union officials",
  "members.title": "Members",

  "overview.title": "Overview",

  "panel.title": "Member panel",

  "passkey.cancelled": "It was cancelled, or the device has no passkey that fits. Try again.",
  "passkey.exists": "This device already has one of your passkeys. Choose another device when the browser asks.",
  "passkey.unsupported": "This browser cannot use passkeys. Update it, or use another one.",

  "person.member": "Member",

  "petitions.title": "Petitions",
  "phones.title": "Volunteers’ phones",

  "picker.hits": { one: "{count} match", other: "{count} matches" },
  "picker.more": "There are more. Type more of the name.",
  "picker.person": "Search by name, phone or email",
  "picker.name": "Name",
  "picker.since": "{unit}, member since {year}",
  "picker.unit": "Search for {district.a}, {branch.one} or other unit",

  "place.board": "Board",
  "place.calendar": "Calendar",
  "place.campaign": "Campaign",

  "plan.title": "Yearly plan",

  "fees.title": "Fees",
  "nominations.title": "Nominations",

  "report.title": "Follow-up report",

  "reports.title": "All reports",

  "role.elected_post": "Elected post",
  "role.local": "Local task",
  "role.volunteer": "Volunteer",
  "role.activity_leader": "Activity leader",
  "role.mentor": "Mentor",
  "role.volunteer_administration": "Volunteer in administration",
  "role.volunteer_campaign": "Campaign volunteer",
  "role.volunteer_organisation": "Volunteer in the organisation",

  "settings.title": "Settings",

  "share.code": "Code with the link",
  "share.copied": "Copied – paste and send",
  "share.link": "Link",
  "share.local": "The link works on this computer only.",

  "tab.goals": "Progress",
  "tab.targets": "Targets",
  "tab.lessons": "What works",
  "tab.report": "Report",

  "tab.calls": "Call list",
  "tab.members": "Lists",

  "tab.mailings": "Mail",
  "tab.inputs": "Proposals",
  "tab.panel": "Panel",

  "tab.conference": "Conference",

  "tab.owed": "To offer",
  "tab.sessions": "Sessions",
  "tab.catalogue": "Courses",
  "tab.study_plan": "Study plan",

  "tab.doors": "Doors",

  "tab.board": "The board",
  "tab.tasks": "Tasks",

  "table.actions": "Actions",
  "table.more": "Show more",
  "table.select": "Select {name}",
  "table.select_all": "Select all that are shown",
  "table.shown": "Showing {shown} of {count}",
  "table.shown_first": "Showing the first {count}",
  "table.sort": "Sort by",
  "table.total": "{count} in the list",

  "targets.title": "Set and break down targets",

  "unit.association": "{Association.one}",
  "unit.branch": "{Branch.one}",
  "unit.club": "{Club.one}",
  "unit.district": "{District.one}",
  "unit.party": "The whole {party.one}",
  "unit.side_organisation": "{Side_organisation.one}",

  "units.title": "Units",

  "workplaces.workplace": "Workplace",
};
