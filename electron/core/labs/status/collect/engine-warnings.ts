import type { LabView } from '../../../../../shared/model/lab.ts';
import type { Millis } from '../../../../../shared/model/observed.ts';
import type { Warning } from '../../../../../shared/model/warning.ts';
import { formatList, plural } from '../../../../../shared/text/sentences.ts';
import type { FoundNode } from '../../../../engines/found-resources.ts';
import { suggestMoreMemory } from '../../../../engines/nodes/out-of-memory.ts';
import type { NodeExitTracker } from '../../node-exit-tracker.ts';
import type { PassContext } from '../pass.ts';

/** Lists what only the engine knows: a lack of memory, and hosts that do not respond. */
export const listEngineWarnings = (
  { at }: LabView,
  { resources: { listing }, exitTracker }: Pick<PassContext, 'resources' | 'exitTracker'>,
): readonly Warning[] => [
  ...listOutOfMemoryWarnings(listing.nodes, exitTracker),
  ...listKilledProgramWarnings(listing.nodes, exitTracker, at),
  ...listHostWarnings(listing.nodes),
];

/** Returns a warning for each node that was killed for lack of memory. */
export function listOutOfMemoryWarnings(nodes: readonly FoundNode[], exitTracker: NodeExitTracker): readonly Warning[] {
  return nodes
    .filter((node) => node.state === 'stopped' && exitTracker.getExitReason(node.id) === 'out of memory')
    .map(({ node, memoryMiB }) => ({
      code: 'node/out-of-memory',
      message: `${node} was killed because it used up its ${memoryMiB} MiB of memory.`,
      fix: suggestMoreMemory(memoryMiB),
      node,
    }));
}

/**
 * Returns a warning for each running node in which a program was recently killed for lack of memory. The node's
 * supervisor restarts a killed server at once, so nothing else would show why the server was down.
 */
function listKilledProgramWarnings(
  nodes: readonly FoundNode[],
  exitTracker: NodeExitTracker,
  now: Millis,
): readonly Warning[] {
  const wasKilledWithinMinute = (id: string) => now - (exitTracker.getLastOomKillTime(id) ?? -Infinity) < 60_000;
  return nodes
    .filter(({ id, state }) => state === 'running' && wasKilledWithinMinute(id))
    .map(({ node, memoryMiB }) => ({
      code: 'node/out-of-memory',
      message: `A program on ${node} was killed within the last minute, because the node used up its ${memoryMiB} MiB of memory.`,
      fix: suggestMoreMemory(memoryMiB),
      node,
    }));
}

/** Returns a warning for each host that does not respond. Nothing is known about its nodes. */
export function listHostWarnings(nodes: readonly FoundNode[]): readonly Warning[] {
  const unreachableNodes = nodes.filter(({ state, host }) => state === 'unreachable' && host !== undefined);
  return [...new Set(unreachableNodes.map(({ host }) => host))].map((host) => {
    const names = unreachableNodes.filter((node) => node.host === host).map(({ node }) => node);
    return {
      code: 'host/away',
      message: `${host} does not respond. ${formatList(names)} ${plural(names.length, 'is', 'are')} on this host and may still run.`,
      fix: `When ${host} is back, its nodes are shown again.`,
    };
  });
}
