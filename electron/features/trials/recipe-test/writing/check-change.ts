import { buildCheck, type CaseContext } from '../case.ts';
import { toWriteLoss, type CanaryClient, type WriteLoss } from '../../scripted/canary-client.ts';
import { describeNodesMissingWrite, describeLostWriteCount } from './judge-fault.ts';
import { waitUntilWritesWork } from '../../scripted/client-works.ts';

/**
 * Checks that after a change the lab is healthy, accepts writes, and has all earlier writes on all replicas. Adds the
 * outcome to the recipe test's report.
 * @param concurrentWrites the numbers of the writes that were acknowledged during the change
 */
export async function checkLabAfterChange(
  { labFixture, reportCheck }: CaseContext,
  client: CanaryClient,
  changeDescription: string,
  concurrentWrites: readonly number[] = [],
): Promise<void> {
  const failure =
    (await labFixture.awaitRecovery()) ??
    (await describeWriteProblem(client)) ??
    (await client.describeLostWrites(concurrentWrites));
  reportCheck(
    buildCheck(changeDescription, 'the lab is healthy, and has all writes', failure, client.lastFailureOutput),
  );
}

/**
 * Makes a new write, and checks that writes are steady, that no earlier write is lost, and that all replicas have all
 * writes. Returns the first problem, or null.
 */
async function describeWriteProblem(client: CanaryClient): Promise<string | WriteLoss | null> {
  client.lastFailureOutput = [];
  const newWrite = await client.write();
  if (newWrite === null) return 'no write works';
  if (!(await waitUntilWritesWork(client))) return 'writes keep pausing';
  const lostCount = await client.countAndForgetLostWrites();
  if (lostCount !== 0)
    return lostCount === null ? 'no node can list the writes' : toWriteLoss(describeLostWriteCount(lostCount));
  for (const write of [...client.expectedWrites, newWrite]) {
    const nodesMissingWrite = await client.findNodesMissingWrite(write);
    if (nodesMissingWrite.length > 0) return describeNodesMissingWrite(nodesMissingWrite);
  }
  return null;
}
