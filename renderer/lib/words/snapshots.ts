import { formatList } from '../../../shared/text/sentences.ts';

const areOrIs = (nodes: readonly string[]) => (nodes.length > 1 ? 'are' : 'is');
const wereOrWas = (nodes: readonly string[]) => (nodes.length > 1 ? 'were' : 'was');

/** The user interface texts for taking, restoring and removing snapshots. */
export const snapshotWords = {
  snapshots: {
    take: 'Take snapshot',
    takeAs: 'Take snapshot as…',
    restore: 'Show snapshots',
    takeOf: (lab: string) => `Take a snapshot of ${lab}`,
    takeOfAs: (lab: string) => `Take a snapshot of ${lab} as…`,
    restoreOf: (lab: string) => `Restore ${lab} to a snapshot…`,

    saving: (name: string) => `Taking snapshot ${name}. The nodes are paused until it is saved.`,
    busy: 'a snapshot is being taken',
    saved: (lab: string, name: string) => `${lab} is saved as ${name}`,
    notSaved: (lab: string, name: string) => `Snapshot ${name} of ${lab} failed`,
    show: 'Show',

    nameTitle: (lab: string) => `Take a snapshot of ${lab}`,
    nameLead: 'Saves all nodes with their disks. They are paused until it is done.',
    name: 'Name',
    nameHelp: 'Lowercase letters, digits and hyphens. Leave it empty for the next free name.',

    none: 'No snapshots yet',
    noneText: (lab: string) =>
      `A snapshot saves all nodes of ${lab} at one moment, with their disks. You can restore ${lab} to it at any time.`,
    interrupted: 'Interrupted: cannot be restored',

    askRestore: (lab: string, name: string) => `Restore ${lab} to ${name}?`,
    lost: (moment: string) => `All changes since ${moment} are lost.`,
    added: (nodes: readonly string[]) =>
      `${formatList(nodes)} ${wereOrWas(nodes)} added since then and ${areOrIs(nodes)} removed.`,
    removed: (nodes: readonly string[]) =>
      `${formatList(nodes)} ${wereOrWas(nodes)} removed since then and ${areOrIs(nodes)} restored.`,
    restoreGo: (lab: string) => `Restore ${lab}`,

    askRemove: (name: string) => `Remove snapshot ${name}?`,
    labUnchanged: (lab: string) => `${lab} itself does not change.`,
    onlyCopy: (lab: string) => `${lab} was destroyed. Without a snapshot it cannot be restored.`,
    uses: (size: string) => `The snapshot uses ${size}.`,
    removeGo: (name: string) => `Remove ${name}`,
  },
} as const;
