import { setTimeout as sleep } from 'node:timers/promises';
import type { LabView } from '../../../../shared/model/lab.ts';
import { findReplica } from '../../recipes/manual-promotion.ts';
import { describeBrokenDatabase, listWorkingDatabases } from '../../recipes/upgrade.ts';
import type { Step } from '../../steps/step.ts';
import type { NodeMove } from '../recovery/open-changes.ts';
import { captureSettledState, describeUnsettledState } from '../snapshots/settled.ts';
import { listUnobservedNodes } from '../../recipes/no-response.ts';
import { hasFailed } from '../../../../shared/model/observed.ts';

/** How long a node may take to work again. A broken build keeps it out of its cluster for this long. */
const workTimeoutMs = 60_000;
/** A server that crashes on its first write is restarted at once, and so can look well for a moment. */
const probationMs = 2000;

/** Records what works on a node and in its lab, before the node is restarted. */
export function captureWhatWorks(view: LabView, node: string): NodeMove['worked'] {
  return {
    programs: Object.keys(view.nodes.find(({ name }) => name === node)?.versions ?? {}),
    databases: listWorkingDatabases(view, node),
    followed: view.databases.filter((one) => findReplica(one, node)?.sync?.connected === true).map(({ id }) => id),
    settled: captureSettledState(view),
  };
}

/** Describes the first thing that worked before a move and does not work yet, or returns null. */
export function describeUnmetAfterMove(
  { node, old, worked }: Pick<NodeMove, 'node' | 'old' | 'worked'>,
  view: LabView,
): string | null {
  const nodeView = view.nodes.find(({ name, id }) => name === node && id !== old);
  if (nodeView?.state !== 'running') return `${node} is not running`;
  const isDetached = (id: string) => {
    const database = view.databases.find((one) => one.id === id);
    const replica = database && findReplica(database, node);
    return replica?.leads !== true && replica?.sync?.connected !== true;
  };
  const silentProgram = worked.programs.find((program) => nodeView.versions?.[program] === undefined);
  return (
    describeBrokenDatabase(view, node, worked.databases) ??
    (worked.followed.some(isDetached) ? `${node} does not replicate yet` : null) ??
    (silentProgram === undefined ? null : `${silentProgram} does not respond on ${node} yet`) ??
    describeUnsettledState(worked.settled, view)
  );
}

/**
 * Whether the failed check of a move rests on what was observed: the node or one of its servers was seen to fail, or no
 * node is unobserved.
 */
export function isFailureObserved({ node, worked }: Pick<NodeMove, 'node' | 'worked'>, view: LabView): boolean {
  const hasServerFailed = view.databases.some((database) => {
    const replica = findReplica(database, node);
    return worked.databases.includes(database.id) && replica !== undefined && hasFailed(replica);
  });
  const hasStopped = view.nodes.some(({ name, state }) => name === node && state === 'stopped');
  return hasServerFailed || hasStopped || listUnobservedNodes(view).length === 0;
}

/** Builds the steps that wait until a node works again after its move, and keeps working. */
export function buildWorksAgainSteps(move: NodeMove): readonly Step[] {
  const { node } = move;
  const wait = {
    kind: 'wait',
    node,
    timeout: workTimeoutMs,
    unmet: (view: LabView) => describeUnmetAfterMove(move, view),
    exportedCommands: [],
  } as const;
  return [
    { ...wait, id: 'works', title: `Wait until ${node} works again` },
    {
      kind: 'work',
      id: 'probation',
      title: `Let ${node} run for ${probationMs / 1000} s`,
      timeout: 2 * probationMs,
      commandLines: [],
      run: () => sleep(probationMs),
    },
    { ...wait, id: 'still-works', title: `Check that ${node} still works` },
  ];
}
