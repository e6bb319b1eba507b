/** The application's texts in English: those of the shared parts, then those of each screen. */

export default {
  "action.cancel": "Cancel",
  "action.close": "Close",
  "action.copy": "Copy the link",
  "action.copied": "Copied",
  "action.retry": "Try again",
  "action.save": "Save",
  "action.undo": "Undo",
  "action.undone": "Undone.",

  "error.conflict": "That did not work, because something has changed meanwhile or is already done.",
  "error.forbidden": "You do not have access to this.",
  "error.gone": "This does not exist, or has been removed.",
  "error.not_saved": "The server did not respond, so this may not be saved. Try again.",
  "error.refused": "That did not work. Reload the page and try again.",
  "error.request": "Case {id}",
  "error.stale": "No connection right now. This may be out of date.",
  "error.unreachable": "This cannot be loaded right now. The page tries again by itself.",
  "error.withdrawn": "Your access was withdrawn. Ask the person who gave you the link.",

  "form.check": "Correct this and try again",
  "form.choose": "Choose an option.",
  "form.email": "Enter an email address, such as name@example.org.",
  "form.invalid": "Check the value.",
  "form.max": "Enter at most {limit}.",
  "form.min": "Enter at least {limit}.",
  "form.max_day": "Choose {limit} or earlier.",
  "form.min_day": "Choose {limit} or later.",
  "form.optional": "(optional)",
  "form.required": "Fill in this field.",
  "form.too_long": "Enter at most {limit} characters.",

  "frame.group.activity": "Activities",
  "frame.group.organisation": "Organisation",
  "frame.group.people": "People",
  "frame.home": "Go to the start page",
  "frame.language": "Svenska",
  "frame.loading": "Loading …",
  "frame.menu": "Menu",
  "frame.more": "More",
  "frame.no_access": "You do not have access to this page",
  "frame.not_found": "This page does not exist",
  "frame.not_found_about": "The address may have been cut or changed on the way. Copy the whole link and try again.",
  "frame.shortcuts": "Shortcuts",
  "frame.sign_out": "Sign out",
  "frame.skip": "Skip to the content",
  "frame.switch_unit": "Switch unit",

  "picker.hits": { one: "{count} match", other: "{count} matches" },
  "picker.more": "There are more. Type more of the name.",
  "picker.person": "Search by name, phone or email",
  "picker.unit": "Search for a district, branch or association",

  "role.leader": "Leader",
  "role.programme_officer": "Programme officer",
  "role.reader": "Reader",
  "role.volunteer": "Volunteer",
  "role.welcome_officer": "Welcome officer",

  "share.code": "Code with the link",
  "share.link": "Link",
  "share.local": "The link works on this computer only.",

  "table.actions": "Actions",
  "table.more": "Show more",
  "table.select": "Select {name}",
  "table.select_all": "Select all that are shown",
  "table.shown": "Showing {shown} of {count}",
  "table.shown_first": "Showing the first {count}",
  "table.sort": "Sort by",
  "table.total": "{count} in the list",

  "unit.association": "Association",
  "unit.branch": "Branch",
  "unit.club": "Club",
  "unit.district": "District",
  "unit.party": "The whole party",
  "unit.side_organisation": "Side organisation",

  // /
  "overview.title": "Overview",

  // /goals
  "goals.title": "Goals",

  // /calls
  "calls.title": "Calls",

  // /meetings
  "meetings.title": "Meetings",

  // /doors
  "doors.title": "Doors",

  // /plan
  "plan.title": "Yearly plan",

  // /units
  "units.title": "Units",

  // /behorighet
  "access.title": "Access",

  // /settings
  "settings.title": "Settings",

  // /mot-oss
  "meet.title": "Meet us",

  // /svara
  "answer.title": "Answer",
};
