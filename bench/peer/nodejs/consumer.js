// Counts events with amqplib and pg: one transaction and one acknowledgement per batch.
const amqp = require("amqplib");
const { Client } = require("pg");
const { setTimeout: sleep } = require("node:timers/promises");

const BATCH_SIZE = 5000;
const IDLE_MS = 20;

const MARK_PROCESSED = `
  INSERT INTO processed_event SELECT unnest($1::uuid[])
  ON CONFLICT DO NOTHING RETURNING event_id`;
// Rows are locked in key order, so that replicas cannot deadlock.
const INCREMENT = `
  WITH batch AS (
    SELECT * FROM unnest($1::text[], $2::text[], $3::date[], $4::bigint[], $5::bigint[])
    AS batch (unit, measure, day, value, own)
  ), days AS (
    INSERT INTO day_counter AS old SELECT * FROM batch ORDER BY 1, 2, 3
    ON CONFLICT (unit, measure, day)
    DO UPDATE SET value = old.value + excluded.value, own = old.own + excluded.own
  )
  INSERT INTO year_counter AS old
  SELECT unit, measure, extract(year FROM day)::int, sum(value) FROM batch
  GROUP BY 1, 2, 3 ORDER BY 1, 2, 3
  ON CONFLICT (unit, measure, year) DO UPDATE SET value = old.value + excluded.value`;

async function count(database, parents, events) {
  const byId = new Map(events.map((event) => [event.id, event.data]));
  const { rows } = await database.query(MARK_PROCESSED, [[...byId.keys()]]);
  const counters = new Map();
  for (const { event_id: id } of rows) {
    const { unit: club, arena, held_on: day, count: amount } = byId.get(id);
    for (let unit = club; unit; unit = parents.get(unit)) {
      const key = `${unit} ${arena} ${day}`;
      let counter = counters.get(key);
      if (!counter) {
        counter = { unit, measure: `conversations.${arena}`, day, value: 0, own: 0 };
        counters.set(key, counter);
      }
      counter.value += amount;
      if (unit === club) counter.own += amount;
    }
  }
  const column = (name) => Array.from(counters.values(), (counter) => counter[name]);
  await database.query(INCREMENT, ["unit", "measure", "day", "value", "own"].map(column));
}

async function main() {
  const database = new Client({ connectionString: process.env.PEER_DATABASE_URL });
  await database.connect();
  const { rows } = await database.query("SELECT code, parent FROM unit");
  const parents = new Map(rows.map(({ code, parent }) => [code, parent]));
  // Without noDelay, small packets such as acknowledgements wait for each other.
  const broker = await amqp.connect(process.env.SAMTAL_AMQP_URI, { noDelay: true });
  const channel = await broker.createChannel();
  // The next batch is read while this one is stored.
  await channel.prefetch(2 * BATCH_SIZE);
  const waiting = [];
  await channel.consume("peer", (message) => waiting.push(message));
  for (;;) {
    // Wait for a full batch, or until no more messages arrive.
    for (let seen = -1; waiting.length < BATCH_SIZE && waiting.length > seen; ) {
      seen = waiting.length;
      await sleep(IDLE_MS);
    }
    const batch = waiting.splice(0, BATCH_SIZE);
    if (batch.length === 0) continue;
    await database.query("BEGIN");
    await count(database, parents, batch.map((message) => JSON.parse(message.content)));
    await database.query("COMMIT");
    channel.ack(batch.at(-1), true);
  }
}
main();
