import { hasVotes } from '../../../shared/model/database.ts';
import type { LabEvent } from '../../../shared/model/event.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { quorumOf } from '../../../shared/verdict/quorum.ts';

/**
 * The node whose shell is opened: not the first one, because commands work on every node. Null for a lab without
 * members.
 */
export function shellNodeOf({ nodes }: LabView): string | null {
  const members = nodes.filter(({ auxiliary }) => auxiliary === undefined);
  return (members[1] ?? members[0])?.name ?? null;
}

/**
 * The node to break first: a leader, because then there is an election to watch. Where nobody is promoted
 * automatically, it is a backup. The node with the shell is spared if there is another one.
 */
export function nodeToBreak(view: LabView): string | null {
  const shell = shellNodeOf(view);
  const others = view.nodes
    .filter(({ name, auxiliary }) => auxiliary === undefined && name !== shell)
    .map(({ name }) => name);
  const leaderOf = (all: LabView['databases']) => all.map((database) => quorumOf(database).leader);
  const isReplaced = (database: LabView['databases'][number]) =>
    hasVotes(database) || database.promotedBy !== undefined;
  const leaders = leaderOf(view.databases.filter(isReplaced));
  const needed = leaderOf(view.databases.filter((database) => !isReplaced(database)));
  return (
    others.find((name) => leaders.includes(name)) ?? others.find((name) => !needed.includes(name)) ?? others[0] ?? shell
  );
}

/** A node that is down or disconnected, and the action that repairs it. */
export function repairOf({
  nodes,
}: LabView): { readonly node: string; readonly action: 'start' | 'resume' | 'reconnect' } | null {
  const broken = nodes.find(({ state, cut }) => cut || state === 'stopped' || state === 'paused');
  if (broken === undefined) return null;
  const action = broken.state === 'stopped' ? 'start' : broken.state === 'paused' ? 'resume' : 'reconnect';
  return { node: broken.name, action };
}

/** Whether a node was broken since the lab was deployed. */
export function wasBroken(events: readonly LabEvent[]): boolean {
  const deployed = events.findLastIndex(({ type, action, attributes }) => {
    return type === 'run' && action === 'end' && attributes['kind'] === 'deploy';
  });
  return events
    .slice(deployed + 1)
    .some(({ type, action }) => type === 'node' && ['die', 'pause', 'cut'].includes(action));
}
