import { canWrite } from '../../../../../shared/verdict/can-write.ts';
import type { SequelStep, Who } from '../../../../core/recipes/troubles/trouble.ts';
import { checkOf, type Trying } from '../case.ts';
import { tryLoss } from '../writing/faults.ts';
import type { Staged } from './judge-state.ts';
import type { Moves } from '../../scripted/moves.ts';

/** Runs the steps that a trouble has in place of a repair. @throws LabError of a move */
export async function runSequel(trying: Trying, staged: Staged, moves: Moves): Promise<void> {
  for (const step of staged.trouble.sequel ?? []) {
    if ('kill' in step) await tryKill(trying, staged, step);
    else if ('writeOn' in step) await tryClients(trying, staged, step);
    else await moves.make([step]);
  }
}

async function tryKill(
  trying: Trying,
  { cast, client }: Staged,
  { kill, survives }: Extract<SequelStep, { kill: Who }>,
): Promise<void> {
  const { lab, roles } = client;
  const nodes = kill === 'leader' && roles.leader !== null ? [roles.leader] : cast.nodes(kill);
  const isPromised = canWrite(lab.view, nodes).can;
  if (survives === undefined && !(isPromised && nodes.every((node) => lab.usable.includes(node)))) return;
  if (survives === false && !isPromised && trying.skipsSlowKills) {
    trying.report({ what: `kill the ${kill}`, claimed: 'writes stop', happened: 'not watched', result: 'skipped' });
    return lab.act('kill', nodes);
  }
  const hasSurvived = await tryLoss(trying, client, 'kill', nodes);
  if (survives === undefined) return;
  const wrong =
    hasSurvived !== survives ? 'they do not' : isPromised !== survives ? 'the verdict has not said so' : null;
  trying.report(checkOf(`kill the ${kill}`, survives ? 'writes go on' : 'writes stop', wrong, client.lastFailure));
}

async function tryClients(
  { report, note }: Trying,
  { cast, client }: Staged,
  { writeOn, failOn = [] }: Extract<SequelStep, { writeOn: unknown }>,
): Promise<void> {
  note('writing from each node');
  const nodesOf = (roles: readonly Who[]) => roles.flatMap((who) => cast.nodes(who));
  const writers = nodesOf(writeOn);
  for (const node of writers) {
    const wrong = (await client.write([node])) === null ? 'it fails' : null;
    report(checkOf(`write on ${node}`, 'it works', wrong, client.lastFailure));
  }
  if (writers.length > 0) {
    const lost = await client.whyNotListed([...client.rows], writers);
    report(checkOf('law 1: list', 'all acknowledged writes are there', lost, client.lastFailure));
  }
  const results = nodesOf(failOn).map(async (node) => {
    const { exitCode } = await client.run('write', node, { n: client.next() });
    return checkOf(`write on ${node}`, 'it fails', exitCode === 0 ? 'it works' : null);
  });
  for (const check of await Promise.all(results)) report(check);
}
