import type { NodeAction } from '../../../shared/model/node-action.ts';
import { hasMachines } from '../../../shared/model/request.ts';
import { isWayBack, type WayBack } from '../../../shared/verdict/second-primary.ts';
import type { FoundNode } from '../../engines/found.ts';
import { isCut, labelledRequest } from '../labs/lab-view.ts';
import type { Change } from '../recipes/guard/changes.ts';
import { copiesOf, guardNow, type GuardDeps } from './guard-now.ts';
import { refuseSecondCluster } from './recovery/retained-nodes.ts';

/**
 * The guard in front of starting, restarting, resuming or reconnecting nodes. It only looks at a lab whose recipe knows
 * a way in which that loses writes, because looking takes longer than a start.
 * @param names without them, all nodes of the lab
 * @param isImplied the start is a part of another command
 * @throws LabError 'input/invalid' if an emptier copy would become the source of the others
 */
export async function guardReturn(
  deps: GuardDeps,
  lab: string,
  action: NodeAction,
  names?: readonly string[],
  { isImplied = false } = {},
): Promise<void> {
  if (!isWayBack(action)) return;
  const found = await deps.labs.find(lab);
  const returning = found.nodes
    .filter((one) => (names?.includes(one.node) ?? true) && comesBack(one, action, names === undefined))
    .map(({ node, state }) => ({ node, isImplied, keepsMemory: action === 'reconnect' || state === 'paused' }));
  await refuseSecondCluster(
    deps,
    lab,
    returning.map(({ node }) => node),
    howToForce(lab, action, names),
  );
  const copies = await copiesOf(deps, lab, found);
  if (copies === null) return;
  const canLose = ({ keepsMemory }: (typeof returning)[number]) =>
    copies.takesOver !== undefined ||
    copies.givenUp !== undefined ||
    (isImplied && copies.isDiskUnknown === true) ||
    (!keepsMemory && (copies.startsEmpty !== undefined || (action === 'restart' && copies.unsaved !== undefined)));
  if (!returning.some(canLose)) return;
  await guardNow(deps, { lab, found, copies }, howToForce(lab, action, names), ({ databases }) =>
    databases.flatMap((database) => returning.map((one): Change => ({ does: 'start', database, ...one }))),
  );
}

/**
 * The guard in front of shutting nodes down, which users expect to keep their data.
 * @param names without them, all nodes of the lab
 * @throws LabError 'input/invalid' if writes are only in the memory of these nodes
 */
export async function guardStop(deps: GuardDeps, lab: string, names?: readonly string[]): Promise<void> {
  const found = await deps.labs.find(lab);
  const copies = await copiesOf(deps, lab, found);
  if (copies === null) return;
  // Not every engine can read the records of a manager in stopped machines, so the next start is judged now.
  const judgesStart = copies.takesOver !== undefined && hasMachines(labelledRequest(lab, found));
  if (!judgesStart && copies.startsEmpty === undefined && copies.unsaved === undefined) return;
  const nodes = found.nodes
    .filter(({ node, state }) => (names?.includes(node) ?? true) && (state === 'running' || state === 'paused'))
    .map(({ node }) => node);
  if (nodes.length === 0) return;
  await guardNow(deps, { lab, found, copies }, howToForce(lab, 'stop', names), ({ databases }) =>
    databases.flatMap((database): readonly Change[] => {
      const stopsPrimary = database.replicas.some(
        ({ node, leads, answers }) => answers && leads && nodes.includes(node),
      );
      const away = judgesStart && stopsPrimary ? database.replicas.filter(({ answers }) => !answers) : [];
      return [
        { does: 'stop', database, nodes },
        ...away.map(({ node }): Change => ({ does: 'reunite', database, node })),
      ];
    }),
  );
}

function howToForce(lab: string, action: NodeAction, names: readonly string[] = []): string {
  return `\`${['quorate', action, lab, ...(names.length === 1 ? names : []), '--force'].join(' ')}\` in a shell`;
}

/** @param isWholeLab starting a lab also resumes its paused nodes */
function comesBack(node: FoundNode, way: WayBack, isWholeLab: boolean): boolean {
  const { state } = node;
  if (way === 'reconnect') return state === 'running' && isCut(node);
  if (state === 'paused') return way === 'resume' || (way === 'start' && isWholeLab);
  return state === 'stopped' ? way !== 'resume' : state === 'running' && way === 'restart';
}
