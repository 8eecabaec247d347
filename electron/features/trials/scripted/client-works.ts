import { allResults } from '../../../lib/all-ended.ts';
import { writesWork } from '../checks/writes-work.ts';
import type { CanaryClient } from './canary-client.ts';
import { Writes } from './writes.ts';

const paceMs = 500;

/** Writes until that works by the rule of all trials. @returns false at the limit */
export async function writesWorkAgain(client: CanaryClient): Promise<boolean> {
  const since = Date.now();
  const writes = new Writes(client);
  const work = () => {
    writes.keepUp(paceMs);
    return writesWork(writes.history, since, Date.now());
  };
  return client.lab.until(client.timeout, work).finally(() => writes.stop());
}

async function whyNoWorkOnNodes(client: CanaryClient): Promise<string | null> {
  for (const node of client.lab.members) {
    if ((await client.write([node])) === null) return `a client on ${node} cannot write`;
    if ((await client.succeed('works', undefined, [node])) === null) return `the work on ${node} does not get done`;
  }
  return null;
}

/** Why a client on some member gets no work done, without a full stop. Null if all do. */
export async function whyNoWork(client: CanaryClient): Promise<string | null> {
  client.lastFailure = [];
  const pauses = writesWorkAgain(client).then((work) => (work ? null : 'writes keep pausing'));
  const failures = await allResults([whyNoWorkOnNodes(client), pauses]);
  return failures.find((failure) => failure !== null) ?? null;
}
