// Stores each reported conversation once, even after a crash. Uses amqplib.
const fs = require("node:fs");
const readline = require("node:readline");
const { Readable } = require("node:stream");
const amqp = require("amqplib");

const { AMQP_URI, AMQP_QUEUE, CAMPAIGN_URL, TOKEN_URL, CLIENT_ID, CLIENT_SECRET } = process.env;
const FILE = "conversations.jsonl"; // In place of a database; each line is a commit.
const write = (line) => fs.appendFileSync(FILE, JSON.stringify(line) + "\n");
const lines = fs.existsSync(FILE) ? fs.readFileSync(FILE, "utf8").trim().split("\n") : [];
const written = lines.map((line) => JSON.parse(line));
const known = new Set(written.map((line) => line.id));

function keep({ type, data, position, epoch }) {
  if (type === "campaign.conversation_logged.v1" && !known.has(data.conversation_id)) {
    write({ id: data.conversation_id, count: data.count });
    known.add(data.conversation_id);
  }
  return `after=${position}&epoch=${epoch}`;
}

async function main() {
  // The queue may lack older events, so read the feed first, from the stored position.
  let place = written.findLast((line) => line.place)?.place ?? "after=0";
  const client = { client_id: CLIENT_ID, client_secret: CLIENT_SECRET };
  const body = new URLSearchParams({ grant_type: "client_credentials", ...client });
  const { access_token } = await (await fetch(TOKEN_URL, { method: "POST", body })).json();
  const headers = { Authorization: `Bearer ${access_token}` };
  const feed = await fetch(`${CAMPAIGN_URL}/events.jsonl?${place}`, { headers });
  if (!feed.ok) throw new Error(await feed.text());
  for await (const line of readline.createInterface(Readable.fromWeb(feed.body))) {
    place = keep(JSON.parse(line));
  }
  write({ place });

  const channel = await (await amqp.connect(AMQP_URI)).createChannel();
  await channel.consume(AMQP_QUEUE, (message) => {
    keep(JSON.parse(message.content));
    channel.ack(message);
  });
}
main();
