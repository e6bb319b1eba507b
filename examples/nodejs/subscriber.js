// Counts conversations exactly, despite corrections, crashes and outages. Uses amqplib.
const fs = require("node:fs");
const { setTimeout: sleep } = require("node:timers/promises");
const amqp = require("amqplib");

const { AMQP_URI, AMQP_QUEUE, CAMPAIGN_URL, TOKEN_URL, CLIENT_ID, CLIENT_SECRET } = process.env;
const CATCH_UP_SECONDS = Number(process.env.CATCH_UP_SECONDS ?? 30);
const FILE = "conversations.jsonl"; // In place of a database; each line is a commit.
const write = (line) => fs.appendFileSync(FILE, JSON.stringify(line) + "\n");
const lines = fs.existsSync(FILE) ? fs.readFileSync(FILE, "utf8").trim().split("\n") : [];
const written = lines.map((line) => JSON.parse(line));
// A report's last line is current.
const counts = new Map(written.filter((line) => line.id).map((line) => [line.id, line.count]));
let place = written.findLast((line) => line.place)?.place ?? { after: 0 };

function store({ conversation_id: id, held_on }, count) {
  write({ id, held_on, count });
  counts.set(id, count);
}

// A voided report stays, with the count 0, so order and duplicates don't matter.
function keep({ type, data }) {
  const stored = counts.get(data.conversation_id);
  if (type === "campaign.conversation_logged.v1" && stored === undefined) store(data, data.count);
  if (type === "campaign.conversation_voided.v1" && stored !== 0) store(data, 0);
}

async function fetchJson(url, options) {
  const response = await fetch(url, { ...options, signal: AbortSignal.timeout(30_000) });
  if (!response.ok) throw new Error(await response.text());
  return response.json();
}

// The queue lacks earlier events, and any that the broker has dropped or lost.
async function catchUp() {
  const client = { client_id: CLIENT_ID, client_secret: CLIENT_SECRET };
  const body = new URLSearchParams({ grant_type: "client_credentials", ...client });
  let page;
  do {
    const { access_token } = await fetchJson(TOKEN_URL, { method: "POST", body });
    const headers = { Authorization: `Bearer ${access_token}` };
    page = await fetchJson(`${CAMPAIGN_URL}/events?${new URLSearchParams(place)}`, { headers });
    page.items.forEach(keep);
    if (page.next === place.after && page.epoch === place.epoch) return;
    place = { after: page.next, epoch: page.epoch };
    write({ place });
  } while (page.has_more);
}

async function handle(channel, message) {
  try {
    keep(JSON.parse(message.content));
    channel.ack(message);
  } catch (error) {
    console.error(`Handing the event back after ${error}`);
    await sleep(2000); // The event returns at once, so pause first.
    channel.nack(message);
  }
}

// Returns when the connection, the channel or the queue is gone.
async function subscribe() {
  const broker = await amqp.connect(`${AMQP_URI}?heartbeat=60`);
  broker.on("error", console.error);
  try {
    const channel = await broker.createChannel();
    channel.on("error", console.error);
    const closed = new Promise((resolve) => channel.on("close", resolve));
    await catchUp(); // Connect first, so that no event falls between the feed and the queue.
    await channel.prefetch(100);
    await channel.consume(AMQP_QUEUE, (message) => {
      if (message === null) return channel.close().catch(console.error);
      handle(channel, message).catch(console.error); // The channel may close during a pause.
    });
    await closed;
  } finally {
    await broker.close().catch(() => {}); // It is usually closed already.
  }
}

async function main() {
  // Nothing tells you that the queue was purged.
  setInterval(() => catchUp().catch(console.error), CATCH_UP_SECONDS * 1000);
  for (;;) {
    await subscribe().catch((error) => console.error(`Connecting again after ${error}`));
    await sleep(2000);
  }
}
main();
