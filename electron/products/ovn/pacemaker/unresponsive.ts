import { LabError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { formatList, plural } from '../../../../shared/text/sentences.ts';
import { corosyncMembership } from './observe/membership.ts';
import type { CurrentLabState } from '../../../core/recipes/lab.ts';

/**
 * Returns the text that a waiting step shows while Pacemaker responds on no node. Returns null if it responds on any
 * node.
 */
export function describeUnresponsivePacemaker({ members }: Pick<LabView, 'members'>): string | null {
  return members.some(({ answers }) => answers) ? null : 'Pacemaker has not responded yet';
}

/**
 * Lists the running nodes that have not reported the state of their cluster. A node whose cluster is stopped is not
 * listed, because that is a known state.
 */
function listUnresponsiveNodes({ resources, view }: CurrentLabState): readonly string[] {
  const replicas = view?.databases.find(({ id }) => id === corosyncMembership.id)?.replicas ?? [];
  const isRunning = (name: string) => resources.nodes.some(({ node, state }) => node === name && state === 'running');
  return replicas
    .filter(({ node, kind, answers }) => !answers && kind === 'unknown' && isRunning(node))
    .map(({ node }) => node);
}

/**
 * Refuses to plan while the state of the cluster is unknown. Every node has had time to respond by now, but on a busy
 * machine even a healthy node can be late.
 * @throws LabError 'source/silent' if Pacemaker has responded on no node but may be running
 */
export function assertClusterStateKnown(lab: CurrentLabState): void {
  if (lab.view === null) return;
  const hasPacemakerResponded = describeUnresponsivePacemaker(lab.view) === null;
  if (hasPacemakerResponded) return;
  const unresponsiveNodes = listUnresponsiveNodes(lab);
  if (unresponsiveNodes.length === 0) return;
  throw new LabError(
    'source/silent',
    `${formatList(unresponsiveNodes)} ${plural(unresponsiveNodes.length, 'has', 'have')} not responded yet, so the state of the cluster is unknown.`,
    { fix: 'Try again in a moment. A busy machine responds late.' },
  );
}
