import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { DrillAsked } from '../../../../shared/model/drill.ts';
import { LabError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { resolveNode } from '../../../../shared/verdict/roles.ts';
import type { Workloads } from '../../../core/recipes/workloads.ts';

/**
 * Chooses the node to break.
 * @param checks what the recipe demands of a role
 * @throws LabError 'input/unknown' | 'input/invalid'
 */
export function chooseTarget(
  asked: DrillAsked,
  view: LabView,
  database: DatabaseView,
  checks: Workloads['targets'] = {},
): string {
  const { target: word, fault } = asked;
  const runs = (name: string) => view.nodes.some((node) => node.name === name && node.state === 'running' && !node.cut);
  const { node: target, says } = resolveNode(view, word, { database: database.id, field: 'target' });
  if (says !== null && Object.hasOwn(checks, word)) checks[word]?.(view, fault);
  if (!runs(target))
    throw new LabError('input/invalid', `${target} is already broken: it is not running, or is disconnected.`, {
      field: 'target',
    });
  const holds = database.replicas.some(({ node, kind }) => node === target && kind !== 'none');
  if (fault === 'process' && !holds)
    throw new LabError('input/invalid', `${target} has no ${database.title} server to kill.`, { field: 'target' });
  return target;
}

/**
 * Chooses a surviving node for the canary to write from. Prefers a follower, so that its writes go over the
 * network like those of other clients.
 * @throws LabError 'input/invalid'
 */
export function chooseWriter(asked: DrillAsked, view: LabView, database: DatabaseView, target: string): string {
  const able = database.replicas
    .filter(({ kind }) => kind !== 'none')
    .filter(({ node }) => view.nodes.some(({ name, state, cut }) => name === node && state === 'running' && !cut))
    .toSorted((a, b) => Number(a.leads === true) - Number(b.leads === true));
  const from = able.find(({ node }) => node !== target) ?? (asked.fault === 'process' ? able[0] : undefined);
  if (from !== undefined) return from.node;
  throw new LabError(
    'input/invalid',
    `No node other than ${target} is connected and runs with a copy of ${database.title}, so the test client has no node to write from.`,
    {
      field: 'target',
    },
  );
}
