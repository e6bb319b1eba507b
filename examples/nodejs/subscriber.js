// Stores each reported conversation once, even after a crash or an outage. Uses amqplib.
const fs = require("node:fs");
const { setTimeout: sleep } = require("node:timers/promises");
const amqp = require("amqplib");

const { AMQP_URI, AMQP_QUEUE, CAMPAIGN_URL, TOKEN_URL, CLIENT_ID, CLIENT_SECRET } = process.env;
const FILE = "conversations.jsonl"; // In place of a database; each line is a commit.
const write = (line) => fs.appendFileSync(FILE, JSON.stringify(line) + "\n");
const lines = fs.existsSync(FILE) ? fs.readFileSync(FILE, "utf8").trim().split("\n") : [];
const written = lines.map((line) => JSON.parse(line));
const known = new Set(written.map((line) => line.id));
let place = written.findLast((line) => line.place)?.place ?? { after: 0 };

function keep({ type, data }) {
  if (type === "campaign.conversation_logged.v1" && !known.has(data.conversation_id)) {
    write({ id: data.conversation_id, count: data.count });
    known.add(data.conversation_id);
  }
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
    place = { after: page.next, epoch: page.epoch };
    write({ place });
  } while (page.next < page.head);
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
      keep(JSON.parse(message.content));
      channel.ack(message);
    });
    await closed;
  } finally {
    await broker.close().catch(() => {}); // It is usually closed already.
  }
}

async function main() {
  for (;;) {
    await subscribe().catch((error) => console.error(`Connecting again after ${error}`));
    await sleep(2000);
  }
}
main();
