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

export type Post = Access["HeldPost"];

export interface Session {
  /** The top of what the session reaches. Its code is empty for a member without an open post. */
  unit: Unit;
  scopes: string[];
  /** The member's id. */
  subject: string;
  /** All of the person's posts. The scopes are those of the open posts in `unit`. */
  posts: Post[];
  /** How the person signed in. Null for the reader of a link to the goals. */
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

/** Runs once. It starts to load the screen's data, and returns the function that draws the screen. */
export type Screen<C = Context> = (context: C) => () => Content;

interface Address {
  path: string;
  title: keyof typeof catalogue;
  /** Whether the programme leaves the screen out. */
  isAbsent?: boolean;
}

export interface OfficerRoute extends Address {
  scope: string;
  isPartyWide?: boolean;
  /** Puts the screen in the menu of a member's own pages. */
  ownIcon?: IconName;
  menu?: {
    icon: IconName;
    group?: "people" | "activity" | "organisation";
    /** Whether a phone has the entry in its bar, and not only under "More". */
    isShortcut?: boolean;
    /** A session with this scope gets there from another entry, and so does without this one. */
    unless?: string;
    /** Loads the number beside the entry. */
    count?: (unit: Unit) => Promise<number>;
  };
  screen: () => Promise<{ default: Screen }>;
}

export interface PublicRoute extends Address {
  scope: null;
  /** Only the demo has public screens in its menu. */
  menu?: OfficerRoute["menu"];
  screen: () => Promise<{ default: Screen<PublicContext> }>;
}

export type Route = OfficerRoute | PublicRoute;
