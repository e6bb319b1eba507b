import type icons from "./lib/lucide/icons.js";
import type { catalogue } from "./texts/common/index.js";

export type IconName = keyof typeof icons;

/** Anything that a template can show. */
export type Content = unknown;

export interface Unit {
  code: string;
  name: string;
  kind: Access["PlacedUnit"]["kind"];
}

export type HeldRole = Access["HeldRoleResponse"];

export interface Session {
  /** The top of what the session reaches. Its code is empty for a member without an open role. */
  unit: Unit;
  scopes: string[];
  /** The member's id. */
  subject: string;
  /** All of the person's roles. The scopes are those of the open roles in `unit`. */
  roles: HeldRole[];
  /** How the person signed in. Null for the user of a link to the goals. */
  method: Access["PersonToken"]["method"] | null;
}

export interface PublicContext {
  /** The values in the route's path, by name. */
  path: Record<string, string>;
  query: URLSearchParams;
}

export interface Context extends PublicContext {
  session: Session;
  /** The unit that is chosen in the menu. */
  unit: Unit;
}

/** Runs once. It starts to load the screen's data, and returns the function that renders the screen. */
export type Screen<C = Context> = (context: C) => () => Content;

interface BaseRoute {
  path: string;
  title: keyof typeof catalogue;
  /** Whether the programme leaves the screen out. */
  isAbsent?: boolean;
}

export interface OfficerRoute extends BaseRoute {
  /** The section of a guide in `docs/` that "Help" opens, such as `officers/fees#record-a-payment`. */
  help: string;
  scope: string;
  isPartyWide?: boolean;
  /** Puts the screen in the menu of a member's own pages. */
  ownIcon?: IconName;
  /** Makes the screen a tab of its section, with this label. A section has at most four. */
  tab?: keyof typeof catalogue;
  /**
   * A chair, who has every officer's screens, finds this one under "More options".
   * It is also a tab while `count` or `hasContent` finds something in it.
   */
  isOptional?: boolean;
  /** Loads whether an optional tab without a `count` has something in it. It must not read personal data. */
  hasContent?: (unit: Unit) => Promise<boolean>;
  /** The kinds of unit that get the tab, unless all do. */
  levels?: string[];
  /** Loads the number beside the tab: the total of the list that the tab opens. */
  count?: (unit: Unit) => Promise<number>;
  screen: () => Promise<{ default: Screen }>;
}

export interface PublicRoute extends BaseRoute {
  scope: null;
  screen: () => Promise<{ default: Screen<PublicContext> }>;
}

/** An entry in an officer's menu. It leads to the first tab that the session opens. */
export interface NavSection {
  title: keyof typeof catalogue;
  icon: IconName;
  /** A phone's bar has the session's four sections with the lowest ranks. */
  rank: number;
  /** The party's advice that "Help" links to: a guide's key, a responsibility for the guide of its role, or "all". */
  guide?: string;
  routes: OfficerRoute[];
}

export type Route = OfficerRoute | PublicRoute;
