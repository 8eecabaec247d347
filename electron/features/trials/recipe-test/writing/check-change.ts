import { checkOf, type Trying } from '../case.ts';
import type { CanaryClient } from '../../scripted/canary-client.ts';
import { lackWords, lostWords } from './judge.ts';
import { writesWorkAgain } from '../../scripted/client-works.ts';

/**
 * Reports a recipe-test check that the lab is healthy after a change, accepts writes, and has all earlier writes on all
 * replicas.
 * @param concurrentWrites the writes that were acknowledged during the change
 */
export async function checkChange(
  { bench, report }: Trying,
  client: CanaryClient,
  what: string,
  concurrentWrites: readonly number[] = [],
): Promise<void> {
  const failure =
    (await bench.whyNotBack()) ?? (await describeWriteProblem(client)) ?? (await client.whyNotListed(concurrentWrites));
  report(checkOf(what, 'the lab is healthy, and has all writes', failure, client.lastFailure));
}

async function describeWriteProblem(client: CanaryClient): Promise<string | null> {
  client.lastFailure = [];
  const n = await client.write();
  if (n === null) return 'no write works';
  if (!(await writesWorkAgain(client))) return 'writes keep pausing';
  const lost = await client.lostRows();
  if (lost !== 0) return lost === null ? 'no node can list the writes' : lostWords(lost);
  for (const row of [...client.rows, n]) {
    const nodesMissingWrite = await client.lacking(row);
    if (nodesMissingWrite.length > 0) return lackWords(nodesMissingWrite);
  }
  return null;
}
