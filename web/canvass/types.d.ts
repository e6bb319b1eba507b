// What the phone stores, in terms of the services' types.

export type Outcome = Campaign["VisitRequest"]["outcome"];
export type Arena = Campaign["ConversationRequest"]["arena"];

/** `difference` is the server's time minus the phone's, in milliseconds. */
export type Session = Access["SessionResponse"] & { difference: number; seen_at?: number };

/** `doors` counts the visited doors. If each door is reported, `open` and `later` list the others. */
export type Area = Omit<Campaign["HeldAreaResponse"], "campaign" | "round" | "doors"> & {
  advice?: string | null;
  doors: number;
  open: string[];
  later: string[];
  selected?: string;
};

/** The last tap: its reports, what the page says of them, their conversations, and what undoing restores. */
export type Last = {
  ids: string[];
  what: string[];
  count: number;
  topics: string[];
  before: Pick<Today, "area" | "count">;
};

/** `hasAsked` is whether the page has asked for the first area by itself. */
export type Today = {
  day: string;
  count: number;
  last: Last | null;
  area: Area | null;
  arena?: Arena;
  hasAsked?: boolean;
};

export type Conversation = { body: Campaign["ConversationRequest"] };
export type Tally = { area_id: string; unit: string; body: Campaign["TallyRequest"] };
export type Visit = { area_id: string; unit: string; body: Campaign["VisitRequest"] };
export type Report = Conversation | Tally | Visit;

/** `sent` means that the server may have it. `problem` is the field for which the server refused it. */
export type Queued<Content> = Content & { id: string; made_at: number; sent?: boolean; problem?: string };
export type Entry = Queued<Report | { voids: string }>;

export type State = {
  device: string;
  session: Session | null;
  today: Today | null;
  organisation: Access["OrganisationResponse"];
  board_answer: Campaign["LatestBoardAnswerResponse"]["latest"];
};

/** Why the server refused a door: somebody else was there, a daily limit, or the area was taken back. */
export type Refusal = "doubled" | "door_limit" | "returned";
