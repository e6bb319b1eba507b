/** Every screen: its address, who may open it, and its place in the menu. The menu has this order. */

/** @import { Route } from "./frame/types.js" */

/** @type {Route[]} */
export const ROUTES = [
  {
    path: "/",
    title: "overview.title",
    scope: "metrics:read",
    menu: { icon: "house", isShortcut: true },
    screen: () => import("./overview/page.js"),
  },
  {
    path: "/goals",
    title: "goals.title",
    scope: "metrics:read",
    menu: { icon: "target" },
    screen: () => import("./goals/page.js"),
  },
  {
    path: "/calls",
    title: "calls.title",
    scope: "membership:welcome",
    menu: {
      icon: "phone",
      group: "people",
      isShortcut: true,
      count: async (unit) => (await import("./calls/counts.js")).count(unit),
    },
    screen: () => import("./calls/page.js"),
  },
  {
    path: "/meetings",
    title: "meetings.title",
    scope: "campaign:write",
    menu: {
      icon: "calendar-days",
      group: "activity",
      isShortcut: true,
      count: (unit) => import("./meetings/count.js").then((module) => module.count(unit)),
    },
    screen: () => import("./meetings/page.js"),
  },
  {
    path: "/meetings/{id}",
    title: "meetings.title",
    scope: "campaign:read",
    screen: () => import("./meetings/meeting.js"),
  },
  {
    path: "/doors",
    title: "doors.title",
    scope: "campaign:write",
    menu: { icon: "door-open", group: "activity" },
    screen: () => import("./doors/page.js"),
  },
  {
    path: "/doors/areas/{id}",
    title: "doors.title",
    scope: "campaign:write",
    screen: () => import("./doors/area.js"),
  },
  {
    path: "/plan",
    title: "plan.title",
    scope: "campaign:write",
    menu: { icon: "list-checks", group: "activity" },
    screen: () => import("./plan/page.js"),
  },
  {
    path: "/units",
    title: "units.title",
    scope: "metrics:targets",
    menu: { icon: "network", group: "organisation" },
    screen: () => import("./units/page.js"),
  },
  {
    path: "/units/{code}",
    title: "units.title",
    scope: "metrics:targets",
    screen: () => import("./units/unit.js"),
  },
  {
    path: "/behorighet",
    title: "access.title",
    scope: "access:invite",
    menu: { icon: "key-round", group: "organisation" },
    screen: () => import("./behorighet/page.js"),
  },
  {
    path: "/settings",
    title: "settings.title",
    scope: "access:settings",
    isPartyWide: true,
    menu: { icon: "settings", group: "organisation" },
    screen: () => import("./settings/page.js"),
  },
  { path: "/mot-oss", title: "meet.title", scope: null, screen: () => import("./mot-oss/page.js") },
  { path: "/mot-oss/{unit}", title: "meet.title", scope: null, screen: () => import("./mot-oss/page.js") },
  { path: "/svara", title: "answer.title", scope: null, screen: () => import("./svara/page.js") },
];
