import { formatList } from '../../../shared/text/sentences.ts';

const areOrIs = (nodes: readonly string[]) => (nodes.length > 1 ? 'are' : 'is');
const wereOrWas = (nodes: readonly string[]) => (nodes.length > 1 ? 'were' : 'was');

/** The user interface texts for taking, restoring and removing snapshots. */
export const snapshotWords = {
  snapshots: {
    take: 'Take snapshot',
    takeNamed: 'Take snapshot as…',
    showSnapshots: 'Show snapshots',
    takeForLab: (lab: string) => `Take a snapshot of ${lab}`,
    takeNamedForLab: (lab: string) => `Take a snapshot of ${lab} as…`,
    restoreForLab: (lab: string) => `Restore ${lab} to a snapshot…`,

    inProgress: (name: string) => `Taking snapshot ${name}, for which the nodes are paused once.`,
    unavailableWhileTaking: 'a snapshot is being taken',
    succeeded: (lab: string, name: string) => `${lab} is saved as ${name}`,
    failed: (lab: string, name: string) => `Snapshot ${name} of ${lab} failed`,
    showButton: 'Show',

    nameDialogTitle: (lab: string) => `Take a snapshot of ${lab}`,
    nameDialogExplanation:
      'Saves all nodes with their disks. They are paused together, so that they are saved at the same moment.',
    nameLabel: 'Name',
    nameHelp: 'Lowercase letters, digits and hyphens. Leave it empty for the next free name.',

    listTitle: (lab: string | null) => (lab === null ? 'Snapshots of all labs' : `Snapshots of ${lab}`),
    listLead:
      'A snapshot saves all nodes of a lab at one moment, with their disks. A restore also creates a destroyed lab again.',
    loading: 'Loading…',
    none: 'No snapshots yet',
    ofDestroyedLab: (lab: string) => `${lab}, destroyed`,
    nodeState: (node: string, state: string, isCut: boolean) => `${node} ${state}${isCut ? ', disconnected' : ''}`,
    restore: 'Restore…',
    restoreDestroyedLab: 'Restore',
    remove: 'Remove…',
    interrupted: 'Interrupted: cannot be restored',

    restoreQuestion: (lab: string, name: string) => `Restore ${lab} to ${name}?`,
    changesLostSince: (moment: string) => `All changes since ${moment} are lost.`,
    nodesAddedSince: (nodes: readonly string[]) =>
      `${formatList(nodes)} ${wereOrWas(nodes)} added since then and ${areOrIs(nodes)} removed.`,
    nodesRemovedSince: (nodes: readonly string[]) =>
      `${formatList(nodes)} ${wereOrWas(nodes)} removed since then and ${areOrIs(nodes)} restored.`,
    restoreButton: (lab: string) => `Restore ${lab}`,

    removeQuestion: (name: string) => `Remove snapshot ${name}?`,
    labUnchanged: (lab: string) => `${lab} itself does not change.`,
    labDestroyed: (lab: string) => `${lab} was destroyed. Without a snapshot it cannot be restored.`,
    diskUsage: (size: string) => `The snapshot uses ${size}.`,
    removeButton: (name: string) => `Remove ${name}`,
  },
} as const;
