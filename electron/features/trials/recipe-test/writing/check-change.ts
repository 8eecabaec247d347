import { checkOf, type Trying } from '../case.ts';
import type { CanaryClient } from '../../scripted/canary-client.ts';
import { lackWords, lostWords } from './judge.ts';
import { writesWorkAgain } from '../../scripted/client-works.ts';

/**
 * Reports whether the lab works after a change, with all its earlier writes on all copies.
 * @param meanwhile the writes that were acknowledged during the change
 */
export async function checkChange(
  { bench, report }: Trying,
  client: CanaryClient,
  what: string,
  meanwhile: readonly number[] = [],
): Promise<void> {
  const wrong = (await bench.whyNotBack()) ?? (await whyNotWritten(client)) ?? (await client.whyNotListed(meanwhile));
  report(checkOf(what, 'the lab is healthy, and has all writes', wrong, client.lastFailure));
}

async function whyNotWritten(client: CanaryClient): Promise<string | null> {
  client.lastFailure = [];
  const n = await client.write();
  if (n === null) return 'no write works';
  if (!(await writesWorkAgain(client))) return 'writes keep pausing';
  const lost = await client.lostRows();
  if (lost !== 0) return lost === null ? 'no node can list the writes' : lostWords(lost);
  for (const row of [...client.rows, n]) {
    const lacking = await client.lacking(row);
    if (lacking.length > 0) return lackWords(lacking);
  }
  return null;
}
