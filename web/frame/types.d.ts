import type icons from "../lib/lucide/icons.js";
import type { TextKey } from "../texts/text.js";

export type IconName = keyof typeof icons;

/** Anything that a template can show. */
export type Content = unknown;

export interface Unit {
  code: string;
  name: string;
  kind: Access["PlacedUnit"]["kind"];
}

export interface Session {
  role: "volunteer" | "welcome_officer" | "programme_officer" | "leader" | "reader";
  /** The top of what the session reaches. */
  unit: Unit;
  scopes: string[];
  /** The device's stable id, which its tokens name. */
  subject: string;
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
  title: TextKey;
}

export interface OfficerRoute extends Address {
  scope: string;
  isPartyWide?: boolean;
  menu?: {
    icon: IconName;
    group?: "people" | "activity" | "organisation";
    /** Whether a phone has the entry in its bar, and not only under "More". */
    isShortcut?: boolean;
    /** Loads the number beside the entry. */
    count?: (unit: Unit) => Promise<number>;
  };
  screen: () => Promise<{ default: Screen }>;
}

export interface PublicRoute extends Address {
  scope: null;
  screen: () => Promise<{ default: Screen<PublicContext> }>;
}

export type Route = OfficerRoute | PublicRoute;
