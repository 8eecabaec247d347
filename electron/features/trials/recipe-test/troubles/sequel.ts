import { canWrite } from '../../../../../shared/verdict/can-write.ts';
import type { SequelStep, NodeSelector } from '../../../../core/recipes/troubles/trouble.ts';
import { buildCheck, type CaseContext } from '../case.ts';
import { tryNodeLoss } from '../writing/faults.ts';
import type { TroubleInLab } from './judge-state.ts';
import type { FaultStepRunner } from '../../scripted/fault-step-runner.ts';

/**
 * Runs a trouble's `sequel`: the steps that a recipe test takes instead of a repair once the trouble is staged. Each is
 * a kill, a write from given nodes, or another fault step. The steps name nodes by role, and `staged.roleAssignment`
 * maps those roles to nodes.
 * @throws LabError of a fault step
 */
export async function runSequel(
  context: CaseContext,
  staged: TroubleInLab,
  faultSteps: FaultStepRunner,
): Promise<void> {
  for (const step of staged.trouble.sequel ?? []) {
    if ('kill' in step) await tryKill(context, staged, step);
    else if ('writeOn' in step) await tryClients(context, staged, step);
    else await faultSteps.run([step]);
  }
}

/**
 * Kills nodes, and checks that writes survive or stop as the step expects (`survives`) and as the headline predicted. A
 * step without `survives` only runs if the headline promises that writes survive. With `skipsSlowKills`, a kill that is
 * expected to stop writes is done but not watched.
 */
async function tryKill(
  context: CaseContext,
  { roleAssignment, client }: TroubleInLab,
  { kill, survives }: Extract<SequelStep, { kill: NodeSelector }>,
): Promise<void> {
  const { lab, roles } = client;
  // Here `leader` means the current leader, which may differ from the healthy lab's leader in `roleAssignment`.
  const nodes = kill === 'leader' && roles.leader !== null ? [roles.leader] : roleAssignment.nodes(kill);
  const isPromised = canWrite(lab.view, nodes).can;
  const areAllUsable = nodes.every((node) => lab.usableNodes.includes(node));
  if (survives === undefined && !(isPromised && areAllUsable)) return;
  if (survives === false && !isPromised && context.skipsSlowKills) {
    context.report({ what: `kill the ${kill}`, claimed: 'writes stop', happened: 'not watched', result: 'skipped' });
    return lab.act('kill', nodes);
  }
  const hasSurvived = await tryNodeLoss(context, client, 'kill', nodes);
  if (survives === undefined) return;
  let failure: string | null = null;
  if (hasSurvived !== survives) failure = 'they do not';
  else if (isPromised !== survives) failure = 'the verdict has not said so';
  context.report(
    buildCheck(`kill the ${kill}`, survives ? 'writes go on' : 'writes stop', failure, client.lastFailure),
  );
}

/** Checks that writes succeed from the nodes in `writeOn`, and fail from those in `failOn`. */
async function tryClients(
  { report, note }: CaseContext,
  { roleAssignment, client }: TroubleInLab,
  { writeOn, failOn = [] }: Extract<SequelStep, { writeOn: unknown }>,
): Promise<void> {
  note('writing from each node');
  const resolveNodes = (roles: readonly NodeSelector[]) => roles.flatMap((role) => roleAssignment.nodes(role));
  const writers = resolveNodes(writeOn);
  for (const node of writers) {
    const failure = (await client.write([node])) === null ? 'it fails' : null;
    report(buildCheck(`write on ${node}`, 'it works', failure, client.lastFailure));
  }
  if (writers.length > 0) {
    const lossFailure = await client.describeUnlistedWrites([...client.rows], writers);
    report(buildCheck('law 1: list', 'all acknowledged writes are there', lossFailure, client.lastFailure));
  }
  const results = resolveNodes(failOn).map(async (node) => {
    const { exitCode } = await client.run('write', node, { n: client.nextWriteNumber() });
    return buildCheck(`write on ${node}`, 'it fails', exitCode === 0 ? 'it works' : null);
  });
  for (const check of await Promise.all(results)) report(check);
}
