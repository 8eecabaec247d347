import { allResults } from '../../../lib/all-ended.ts';
import { writesWork } from '../checks/writes-work.ts';
import type { CanaryClient } from './canary-client.ts';
import { Writes } from './writes.ts';

const paceMs = 500;

/**
 * Writes until writes are acknowledged steadily, by the definition that all trials share (`writesWork`).
 * @returns false on timeout
 */
export async function writesWorkAgain(client: CanaryClient): Promise<boolean> {
  const startedAt = Date.now();
  const writes = new Writes(client);
  const writeAndCheck = () => {
    writes.keepUp(paceMs);
    return writesWork(writes.history, startedAt, Date.now());
  };
  return client.lab.until(client.timeout, writeAndCheck).finally(() => writes.stop());
}

async function describeFailureOnAnyNode(client: CanaryClient): Promise<string | null> {
  for (const node of client.lab.members) {
    if ((await client.write([node])) === null) return `a client on ${node} cannot write`;
    if ((await client.succeed('works', undefined, [node])) === null) return `the work on ${node} does not get done`;
  }
  return null;
}

/**
 * Checks that a client on every member can write and run the recipe's `works` script, and that writes do not keep
 * pausing. Returns the first failure without a full stop, or null.
 */
export async function whyNoWork(client: CanaryClient): Promise<string | null> {
  client.lastFailure = [];
  const pauseFailure = writesWorkAgain(client).then((areWorking) => (areWorking ? null : 'writes keep pausing'));
  const failures = await allResults([describeFailureOnAnyNode(client), pauseFailure]);
  return failures.find((failure) => failure !== null) ?? null;
}
