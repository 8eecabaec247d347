// Stores an order five times a second with the driver `pg`, until its standard input is closed. It passes if no query
// has hung, and every acknowledged order is still there. Set TIMEOUT_MS to turn the driver's timeouts on.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';

const hosts = process.env.PGHOST.split(',');
const timeoutMs = Number(process.env.TIMEOUT_MS ?? 0);
const maxQueryMs = 15_000;

let client = null;
let hostIndex = 0;
let slowestMs = 0;

/** Runs a query. After an error, the next one tries the next host, because `pg` itself only takes one. */
async function query(text, values) {
  const startedAt = Date.now();
  const host = hosts[hostIndex % hosts.length];
  try {
    if (client === null) {
      client = new pg.Client({ host, connectionTimeoutMillis: timeoutMs, query_timeout: timeoutMs });
      client.on('error', (error) => console.error(`${host}: ${error.message}`));
      await client.connect();
    }
    return await client.query(text, values);
  } catch (error) {
    console.error(`${host}: ${error.message}`);
    client.connection.stream.destroy();
    client = null;
    hostIndex += 1;
    return null;
  } finally {
    slowestMs = Math.max(slowestMs, Date.now() - startedAt);
  }
}

async function queryPrimary(text) {
  for (;;) {
    const result = await query(text);
    if (result !== null) return result;
    await sleep(200);
  }
}

async function main() {
  let isInputOpen = true;
  process.stdin.on('end', () => (isInputOpen = false)).resume();
  await queryPrimary('CREATE TABLE IF NOT EXISTS orders (id serial PRIMARY KEY)');
  console.log('connected');

  const acknowledged = [];
  do {
    const result = await query('INSERT INTO orders DEFAULT VALUES RETURNING id');
    if (result !== null) acknowledged.push(result.rows[0].id);
    if (result !== null && acknowledged.length % 5 === 0) console.log(`${acknowledged.length} orders are stored`);
    await sleep(200);
  } while (isInputOpen);

  // Only the primary accepts FOR SHARE, and a standby could lag.
  const stored = (await queryPrimary('SELECT id FROM orders FOR SHARE')).rows.map(({ id }) => id);
  await client.end();
  const lost = acknowledged.filter((id) => !stored.includes(id));
  assert.ok(lost.length === 0, `${lost.length} acknowledged orders were lost`);
  assert.ok(slowestMs <= maxQueryMs, `a query hung for ${Math.round(slowestMs / 1000)} s`);
  console.log(`all ${acknowledged.length} orders are there, and no query hung`);
}

main().catch((error) => {
  console.error(`FAILED: ${error.message}`);
  process.exit(1);
});
