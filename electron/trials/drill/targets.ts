import type { DatabaseView } from '../../../shared/model/database.ts';
import { targetWords, type DrillAsked } from '../../../shared/model/drill.ts';
import { LabError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { quorumOf } from '../../../shared/verdict/quorum.ts';
import type { Workloads } from '../../recipes/workloads.ts';
import { leaderOf } from './roles.ts';

/** Chooses the node to break. @param more the recipe's own words for targets @throws LabError 'input/unknown' | 'input/invalid' */
export function chooseTarget(
  asked: DrillAsked,
  view: LabView,
  database: DatabaseView,
  more: Workloads['targets'] = {},
): string {
  const leader = leaderOf(database);
  const { target, fault } = asked;
  const word = Object.hasOwn(targetWords, target) ? targetWords[target] : undefined;
  const runs = (name: string) => view.nodes.some((node) => node.name === name && node.state === 'running' && !node.cut);
  if (word === 'leader') {
    if (leader !== null) return leader;
    // Without a leader, all members are alike.
    const [any] = database.traits.leaderless === true ? quorumOf(database).voting.filter(runs) : [];
    if (any !== undefined) return any;
    throw new LabError('input/invalid', `${database.title} has no leader at the moment.`, { field: 'target' });
  }
  if (word === 'follower') {
    const follower = database.replicas.find(
      ({ node, kind, answers }) => kind !== 'none' && answers && node !== leader && runs(node),
    );
    if (follower !== undefined) return follower.node;
    throw new LabError('input/invalid', `${database.title} has no follower at the moment.`, { field: 'target' });
  }
  const find = Object.hasOwn(more, target) ? more[target] : undefined;
  if (find !== undefined) return find(view, fault);
  if (!view.nodes.some(({ name }) => name === target)) {
    const known = view.nodes.map(({ name }) => name).join(', ');
    throw new LabError('input/unknown', `${view.name} has no node "${target}".`, {
      field: 'target',
      fix: `Use ${Object.keys({ ...targetWords, ...more }).join(', ')}, or one of these nodes: ${known}.`,
    });
  }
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
    `No node other than ${target} is running, so the test client has no node to write from.`,
    {
      field: 'target',
    },
  );
}

/** Those of these nodes that a client can run on. */
export const runningAmong = (nodes: readonly string[], view: LabView): readonly string[] =>
  nodes.filter((node) => view.nodes.some(({ name, state }) => name === node && state === 'running'));
