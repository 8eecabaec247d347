import type { SnapshotId } from '../engines/engine.ts';
import { savedInstance } from '../engines/incus/saved-instance.ts';
import { savedImage, savedVolume } from '../engines/snapshot-names.ts';
import { engineLine } from '../lib/shell-words.ts';

/** Creates or removes the record of a snapshot: a volume, or a profile on an Incus cluster. */
export const recordLine = (cli: string, change: 'create' | 'remove', name: string): string =>
  cli === 'incus'
    ? engineLine(cli, ['profile', change === 'create' ? 'create' : 'delete', name])
    : engineLine(cli, ['volume', change === 'create' ? 'create' : 'rm', name]);

/** Saves the disk of a node. @param name full name of the node */
export const saveDiskLine = (cli: string, { name, node }: SavedName, snapshot: SnapshotId): string =>
  cli === 'incus'
    ? engineLine(cli, ['copy', '--instance-only', name, savedInstance(savedVolume(name, snapshot))])
    : engineLine(cli, ['commit', '--pause=false', name, savedImage(snapshot, node)]);

interface SavedName {
  readonly name: string;
  readonly node: string;
}
