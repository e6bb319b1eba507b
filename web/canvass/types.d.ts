// What the phone stores, in terms of the services' types.

export type Outcome = NonNullable<Campaign["PhoneReport"]["outcome"]>;
export type Arena = Campaign["ConversationRequest"]["arena"];

/** A report of conversations or of a door, or the void of a report, as the server gets it. */
export type Item = Campaign["PhoneReport"];
export type Result = Campaign["PhoneReportResult"];
export type Cause = NonNullable<Result["cause"]>;

/** `difference` is the server's time minus the phone's, in milliseconds. */
export type Session = Access["SessionResponse"] & { difference: number; seen_at?: number; ended?: boolean };

export type DoorState = "open" | "later" | "done";

export type Area = Omit<Campaign["HeldAreaResponse"], "campaign" | "round" | "doors"> & {
  advice?: string | null;
  /** The number of visited doors. If each door is reported, `open` and `later` list those that are not done. */
  doors: number;
  open: string[];
  later: string[];
  selected?: string;
  /** By door, the id of this phone's report, which a correction voids. */
  reports: Record<string, string>;
};

/** An item in the queue. */
export type Entry = {
  body: Item;
  /** What it adds to the count of `day`. Null if only the server knows, because it concerns an earlier door. */
  conversations: number | null;
  day: string;
};

/** A door as it was before a tap. `restores` has the fields with which a report gives the door that outcome again. */
export type DoorBeforeTap = {
  door: string;
  state: DoorState;
  reportId?: string;
  restores?: Pick<Item, "outcome" | "repeats" | "topics">;
};

/** A press of a button that made one or more reports. The log keeps the last one, so that it can be undone. */
export type Tap = {
  /** Its reports. There are several if nobody answered on a whole floor. */
  ids: string[];
  /** How the page describes it. */
  what: string[];
  /** The conversations in each of its reports. */
  count: number;
  day: string;
  topics: string[];
  /** Until when it waits for topics, by the phone's clock. */
  topicsUntil?: number;
  /** Whether the server may have it. */
  isSent?: boolean;
  /** Only a tap at a door has an assignment. */
  assignment_id?: string;
  doors: DoorBeforeTap[];
};

/** Conversations that the server refused. */
export type RefusedReport = { id: string; arena: Arena; count: number; day: string; cause: Cause };

/** Any other refusal of `count` items, or something that an officer has done. */
export type Remark = {
  id: string;
  effect: "door_lost" | "without_door" | "not_undone" | "unsent_lost" | "area_lost" | "not_counted";
  cause: Cause | "withdrawn" | "voided";
  count: number;
};

export type Log = {
  queue: Entry[];
  day: string;
  /** The conversations on `day` that the server has confirmed. */
  count: number;
  last: Tap | null;
  area: Area | null;
  /** The request for an area that has had no response. Every retry repeats it, so the phone gets one area. */
  areaRequest?: Campaign["HandOutRequest"];
  /** Whether the first request for an area, which the page makes by itself, has had a response. */
  hasAsked?: boolean;
  /** When a request for an area last had a response, by the server's clock. */
  askedAt?: number;
  /** By day, the conversations that an officer has voided, and that `count` leaves out. */
  voided?: Record<string, number>;
  arena?: Arena;
  refused: RefusedReport[];
  remarks: Remark[];
  /** The ids of the latest changes. */
  applied: string[];
  /** The first item of the latest tap or undo that was ignored, because another tab had come first. */
  ignoredId?: string;
};

export type Changes = {
  tap: { entries: Entry[]; last: Tap };
  undo: { tapId: string; isOwnTap: boolean; voids: Entry[]; repeats: Entry[] };
  setTopics: { tapId: string; topics: string[] };
  markSent: { tapId: string };
  settle: { results: Result[] } & Partial<Pick<Campaign["PhoneReportsResponse"], "voided" | "ended_assignments">>;
  select: { door: string };
  dismiss: { noticeId: string };
  askForArea: { request: Campaign["HandOutRequest"] };
  receiveArea: { area: Area | null; at: number };
  beginEvening: object;
  endArea: { assignmentId?: string | null };
};
export type Change = { [Type in keyof Changes]: { type: Type } & Changes[Type] }[keyof Changes];

export type State = {
  device: string;
  session: Session | null;
  log: Partial<Log>;
  organisation: Access["OrganisationResponse"];
  campaign: Campaign["CanvassCampaignResponse"]["campaign"];
  board_answer: Campaign["LatestBoardAnswerResponse"]["latest"];
};
