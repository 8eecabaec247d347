import type { SnapshotId } from './found-resources.ts';

/**
 * Names of the volumes and images that make up a snapshot in the engine. Lab names contain no dots, so these never
 * collide with the objects of a lab.
 */

/** Returns the name of the volume that represents a snapshot and stores its record. */
export const getRecordVolumeName = ({ lab, name }: SnapshotId) => `${lab}.snapshot.${name}`;

/** Returns the name of the volume that holds a snapshot's record while that is being replaced. */
export const getInterimRecordVolumeName = ({ lab, name }: SnapshotId) => `${lab}.record.${name}`;

/** Returns the name of a snapshot's copy of a node's volume. */
export const getSavedVolumeName = (volume: string, { name }: SnapshotId) => `${volume}.snapshot.${name}`;

/** Returns the tag of the image that holds a node's disk, e.g. `quorate-snapshot/lxd-1/node-1:before-upgrade`. */
export const getSavedImageTag = ({ lab, name }: SnapshotId, node: string) => `quorate-snapshot/${lab}/${node}:${name}`;

/** Returns the name of the volume that marks a lab as being saved or restored. */
export const getSnapshotMarkerName = (lab: string) => `${lab}.snapshot-under-way`;
