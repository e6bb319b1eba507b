/**
 * Every screen: its URL, who may open it, and its place in the menu. `title` and `tab` are keys of texts.
 *
 * A section's `rank` decides whether it is among the four in a phone's bar, where the lowest ranks win. Its `guide` is
 * the party's own advice, to which "Help" links. A route has:
 *
 * - `scope`: the scopes that the user needs, separated by spaces. Every member has "me", and null needs no sign-in.
 *   With `isPartyWide`, only head office may open the screen.
 * - `help`: the section of a guide in `docs/` that "Help" opens.
 * - `tab`: the label that makes the screen a tab of its section, for the kinds of unit in `levels`, or else for all.
 *   `count` loads the number beside the tab. Screens without a tab are reached by links.
 * - `isOptional`: a chair finds the tab under "More options", unless `count` or `hasContent` finds something in it.
 * - `isAbsent`: this programme does not use the screen, so it has neither a tab nor a URL.
 * - `ownIcon`: puts the screen in the menu of a member's own pages.
 */

import { programme, publicPaths } from "./texts/programme.js";

/** @import { NavSection, Route } from "./types.js" */

const ABOVE_BRANCHES = ["party", "district"];
/** The levels that have goals. */
const LEVELS_WITH_GOALS = [...ABOVE_BRANCHES, "branch", "association"];

/** Whether the programme obliges the party to offer its members any course. */
const OWES_COURSES = Object.keys(programme.obligations).some((kind) => kind in programme.course_kinds);

/** Where "Help" lists all of the officers' guides. */
export const GUIDE_INDEX = { help: "officers#find-the-guide-for-your-task" };

/** @type {NavSection} */
const OVERVIEW = {
  title: "overview.title",
  icon: "house",
  rank: 1,
  guide: "all",
  routes: [
    {
      path: "/",
      title: "overview.title",
      help: "officers#see-what-to-do-this-week",
      scope: "metrics:read",
      tab: "overview.title",
      screen: () => import("./screens/overview/page.js"),
    },
  ],
};

/** @type {NavSection} */
const GOALS = {
  title: "goals.title",
  icon: "target",
  rank: 10,
  guide: "leadership",
  routes: [
    {
      path: "/goals",
      title: "goals.title",
      help: "officers/goals#see-how-you-are-doing",
      scope: "metrics:read",
      tab: "goals.title",
      levels: LEVELS_WITH_GOALS,
      screen: () => import("./screens/goals/page.js"),
    },
    {
      path: "/goals/targets",
      title: "targets.title",
      help: "officers/goals#set-targets",
      scope: "metrics:read",
      screen: () => import("./screens/goals/targets/page.js"),
    },
    {
      path: "/annual-report",
      title: "annual_report.title",
      help: "officers/goals#print-a-report",
      scope: "metrics:targets",
      screen: () => import("./screens/goals/annual_report/page.js"),
    },
  ],
};

/** @type {NavSection} */
const CALLS = {
  title: "calls.title",
  icon: "phone",
  rank: 2,
  guide: "welcome",
  routes: [
    {
      path: "/calls",
      title: "calls.title",
      help: "officers/welcome#make-the-calls",
      scope: "membership:welcome",
      tab: "tab.calls",
      count: async (unit) => (await import("./screens/calls/counts.js")).fetchCallCount(unit),
      screen: () => import("./screens/calls/page.js"),
    },
    {
      path: "/applications",
      title: "applications.title",
      help: "officers/register#add-members",
      scope: "membership:write",
      tab: "applications.title",
      isOptional: true,
      count: async (unit) => (await import("./screens/calls/applications/count.js")).fetchApplicationCount(unit),
      screen: () => import("./screens/calls/applications/page.js"),
    },
  ],
};

/** @type {NavSection} */
const MEMBERS = {
  title: "members.title",
  icon: "users",
  rank: 3,
  guide: "register",
  routes: [
    {
      path: "/members",
      title: "members.title",
      help: "officers/register#find-a-member-and-correct-their-details",
      scope: "membership:names",
      tab: "tab.members",
      screen: () => import("./screens/members/page.js"),
    },
    {
      path: "/fees",
      title: "fees.title",
      help: "officers/fees#record-a-payment",
      scope: "membership:fees",
      tab: "fees.title",
      count: async (unit) => (await import("./screens/members/fees/count.js")).fetchUnpaidCount(unit),
      screen: () => import("./screens/members/fees/page.js"),
    },
    {
      path: "/members/duplicates",
      title: "duplicates.title",
      help: "officers/register#merge-two-records-of-the-same-person",
      scope: "membership:personal",
      tab: "duplicates.title",
      isOptional: true,
      screen: () => import("./screens/members/duplicates/page.js"),
    },
    {
      path: "/doors/union",
      isAbsent: !programme.features.trade_unions,
      title: "doors.section.union",
      help: "officers/canvass#visit-workplaces",
      scope: "membership:union",
      tab: "doors.section.union",
      isOptional: true,
      screen: () => import("./screens/members/union_contacts.js"),
    },
    {
      path: "/members/union-officials",
      isAbsent: !programme.features.trade_unions,
      title: "members.officials",
      help: "officers/canvass#visit-workplaces",
      scope: "membership:personal",
      screen: () => import("./screens/members/union_officials.js"),
    },
    {
      path: "/members/voting-roll",
      title: "roll.title",
      help: "year#print-the-voting-roll",
      scope: "membership:roll",
      screen: () => import("./screens/members/voting_roll.js"),
    },
    {
      path: "/members/import",
      title: "import.title",
      help: "officers/register#add-members",
      scope: "membership:fees",
      screen: () => import("./screens/members/import/page.js"),
    },
    {
      path: "/members/{id}",
      title: "person.member",
      help: "officers/register#find-a-member-and-correct-their-details",
      scope: "membership:names",
      screen: () => import("./screens/members/person/page.js"),
    },
    {
      path: "/prospects/{id}",
      title: "calls.status.prospect",
      help: "officers/welcome#follow-up-people-who-are-interested",
      scope: "membership:names",
      screen: () => import("./screens/members/person/prospect_page.js"),
    },
  ],
};

/** @type {NavSection} */
const MAILINGS = {
  title: "mailings.title",
  icon: "mail",
  rank: 6,
  guide: "mailings",
  routes: [
    {
      path: "/mailings",
      title: "mailings.title",
      help: "officers/mailings#send-a-mailing",
      scope: "mail:send",
      tab: "tab.mailings",
      screen: () => import("./screens/mailings/page.js"),
    },
    {
      path: "/mailings/new",
      title: "mailings.new",
      help: "officers/mailings#send-a-mailing",
      scope: "mail:send",
      screen: () => import("./screens/mailings/compose.js"),
    },
    {
      path: "/mailings/{id}",
      title: "mailings.title",
      help: "officers/mailings#see-who-was-not-reached",
      scope: "mail:send",
      screen: () => import("./screens/mailings/mailing.js"),
    },
    {
      path: "/mailings/{id}/letters",
      title: "mailings.title",
      help: "officers/mailings#reach-members-who-have-no-e-mail",
      scope: "membership:letters",
      screen: () => import("./screens/mailings/letters.js"),
    },
  ],
};

/** @type {NavSection} */
const CONSULTATIONS = {
  title: "consultations.title",
  icon: "megaphone",
  rank: 8,
  guide: "campaigns",
  routes: [
    {
      path: "/consultations",
      title: "consultations.title",
      help: "officers/consultations#ask-a-quick-question",
      scope: "membership:organise mail:send",
      tab: "consultations.title",
      count: async (unit) => (await import("./screens/consultations/count.js")).fetchUnansweredCount(unit),
      screen: () => import("./screens/consultations/page.js"),
    },
    {
      path: "/consultations/proposals",
      title: "tab.proposals",
      help: "officers/consultations#handle-proposals",
      scope: "membership:organise mail:send",
      tab: "tab.proposals",
      isOptional: true,
      count: async (unit) => (await import("./screens/consultations/proposals/count.js")).fetchInboxCount(unit),
      screen: () => import("./screens/consultations/proposals/page.js"),
    },
    {
      path: "/consultations/panel",
      title: "panel.title",
      help: "officers/head-office#survey-the-members",
      scope: "membership:organise",
      isPartyWide: true,
      tab: "tab.panel",
      levels: ABOVE_BRANCHES,
      screen: () => import("./screens/consultations/panel.js"),
    },
    {
      path: "/consultations/panel/{id}",
      title: "panel.title",
      help: "officers/head-office#survey-the-members",
      scope: "membership:organise",
      isPartyWide: true,
      screen: () => import("./screens/consultations/wave.js"),
    },
    {
      path: "/consultations/{id}",
      title: "consultations.title",
      help: "officers/consultations#read-the-result",
      scope: "membership:organise mail:send",
      screen: () => import("./screens/consultations/consultation.js"),
    },
    {
      path: "/consultations/{id}/presentation",
      title: "consultations.title",
      help: "officers/consultations#read-the-result",
      scope: "membership:organise mail:send",
      screen: () => import("./screens/consultations/presentation.js"),
    },
  ],
};

/** @type {NavSection} */
const CALENDAR = {
  title: "place.calendar",
  icon: "calendar-days",
  rank: 4,
  guide: "activities",
  routes: [
    {
      path: "/activities",
      title: "activities.title",
      help: "officers/activities#see-what-is-planned",
      scope: "campaign:activities",
      tab: "activities.title",
      count: async (unit) => (await import("./screens/calendar/count.js")).fetchWaitingCount(unit),
      screen: () => import("./screens/calendar/page.js"),
    },
    {
      path: "/plan",
      title: "plan.title",
      help: "officers/activities#follow-the-annual-plan",
      scope: "membership:organise",
      tab: "plan.title",
      screen: () => import("./screens/calendar/annual_plans/page.js"),
    },
    {
      path: "/activities/templates",
      title: "activities.templates",
      help: "officers/activities#plan-an-activity",
      scope: "campaign:activities",
      tab: "activities.templates",
      isOptional: true,
      screen: () => import("./screens/calendar/templates/page.js"),
    },
    {
      path: "/plan/conference",
      isAbsent: !programme.features.conference,
      title: "plan.title",
      help: "officers/activities#follow-the-annual-plan",
      scope: "membership:organise",
      tab: "tab.conference",
      levels: ABOVE_BRANCHES,
      screen: () => import("./screens/calendar/annual_plans/conference.js"),
    },
    {
      path: "/activities/templates/{id}",
      title: "activities.templates",
      help: "officers/activities#plan-an-activity",
      scope: "campaign:activities",
      screen: () => import("./screens/calendar/templates/template.js"),
    },
    {
      path: "/activities/{id}",
      title: "activities.title",
      help: "officers/activities#record-who-came",
      scope: "campaign:calendar",
      screen: () => import("./screens/calendar/activity.js"),
    },
    {
      path: "/plan/edit",
      title: "plan.title",
      help: "officers/head-office#publish-the-annual-plan",
      scope: "membership:organise",
      screen: () => import("./screens/calendar/annual_plans/editor.js"),
    },
  ],
};

/** @type {NavSection} */
const TRAINING = {
  title: "courses.title",
  icon: "graduation-cap",
  rank: 5,
  guide: "training",
  routes: [
    {
      path: "/courses",
      title: "courses.title",
      help: "officers/courses#see-who-is-waiting",
      scope: "training:write",
      ...(OWES_COURSES && {
        tab: "tab.owed",
        count: async (unit) => (await import("./screens/training/count.js")).fetchOwedCount(unit),
      }),
      screen: () => import("./screens/training/page.js"),
    },
    {
      path: "/courses/sessions",
      title: "courses.title",
      help: "officers/courses#plan-a-session",
      scope: "training:write",
      tab: "tab.sessions",
      count: async (unit) => (await import("./screens/training/count.js")).countUnreportedSessions(unit),
      screen: () => import("./screens/training/sessions.js"),
    },
    {
      path: "/courses/catalogue",
      title: "courses.title",
      help: "officers/courses#plan-a-session",
      scope: "training:write",
      tab: "tab.catalogue",
      isOptional: true,
      screen: () => import("./screens/training/catalogue.js"),
    },
    {
      path: "/courses/sessions/{id}",
      title: "courses.title",
      help: "officers/courses#record-who-completed-it",
      scope: "training:write",
      screen: () => import("./screens/training/session.js"),
    },
  ],
};

/** @type {NavSection} */
const CAMPAIGN = {
  title: "place.campaign",
  icon: "door-open",
  rank: 7,
  guide: "door_knocking",
  routes: [
    {
      path: "/doors",
      title: "tab.doors",
      help: "officers/canvass#run-a-canvass",
      scope: "campaign:write",
      tab: "tab.doors",
      screen: () => import("./screens/campaign/page.js"),
    },
    {
      path: "/doors/results",
      title: "doors.section.results",
      help: "officers/canvass#report-other-conversations",
      scope: "campaign:write",
      tab: "doors.section.results",
      screen: () => import("./screens/campaign/results/page.js"),
    },
    {
      path: "/petitions",
      title: "petitions.title",
      help: "officers/public-pages#start-a-petition",
      scope: "membership:organise",
      tab: "petitions.title",
      isOptional: true,
      hasContent: async (unit) => (await import("./screens/campaign/petitions/content.js")).hasPetitions(unit),
      screen: () => import("./screens/campaign/petitions/page.js"),
    },
    {
      path: "/doors/workplaces",
      isAbsent: !programme.features.trade_unions,
      title: "doors.section.workplaces",
      help: "officers/canvass#visit-workplaces",
      scope: "campaign:write",
      tab: "doors.section.workplaces",
      isOptional: true,
      screen: () => import("./screens/campaign/workplaces/page.js"),
    },
    {
      path: "/petitions/{id}",
      title: "petitions.title",
      help: "officers/public-pages#start-a-petition",
      scope: "membership:organise",
      screen: () => import("./screens/campaign/petitions/petition.js"),
    },
    {
      path: "/petitions/{id}/poster",
      title: "petitions.title",
      help: "officers/public-pages#start-a-petition",
      scope: "membership:organise",
      screen: () => import("./screens/campaign/petitions/poster.js"),
    },
    {
      path: "/petitions/{id}/list",
      title: "petitions.title",
      help: "officers/public-pages#hand-over-a-petition",
      scope: "membership:organise",
      screen: () => import("./screens/campaign/petitions/list.js"),
    },
    {
      path: "/doors/districts",
      title: "districts.page",
      help: "officers/canvass#choose-where-to-knock",
      scope: "campaign:write",
      isAbsent: !programme.elections,
      screen: () => import("./screens/campaign/districts/page.js"),
    },
    {
      path: "/doors/day",
      title: "results.title",
      help: "officers/canvass#run-a-canvass",
      scope: "campaign:write",
      screen: () => import("./screens/campaign/results/day.js"),
    },
    {
      path: "/doors/reports",
      title: "reports.title",
      help: "officers/canvass#report-other-conversations",
      scope: "campaign:write",
      screen: () => import("./screens/campaign/results/reports.js"),
    },
    {
      path: "/doors/campaigns/{id}",
      title: "campaigns.campaign",
      help: "officers/canvass#run-a-campaign",
      scope: "campaign:write",
      screen: () => import("./screens/campaign/campaigns/campaign.js"),
    },
    {
      path: "/doors/workplaces/{id}",
      isAbsent: !programme.features.trade_unions,
      title: "workplaces.workplace",
      help: "officers/canvass#visit-workplaces",
      scope: "campaign:write",
      screen: () => import("./screens/campaign/workplaces/workplace.js"),
    },
    {
      path: "/doors/phones",
      title: "phones.title",
      help: "officers/canvass#run-a-canvass",
      scope: "access:invite",
      screen: () => import("./screens/campaign/phones.js"),
    },
    {
      path: "/doors/areas/{id}",
      title: "tab.doors",
      help: "officers/canvass#prepare-the-areas",
      scope: "campaign:write",
      screen: () => import("./screens/campaign/area.js"),
    },
  ],
};

/** @type {NavSection} */
const BOARD = {
  title: "place.board",
  icon: "network",
  rank: 9,
  guide: "leadership",
  routes: [
    {
      path: "/roles",
      title: "place.board",
      help: "officers/board#appoint-an-officer",
      scope: "membership:appoint",
      tab: "tab.board",
      screen: () => import("./screens/board/page.js"),
    },
    {
      path: "/roles/tasks",
      title: "tab.tasks",
      help: "officers/welcome#give-a-member-a-first-task",
      scope: "membership:welcome",
      tab: "tab.tasks",
      isOptional: true,
      hasContent: async (unit) => (await import("./screens/board/content.js")).hasTasks(unit),
      screen: () => import("./screens/board/tasks.js"),
    },
    {
      path: "/roles/nominations",
      title: "nominations.title",
      help: "officers/board#prepare-an-election",
      scope: "membership:nominations",
      tab: "nominations.title",
      isOptional: true,
      count: async (unit) => (await import("./screens/board/content.js")).countNominees(unit),
      screen: () => import("./screens/board/nominations.js"),
    },
    {
      path: "/units",
      title: "units.title",
      help: "officers/goals#support-the-units-below-yours",
      scope: "metrics:targets",
      tab: "units.title",
      isOptional: true,
      hasContent: async (unit) => (await import("./screens/board/content.js")).hasUnits(unit),
      levels: "association" in programme.levels ? [...ABOVE_BRANCHES, "branch"] : ABOVE_BRANCHES,
      screen: () => import("./screens/board/units/page.js"),
    },
    {
      path: "/units/{code}",
      title: "units.title",
      help: "officers/goals#support-the-units-below-yours",
      scope: "metrics:targets",
      screen: () => import("./screens/board/units/unit.js"),
    },
    {
      path: "/roles/commitments",
      isAbsent: !programme.has_commitments,
      title: "place.board",
      help: "officers/board#tick-off-the-commitments",
      scope: "membership:organise",
      screen: () => import("./screens/board/commitments.js"),
    },
    {
      path: "/roles/new-board",
      title: "board.new",
      help: "year#enter-the-new-board",
      scope: "membership:appoint",
      screen: () => import("./screens/board/new_board.js"),
    },
    {
      path: "/roles/log",
      title: "log.title",
      help: "officers/board#see-who-changed-what",
      scope: "membership:appoint",
      screen: () => import("./screens/board/log.js"),
    },
  ],
};

/** The menu has this order. */
export const NAV_SECTIONS = [
  OVERVIEW,
  GOALS,
  CALLS,
  MEMBERS,
  MAILINGS,
  CONSULTATIONS,
  CALENDAR,
  TRAINING,
  CAMPAIGN,
  BOARD,
];

/** @type {Route[]} */
const ROUTES_OUTSIDE_SECTIONS = [
  {
    path: "/guides",
    isAbsent: !programme.guides.length,
    title: "guides.title",
    help: "members#help-out",
    scope: "me",
    screen: () => import("./screens/board/guides.js"),
  },
  {
    path: "/settings",
    title: "settings.title",
    help: "officers/head-office#change-the-settings",
    scope: "access:settings",
    isPartyWide: true,
    screen: () => import("./screens/settings/page.js"),
  },
  {
    path: "/mailbox",
    title: "mailbox.title",
    scope: null,
    screen: () => import("./screens/public/mailbox/page.js"),
  },
  {
    path: "/me",
    title: "me.home",
    help: "members#start-at-home",
    scope: "me",
    ownIcon: "house",
    screen: () => import("./screens/me/page.js"),
  },
  {
    path: "/me/calendar",
    title: "me.calendar",
    help: "members#go-to-an-activity-or-a-course",
    scope: "me",
    ownIcon: "calendar-days",
    screen: () => import("./screens/me/calendar_page.js"),
  },
  {
    path: "/me/host",
    title: "me.help",
    help: "members#host-an-activity",
    scope: "me",
    screen: () => import("./screens/me/host_page.js"),
  },
  {
    path: "/me/activities/{id}",
    title: "me.title",
    help: "members#lead-an-activity",
    scope: "me",
    screen: () => import("./screens/me/led_activity_page.js"),
  },
  {
    path: "/me/say",
    title: "me.say",
    help: "members#have-your-say",
    scope: "me",
    ownIcon: "megaphone",
    screen: () => import("./screens/me/say_page.js"),
  },
  {
    path: "/me/help",
    title: "me.help",
    help: "members#help-out",
    scope: "me",
    ownIcon: "hand-helping",
    screen: () => import("./screens/me/help_page.js"),
  },
  {
    path: "/me/details",
    title: "me.details",
    help: "members#manage-your-details-and-your-membership",
    scope: "me",
    ownIcon: "circle-user",
    screen: () => import("./screens/me/details_page.js"),
  },
  {
    path: "/me/consultations/{id}",
    title: "consultations.title",
    help: "members#answer-a-consultation",
    scope: "me",
    screen: () => import("./screens/me/consultation_page.js"),
  },
  {
    path: "/me/introduction",
    isAbsent: !programme.obligations.digital_introduction,
    title: "me.introduction",
    help: "members#go-to-an-activity-or-a-course",
    scope: "me",
    screen: () => import("./screens/me/introduction.js"),
  },
  { path: "/link", title: "meet.title", scope: null, screen: () => import("./screens/public/links/page.js") },
  { path: "/link/{unit}", title: "meet.title", scope: null, screen: () => import("./screens/public/links/page.js") },
  {
    path: "/signature/{id}",
    title: "petitions.title",
    scope: null,
    screen: () => import("./screens/public/links/signature.js"),
  },
  {
    path: publicPaths.answer,
    title: "answer.title",
    scope: null,
    screen: () => import("./screens/public/answer/page.js"),
  },
  {
    path: publicPaths.privacy,
    title: "privacy.title",
    scope: null,
    screen: () => import("./screens/public/privacy/page.js"),
  },
  {
    path: publicPaths.unsubscribe,
    title: "preferences.title",
    scope: null,
    screen: () => import("./screens/public/unsubscribe/page.js"),
  },
];

export const ROUTES = [...NAV_SECTIONS.flatMap((section) => section.routes), ...ROUTES_OUTSIDE_SECTIONS].filter(
  (route) => !route.isAbsent,
);
