import { waitForAllResults } from '../../../lib/wait-for-all.ts';
import { areWritesWorking } from '../checks/writes-work.ts';
import type { CanaryClient } from './canary-client.ts';
import { ConcurrentWrites } from './concurrent-writes.ts';

const writeIntervalMs = 500;

/**
 * Writes until writes are acknowledged steadily, by the definition that all trials share (`areWritesWorking`).
 * @returns false on timeout
 */
export async function waitUntilWritesWork(client: CanaryClient): Promise<boolean> {
  const startedAt = Date.now();
  const writes = new ConcurrentWrites(client);
  const writeAndCheck = () => {
    writes.sendIfDue(writeIntervalMs);
    return areWritesWorking(writes.history, startedAt, Date.now());
  };
  return client.lab.waitUntil(client.timeoutMs, writeAndCheck).finally(() => writes.stop());
}

async function describeFailureOnAnyNode(client: CanaryClient): Promise<string | null> {
  for (const node of client.lab.clientNodes) {
    const hasWriteTimedOut = (await client.write([node])) === null;
    if (hasWriteTimedOut) return `a client on ${node} cannot write`;
    const hasWorkTimedOut = (await client.runUntilSuccess('works', /* getValues */ undefined, [node])) === null;
    if (hasWorkTimedOut) return `the work on ${node} does not get done`;
  }
  return null;
}

/**
 * Checks that a client on every member can write and run the recipe's `works` script, and that writes are acknowledged
 * steadily. Returns a description of the first failure, without a full stop, or null if nothing fails.
 */
export async function describeClientFailure(client: CanaryClient): Promise<string | null> {
  client.lastFailureOutput = [];
  const unsteadyWritesFailure = waitUntilWritesWork(client).then((areWorking) =>
    areWorking ? null : 'writes keep pausing',
  );
  const failures = await waitForAllResults([describeFailureOnAnyNode(client), unsteadyWritesFailure]);
  return failures.find((failure) => failure !== null) ?? null;
}
