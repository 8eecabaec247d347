import { canWrite } from '../../../../../shared/verdict/can-write.ts';
import type { VerdictCheckStep, NodeSelector } from '../../../../core/recipes/troubles/trouble.ts';
import { buildCheck, type CaseContext } from '../case.ts';
import { testNodeLoss } from '../writing/faults.ts';
import type { TroubleInLab } from './judge-state.ts';
import type { FaultStepRunner } from '../../scripted/fault-step-runner.ts';

/**
 * Runs a trouble's `sequel`: the steps that a recipe test takes instead of a repair once the trouble is staged. Each is
 * a kill, a write from given nodes, or another fault step. The steps name nodes by role.
 * @throws LabError of a fault step
 */
export async function runSequel(
  context: CaseContext,
  staged: TroubleInLab,
  faultStepRunner: FaultStepRunner,
): Promise<void> {
  for (const step of staged.trouble.sequel ?? []) {
    if ('kill' in step) await tryKill(context, staged, step);
    else if ('writeOn' in step) await tryWritesFromNodes(context, staged, step);
    else await faultStepRunner.run([step]);
  }
}

/**
 * Kills nodes, and compares what happens to writes with the headline's promise and with the step's `survives`:
 * - Without `survives`, only the promise is tested. So the kill is left out if the headline promises nothing.
 * - With `survives`, both the writes and the headline must agree with it.
 */
async function tryKill(
  context: CaseContext,
  { roleAssignment, client }: TroubleInLab,
  { kill: victimRole, survives: shouldWritesSurvive }: Extract<VerdictCheckStep, { kill: NodeSelector }>,
): Promise<void> {
  const { lab, roles } = client;
  // Here `leader` means the current leader, which may differ from the healthy lab's leader in `roleAssignment`.
  const nodes =
    victimRole === 'leader' && roles.leader !== null ? [roles.leader] : roleAssignment.requireNodes(victimRole);
  const isSurvivalPromised = canWrite(lab.view, nodes).canWrite;
  const areAllUsable = nodes.every((node) => lab.usableNodes.includes(node));
  if (shouldWritesSurvive === undefined) {
    // `testNodeLoss` kills the nodes while a client writes, and itself reports whether the headline was right.
    if (isSurvivalPromised && areAllUsable) await testNodeLoss(context, client, 'kill', nodes);
    return;
  }
  // Confirming that writes stop is slow, since it means waiting for a failover that never comes.
  if (shouldWritesSurvive === false && !isSurvivalPromised && context.skipsSlowKills) {
    context.reportCheck({
      what: `kill the ${victimRole}`,
      claimed: 'writes stop',
      happened: 'not watched',
      result: 'skipped',
    });
    return lab.actOnNodes('kill', nodes);
  }
  const haveWritesSurvived = await testNodeLoss(context, client, 'kill', nodes);
  // A failure completes the check's claim, e.g. "writes go on", but "they do not".
  let failure: string | null = null;
  if (haveWritesSurvived !== shouldWritesSurvive) failure = 'they do not';
  else if (isSurvivalPromised !== shouldWritesSurvive) failure = 'the headline has not said so';
  context.reportCheck(
    buildCheck(
      `kill the ${victimRole}`,
      shouldWritesSurvive ? 'writes go on' : 'writes stop',
      failure,
      client.lastFailureOutput,
    ),
  );
}

/** Checks that writes succeed from the nodes in `writeOn`, and fail from those in `failOn`. */
async function tryWritesFromNodes(
  { reportCheck, reportProgress }: CaseContext,
  { roleAssignment, client }: TroubleInLab,
  { writeOn, failOn = [] }: Extract<VerdictCheckStep, { writeOn: unknown }>,
): Promise<void> {
  reportProgress('writing from each node');
  const resolveNodes = (roles: readonly NodeSelector[]) => roles.flatMap((role) => roleAssignment.requireNodes(role));
  const writers = resolveNodes(writeOn);
  for (const node of writers) {
    const isAcknowledged = (await client.write([node])) !== null;
    const failure = isAcknowledged ? null : 'it fails';
    reportCheck(buildCheck(`write on ${node}`, 'it works', failure, client.lastFailureOutput));
  }
  // The first law says that no acknowledged write is lost, so list the rows from these nodes.
  if (writers.length > 0) {
    const lossFailure = await client.describeLostWrites([...client.expectedWrites], writers);
    reportCheck(buildCheck('law 1: list', 'all acknowledged writes are there', lossFailure, client.lastFailureOutput));
  }
  // These nodes get a single attempt each, whereas `client.write` above retries until its timeout.
  const pendingChecks = resolveNodes(failOn).map(async (node) => {
    const { exitCode } = await client.run('write', node, { n: client.nextWriteNumber() });
    return buildCheck(`write on ${node}`, 'it fails', exitCode === 0 ? 'it works' : null);
  });
  for (const check of await Promise.all(pendingChecks)) reportCheck(check);
}
