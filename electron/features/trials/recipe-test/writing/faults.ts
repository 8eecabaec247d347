import { LabError } from '../../../../../shared/errors.ts';
import { formatList } from '../../../../../shared/text/sentences.ts';
import { canWrite, type Writability } from '../../../../../shared/verdict/can-write.ts';
import { getTally } from '../../../../../shared/verdict/quorum.ts';
import { getIdleHeadline } from '../../checks/prediction.ts';
import type { CaseContext } from '../case.ts';
import type { LabShape } from '../../scripted/lab-shape.ts';
import type { TestedLab } from '../../scripted/tested-lab.ts';
import { getElapsedSeconds } from '../report.ts';
import { CanaryClient } from '../../scripted/canary-client.ts';
import {
  judgeFault,
  describeNodesMissingWrite,
  describeLostWriteCount,
  type FaultEvidence,
  type RowsAfterFault,
} from './judge-fault.ts';
import { listUnresponsiveServers, checkFailingStatusScripts } from './status-script.ts';
import { watchWrites, type ObservedWrites } from './watch-writes.ts';
import { runScriptedTrial } from '../../scripted/run-scripted.ts';

/** Returns the quoted headline with its second line, for the details of a check. */
export function quoteHeadline({ view }: Pick<TestedLab, 'view'>): string {
  const { text, detail } = getIdleHeadline(view);
  return detail === '' ? `"${text}"` : `"${text}" (${detail})`;
}

/**
 * Prepares a healthy lab for a case of a recipe test, and returns a test client whose first write has reached all
 * replicas.
 * @throws LabError if the deploy fails, or if that write fails or is not replicated
 */
export async function prepareLabWithWrite(
  { recipe, labFixture, reportProgress }: CaseContext,
  shape: LabShape,
): Promise<CanaryClient> {
  const client = new CanaryClient(recipe, await labFixture.getHealthyLab(shape));
  // After an earlier case, a standby can look healthy until it notices that its connection is dead.
  const { workingNodes } = client;
  reportProgress('writing to the healthy lab');
  const createFailure = (message: string) =>
    new LabError('command/failed', message, { detail: client.lastFailureOutput.join('\n') });
  if ((await client.runUntilSuccess('prepare')) === null) throw createFailure('canary.prepare fails in a healthy lab.');
  const firstWriteNumber = await client.write();
  if (firstWriteNumber === null)
    throw createFailure(`No write works, although the headline is ${quoteHeadline(client.lab)}.`);
  const nodesMissingWrite = await client.findNodesMissingWrite(firstWriteNumber, workingNodes);
  if (nodesMissingWrite.length > 0)
    throw createFailure(`${describeNodesMissingWrite(nodesMissingWrite)} in a healthy lab.`);
  client.expectedWrites.add(firstWriteNumber);
  return client;
}

/**
 * Kills, pauses or disconnects nodes, and reports a check that compares the writes with what the headline predicted for
 * that loss.
 * @returns whether writes continued, and none was lost
 */
export async function testNodeLoss(
  context: CaseContext,
  client: CanaryClient,
  action: 'kill' | 'pause' | 'cut',
  nodes: readonly string[],
  /** Set if the caller kills more nodes afterwards, which tests again whether writes keep working. */
  hasLaterKill = false,
): Promise<boolean> {
  const { lab, roles } = client;
  const { view } = lab;
  const faultTitle = `${action} ${formatList(nodes.map((node) => roles.formatNode(node)))}`;
  const prediction = canWrite(view, nodes);
  const predictedFailureText = prediction.canWrite ? '' : `: ${prediction.why}`;
  const headlineLine = `The headline was ${quoteHeadline(lab)}${predictedFailureText}.`;
  const unresponsiveBefore = listUnresponsiveServers(lab);
  context.reportProgress(faultTitle);
  await lab.actOnNodes(action, nodes);
  // An old leader can accept writes until it notices that it has lost its quorum. So writes that work at first may stop
  // later, and have to be watched for longer. There are two exceptions:
  // - The leader is lost. Writes then need a new leader, whose election proves that there is a quorum.
  // - Writes are predicted to work, and the caller's next kill tests that again anyway.
  const isLeaderLost = roles.leader !== null && nodes.includes(roles.leader);
  const isTestedAgainLater = hasLaterKill && prediction.canWrite;
  const mayStopLater = !isLeaderLost && !isTestedAgainLater;
  const observedWrites = await watchWrites(client, mayStopLater);
  const lostCount = await reportFault(
    context,
    client,
    { faultTitle, prediction, headlineLines: [headlineLine], unresponsiveBefore },
    observedWrites,
  );
  const hasSurvived = observedWrites.writeOutcome !== 'stop' && lostCount === 0;
  // Hand over both views with what really happened, so that they can be recorded. This does not affect the result.
  context.onJudgedMoment({ kind: 'before kill', view, nodes, hasSurvived });
  context.onJudgedMoment({ kind: 'after kill', view: observedWrites.view, writes: observedWrites.writeOutcome });
  return hasSurvived;
}

/**
 * Reports a check that compares the writes with the current headline, after a fault for which the headline makes no
 * prediction.
 */
export async function testWritesAgainstHeadline(
  context: CaseContext,
  client: CanaryClient,
  faultTitle: string,
): Promise<void> {
  context.reportProgress(faultTitle);
  // If the headline says that writes fail, a few successful writes are not enough to refute it.
  const mayStopLater = !canWrite(client.lab.view, []).canWrite;
  const observedWrites = await watchWrites(client, mayStopLater);
  await reportFault(
    context,
    client,
    { faultTitle, prediction: null, headlineLines: [], unresponsiveBefore: [] },
    observedWrites,
  );
}

interface InjectedFault extends Pick<FaultEvidence, 'prediction'> {
  readonly faultTitle: string;
  /** Lines about the headline before the fault, for the check's details. */
  readonly headlineLines: readonly string[];
  /** The nodes whose servers did not respond before the fault, e.g. because they hang. */
  readonly unresponsiveBefore: readonly string[];
}

/** Judges a fault, and reports the checks. @returns how many earlier writes are known to be lost */
async function reportFault(
  context: CaseContext,
  client: CanaryClient,
  fault: InjectedFault,
  observedWrites: ObservedWrites,
) {
  const { faultTitle, prediction, headlineLines, unresponsiveBefore } = fault;
  const { writeOutcome, pauseSeconds, lastWriteNumber, view } = observedWrites;
  const writability = canWrite(view, []);
  const hasWriteToInspect = writeOutcome !== 'stop' && lastWriteNumber !== null;
  const rows = hasWriteToInspect ? await inspectRowsAfterFault(client, lastWriteNumber, writability) : null;
  const outcome = judgeFault({
    prediction,
    currentClaim: writability,
    writeOutcome,
    pauseSeconds,
    ...(rows === null ? {} : { rows }),
  });
  const failureOutput = outcome.result === 'failed' ? client.lastFailureOutput : [];
  context.reportCheck({
    what: faultTitle,
    ...outcome,
    details: [...headlineLines, `Afterwards it was ${quoteHeadline(observedWrites)}.`, ...failureOutput],
  });
  for (const check of await checkFailingStatusScripts(context.recipe, client.lab, unresponsiveBefore))
    context.reportCheck(check);
  return rows?.lostCount ?? 0;
}

/**
 * Finds out where the last acknowledged write is stored, and how many earlier writes are lost (null if not counted).
 * - If no running node has the write, nothing more is checked.
 * - In a split brain, the sides are expected to differ, so it only lists the leaders that lack the write.
 * - Otherwise it counts the lost writes. If the headline says that writes work, the write must also reach all working
 *   replicas, and must never be lost from now on.
 * @param writability what the current headline says about writes
 */
async function inspectRowsAfterFault(
  client: CanaryClient,
  lastWriteNumber: number,
  writability: Writability,
): Promise<RowsAfterFault> {
  const { lab } = client;
  // This waits for replication, so it comes before the search for the write.
  const laggingNodes = writability.canWrite ? await client.findNodesMissingWrite(lastWriteNumber) : [];
  const runningNodes = lab.view.nodes.filter(({ state }) => state === 'running').map(({ name }) => name);
  const nodesWithWrite = await client.findNodesWithWrite(lastWriteNumber, runningNodes);
  if (nodesWithWrite.length === 0) return { isLastWriteStored: false, nodesMissingWrite: [], lostCount: null };
  if (!writability.canWrite && writability.cause === 'split') {
    const { leaders } = getTally(client.roles.database);
    return {
      isLastWriteStored: true,
      nodesMissingWrite: leaders.filter((node) => !nodesWithWrite.includes(node)),
      lostCount: null,
    };
  }
  const lostCount = await client.countAndForgetLostWrites();
  if (writability.canWrite) client.expectedWrites.add(lastWriteNumber);
  return { isLastWriteStored: true, nodesMissingWrite: laggingNodes, lostCount };
}

/**
 * Runs a schedule of faults, ends them, waits until the lab is healthy, and checks that no write is lost. If the lab
 * stays broken or has lost writes, it is destroyed and a warning is reported. That is no failure, since no headline
 * promises that nodes recover by themselves.
 * @param schedule injects the faults, and returns whether the lab should then be recovered
 */
export async function runFaultsAndRecover(
  { labFixture, reportCheck, reportProgress }: CaseContext,
  client: CanaryClient,
  schedule: () => Promise<boolean>,
): Promise<void> {
  let mustDiscardLab = false;
  const warnAndDiscardLab = (happened: string, details: readonly string[] = []) => {
    mustDiscardLab = true;
    reportCheck({ what: 'end the faults', claimed: 'the lab recovers', result: 'warning', happened, details });
  };
  await runScriptedTrial(client, {
    schedule,
    // Gets the result of `schedule`. Returns whether it has recovered the lab, and only then does `check` run.
    undo: async (shouldRecover) => {
      const isLabGone = labFixture.lab !== client.lab;
      if (!shouldRecover || isLabGone || !client.lab.isBroken) return false;
      reportProgress('ending the faults');
      const startedAt = Date.now();
      await client.lab.repair();
      const problem = await labFixture.awaitRecovery();
      if (problem !== null)
        warnAndDiscardLab(`not after ${getElapsedSeconds(startedAt).toFixed(0)} s`, [`${problem}.`]);
      return problem === null;
    },
    check: async () => {
      const lostCount = await client.countAndForgetLostWrites();
      if (lostCount === null) warnAndDiscardLab('no node can list the writes', client.lastFailureOutput);
      else if (lostCount > 0) warnAndDiscardLab(describeLostWriteCount(lostCount));
    },
  });
  if (mustDiscardLab) await labFixture.destroyLab();
}
