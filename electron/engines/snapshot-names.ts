import type { SnapshotId } from './found.ts';

/**
 * Names of the parts of a snapshot in the engine. Lab names have no dots, so these never collide with objects of a lab.
 */

/** The volume that represents the snapshot and has its record. */
export const recordVolume = ({ lab, name }: SnapshotId) => `${lab}.snapshot.${name}`;

/** The copy of a node's volume. */
export const savedVolume = (volume: string, { name }: SnapshotId) => `${volume}.snapshot.${name}`;

/** The image with the disk of a node, e.g. `quorate-snapshot/lxd-1/node-1:before-upgrade`. */
export const savedImage = ({ lab, name }: SnapshotId, node: string) => `quorate-snapshot/${lab}/${node}:${name}`;

/** The volume that marks a lab as being saved or restored. */
export const snapshotNote = (lab: string) => `${lab}.snapshot-under-way`;
