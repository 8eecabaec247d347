import { LabError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { listed, plural } from '../../../../shared/text/sentences.ts';
import { membership } from './observe/membership.ts';
import type { LabNow } from '../../../core/recipes/lab.ts';

/**
 * What a wait shows while Pacemaker does not respond, because its nodes and resources are unknown then. Null if it
 * responds.
 */
export function unmetResponse({ members }: Pick<LabView, 'members'>): string | null {
  return members.some(({ answers }) => answers) ? null : 'Pacemaker has not responded yet';
}

/** Running nodes that did not report the state of their cluster. A stopped cluster is a known state. */
function silentNodes({ found, view }: LabNow): readonly string[] {
  const replicas = view?.databases.find(({ id }) => id === membership.id)?.replicas ?? [];
  const runs = (name: string) => found.nodes.some(({ node, state }) => node === name && state === 'running');
  return replicas
    .filter(({ node, kind, answers }) => !answers && kind === 'unknown' && runs(node))
    .map(({ node }) => node);
}

/**
 * Plans are made after every node had time to respond. A node that still did not may be healthy, e.g. on a busy
 * machine.
 * @throws LabError 'source/silent' if Pacemaker responded on no node but may be running
 */
export function refuseUnresponsive(lab: LabNow): void {
  if (lab.view === null || unmetResponse(lab.view) === null) return;
  const silent = silentNodes(lab);
  if (silent.length === 0) return;
  throw new LabError(
    'source/silent',
    `${listed(silent)} ${plural(silent.length, 'has', 'have')} not responded yet, so the state of the cluster is unknown.`,
    { fix: 'Try again in a moment. A busy machine responds late.' },
  );
}
