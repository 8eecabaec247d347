import { buildCheck, type CaseContext } from '../case.ts';
import type { CanaryClient } from '../../scripted/canary-client.ts';
import { describeNodesMissingWrite, describeLostWriteCount } from './judge-fault.ts';
import { waitUntilWritesWork } from '../../scripted/client-works.ts';

/**
 * Reports a recipe-test check that the lab is healthy after a change, accepts writes, and has all earlier writes on all
 * replicas.
 * @param concurrentWrites the writes that were acknowledged during the change
 */
export async function checkLabAfterChange(
  { labFixture, report }: CaseContext,
  client: CanaryClient,
  what: string,
  concurrentWrites: readonly number[] = [],
): Promise<void> {
  const failure =
    (await labFixture.awaitRecovery()) ??
    (await describeWriteProblem(client)) ??
    (await client.describeUnlistedWrites(concurrentWrites));
  report(buildCheck(what, 'the lab is healthy, and has all writes', failure, client.lastFailure));
}

/**
 * Makes a new write, and checks that writes are steady, that no earlier write is lost, and that all replicas have all
 * writes. Returns the first problem, or null.
 */
async function describeWriteProblem(client: CanaryClient): Promise<string | null> {
  client.lastFailure = [];
  const n = await client.write();
  if (n === null) return 'no write works';
  if (!(await waitUntilWritesWork(client))) return 'writes keep pausing';
  const lost = await client.countLostRows();
  if (lost !== 0) return lost === null ? 'no node can list the writes' : describeLostWriteCount(lost);
  for (const row of [...client.rows, n]) {
    const nodesMissingWrite = await client.findNodesMissingWrite(row);
    if (nodesMissingWrite.length > 0) return describeNodesMissingWrite(nodesMissingWrite);
  }
  return null;
}
