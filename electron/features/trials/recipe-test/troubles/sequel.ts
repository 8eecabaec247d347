import { canWrite } from '../../../../../shared/verdict/can-write.ts';
import type { SequelStep, Who } from '../../../../core/recipes/troubles/trouble.ts';
import { checkOf, type Trying } from '../case.ts';
import { tryLoss } from '../writing/faults.ts';
import type { Staged } from './judge-state.ts';
import type { Moves } from '../../scripted/moves.ts';

/**
 * Runs a trouble's `sequel`: the steps that a recipe test takes instead of a repair once the trouble is staged. Each is
 * a kill, a write from given nodes, or another fault step.
 * @throws LabError of a fault step
 */
export async function runSequel(context: Trying, staged: Staged, moves: Moves): Promise<void> {
  for (const step of staged.trouble.sequel ?? []) {
    if ('kill' in step) await tryKill(context, staged, step);
    else if ('writeOn' in step) await tryClients(context, staged, step);
    else await moves.make([step]);
  }
}

/**
 * Kills nodes, and checks that writes survive or stop as the step expects and as the headline predicted. A step without
 * `survives` only runs if the headline promises that writes survive.
 */
async function tryKill(
  context: Trying,
  { cast, client }: Staged,
  { kill, survives }: Extract<SequelStep, { kill: Who }>,
): Promise<void> {
  const { lab, roles } = client;
  const nodes = kill === 'leader' && roles.leader !== null ? [roles.leader] : cast.nodes(kill);
  const isPromised = canWrite(lab.view, nodes).can;
  if (survives === undefined && !(isPromised && nodes.every((node) => lab.usable.includes(node)))) return;
  if (survives === false && !isPromised && context.skipsSlowKills) {
    context.report({ what: `kill the ${kill}`, claimed: 'writes stop', happened: 'not watched', result: 'skipped' });
    return lab.act('kill', nodes);
  }
  const hasSurvived = await tryLoss(context, client, 'kill', nodes);
  if (survives === undefined) return;
  const failure =
    hasSurvived !== survives ? 'they do not' : isPromised !== survives ? 'the verdict has not said so' : null;
  context.report(checkOf(`kill the ${kill}`, survives ? 'writes go on' : 'writes stop', failure, client.lastFailure));
}

/** Checks that writes succeed from the nodes in `writeOn`, and fail from those in `failOn`. */
async function tryClients(
  { report, note }: Trying,
  { cast, client }: Staged,
  { writeOn, failOn = [] }: Extract<SequelStep, { writeOn: unknown }>,
): Promise<void> {
  note('writing from each node');
  const resolveNodes = (roles: readonly Who[]) => roles.flatMap((who) => cast.nodes(who));
  const writers = resolveNodes(writeOn);
  for (const node of writers) {
    const failure = (await client.write([node])) === null ? 'it fails' : null;
    report(checkOf(`write on ${node}`, 'it works', failure, client.lastFailure));
  }
  if (writers.length > 0) {
    const lossFailure = await client.whyNotListed([...client.rows], writers);
    report(checkOf('law 1: list', 'all acknowledged writes are there', lossFailure, client.lastFailure));
  }
  const results = resolveNodes(failOn).map(async (node) => {
    const { exitCode } = await client.run('write', node, { n: client.next() });
    return checkOf(`write on ${node}`, 'it fails', exitCode === 0 ? 'it works' : null);
  });
  for (const check of await Promise.all(results)) report(check);
}
