import { hasElections } from '../../../shared/model/replication.ts';
import type { LabEvent } from '../../../shared/model/event.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { getQuorum } from '../../../shared/verdict/quorum.ts';

/**
 * Chooses the node on which the first steps (the suggestions for a new user) open a shell. It is the second member, to
 * show that commands work on every node. Returns null for a lab without members.
 */
export function chooseFirstShellNode({ nodes }: LabView): string | null {
  const members = nodes.filter(({ auxiliary }) => auxiliary === undefined);
  return (members[1] ?? members[0])?.name ?? null;
}

/**
 * Chooses the node that the first steps suggest breaking. In order of preference:
 * 1. The leader of a database with automatic failover, because there is then a failover to watch.
 * 2. A member whose loss needs no promotion by hand.
 * 3. Any other member.
 * 4. The node with the user's shell, which the first three choices leave out.
 */
export function chooseNodeToBreak(view: LabView): string | null {
  const shellNode = chooseFirstShellNode(view);
  const candidates = view.nodes
    .filter(({ name, auxiliary }) => auxiliary === undefined && name !== shellNode)
    .map(({ name }) => name);
  const listLeaders = (databases: LabView['databases']) => databases.map((database) => getQuorum(database).leader);
  const hasFailover = (database: LabView['databases'][number]) =>
    hasElections(database) || database.promotedBy !== undefined;
  const replaceableLeaders = listLeaders(view.databases.filter(hasFailover));
  const irreplaceableLeaders = listLeaders(view.databases.filter((database) => !hasFailover(database)));
  return (
    candidates.find((name) => replaceableLeaders.includes(name)) ??
    candidates.find((name) => !irreplaceableLeaders.includes(name)) ??
    candidates[0] ??
    shellNode
  );
}

/**
 * Finds a node that is stopped, paused or disconnected, with the action that repairs it. Returns null if there is none.
 */
export function findBrokenNodeRepair({
  nodes,
}: LabView): { readonly node: string; readonly action: 'start' | 'resume' | 'reconnect' } | null {
  const broken = nodes.find(({ state, cut }) => cut || state === 'stopped' || state === 'paused');
  if (broken === undefined) return null;
  if (broken.state === 'stopped') return { node: broken.name, action: 'start' };
  return { node: broken.name, action: broken.state === 'paused' ? 'resume' : 'reconnect' };
}

/** Whether a node was broken since the lab was deployed. */
export function wasAnyNodeBroken(events: readonly LabEvent[]): boolean {
  const deployEndIndex = events.findLastIndex(({ type, action, attributes }) => {
    return type === 'run' && action === 'end' && attributes['kind'] === 'deploy';
  });
  return events
    .slice(deployEndIndex + 1)
    .some(({ type, action }) => type === 'node' && ['die', 'pause', 'cut'].includes(action));
}
