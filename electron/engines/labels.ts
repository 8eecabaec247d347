import type { LabRequest } from '../../shared/model/request.ts';
import { noZone } from '../../shared/model/zone-layout.ts';

/**
 * The keys of the labels that Quorate sets on containers, networks, volumes and images. These labels are the only
 * persistent record of a lab.
 */
export const labelKeys = {
  lab: 'io.quorate.lab',
  /** On a network: what tells the lab from others that had or will have its name; see `lab-id.ts`. */
  labId: 'io.quorate.lab-id',
  /** On the marker of a network that Docker refuses to remove: that network's id; see `docker/networks.ts`. */
  leftover: 'io.quorate.leftover',
  recipe: 'io.quorate.recipe',
  node: 'io.quorate.node',
  /**
   * On a network: its role, e.g. `mgmt`. On a node: `node` for a cluster member, or an auxiliary role such as
   * `balancer`.
   */
  role: 'io.quorate.role',
  /** The LabRequest as JSON. */
  request: 'io.quorate.spec',
  /**
   * On a network, if the recipe comes from a recipe folder: JSON with the text of recipe.yaml and the digests of the
   * folder's other files. The recipe's hash can be computed from these.
   */
  recipeFile: 'io.quorate.recipe-file',
  /** On a network: who deployed the lab, e.g. `anna@laptop`. Absent on labs deployed by earlier versions. */
  owner: 'io.quorate.owner',
  /** On a network, if a Mac deployed the lab: identifies the owner even after the host name has changed. */
  ownerId: 'io.quorate.owner-id',
  /** Addresses by network name as JSON, e.g. `{"a-mgmt":"172.28.0.11"}`. Reconnecting a node restores them. */
  addresses: 'io.quorate.addresses',
  /** Names of the volumes of a node as JSON, e.g. `["a-node-1-data"]`. */
  volumes: 'io.quorate.volumes',
  /** Name of the volume that a node shares with other nodes of its lab, e.g. `a-shared`. */
  sharedVolume: 'io.quorate.shared-volume',
  /** The zone of a node when its container was created. Absent if it had none. */
  zone: 'io.quorate.zone',
  /** `yes` on a node that joined after the deploy. */
  isAddedLater: 'io.quorate.added',
  /** Set on a node that the user joins to an existing cluster, step by step. */
  isJoinedByHand: 'io.quorate.by-hand',
  /** `yes` on a node whose container was recreated with the data of the previous one. */
  recreated: 'io.quorate.again',
  /** `server` on a node whose image is built on `resources/images/server/`. Absent on nodes with older images. */
  base: 'io.quorate.base',
  /**
   * On every part of a snapshot: the snapshot's name, and its lab. These parts have no `lab` label, since they outlive
   * the lab.
   */
  snapshot: 'io.quorate.snapshot',
  snapshotLab: 'io.quorate.snapshot-of',
  /** On the one volume that represents a snapshot: the snapshot's metadata. */
  snapshotRecord: 'io.quorate.record',
  /** On a saved volume: the name of the original. */
  originalVolume: 'io.quorate.copy-of',
  /** On the volume that marks a lab as being saved or restored: `take` or `restore`. */
  snapshotOperation: 'io.quorate.under-way',
  /** On a saved node, and on nodes restored from it: the original node image, e.g. `quorate/lxd:3f2a9c81`. */
  originalImage: 'io.quorate.image',
  /** `yes` on the temporary container into which a node is copied for a snapshot. Empty on the saved disk. */
  isStaging: 'io.quorate.staging',
  /** `yes` on a restored node that was not running when its snapshot was taken, and so is not started. */
  staysStopped: 'io.quorate.idle',
  /** On the temporary container through which an image's files are exported: the tag of that image. */
  exportedImage: 'io.quorate.exported',
  /**
   * On a sidecar: its purpose, e.g. `links`, and its lab. A sidecar has the `node` label but no `lab` label, so that no
   * version of Quorate mistakes it for a node.
   */
  sidecar: 'io.quorate.sidecar',
  sidecarLab: 'io.quorate.sidecar-of',
  /** On a sidecar: the faults that it applies, as JSON of `LabLink[]`. */
  linkFaults: 'io.quorate.links',
  /** On a client node: the image of the user's application. */
  applicationImage: 'io.quorate.application',
  /** On a client node with a proxy: the proxy's title. */
  proxy: 'io.quorate.proxy',
  /** On a client node: the name of the run that it belongs to, by which a later run finds out that it was abandoned. */
  run: 'io.quorate.run',
  /** Version of this set of labels. */
  version: 'io.quorate.version',
} as const;

/** The value of the label `sidecar` on a client node, which runs the user's application. */
export const clientPurpose = 'client';

const labelVersion = '1';

/** Returns the role of an auxiliary node (one that is not a cluster member), e.g. `balancer`, or null for a member. */
export function getAuxiliaryRole(labels: Readonly<Record<string, string>>): string | null {
  const role = labels[labelKeys.role] ?? 'node';
  return role === 'node' ? null : role;
}

/** Returns the zone in a node's labels, or `noZone`. */
export const getLabelledZone = (labels: Readonly<Record<string, string>>): string => labels[labelKeys.zone] ?? noZone;

/** Builds the label for a node's zone. A node in no zone gets none. */
export const buildZoneLabel = (zone = noZone): Record<string, string> =>
  zone === noZone ? {} : { [labelKeys.zone]: zone };

/** Whether the node with these labels has the common base of the node images, with its `systemctl` and its tools. */
export const hasServerBase = (labels: Readonly<Record<string, string>>): boolean =>
  labels[labelKeys.base] !== undefined;

/**
 * Builds the labels for a node or network of a lab. The Docker Compose labels let other tools group the lab's objects.
 */
export function buildLabLabels(request: LabRequest, part: { node?: string; role: string }): Record<string, string> {
  return {
    [labelKeys.lab]: request.name,
    [labelKeys.recipe]: request.recipe,
    [labelKeys.role]: part.role,
    [labelKeys.request]: JSON.stringify(request),
    [labelKeys.version]: labelVersion,
    'com.docker.compose.project': request.name,
    ...(part.node === undefined
      ? {}
      : { [labelKeys.node]: part.node, [labelKeys.base]: 'server', 'com.docker.compose.service': part.node }),
  };
}

/** Builds the labels that every part of a snapshot has. */
export const buildSnapshotLabels = ({ lab, name }: { readonly lab: string; readonly name: string }) => ({
  [labelKeys.snapshotLab]: lab,
  [labelKeys.snapshot]: name,
});

/**
 * Parses a node's addresses, keyed by network name, from its labels. Returns an empty object if the label is missing or
 * malformed.
 */
export function parseAddressLabel(labels: Readonly<Record<string, string>>): Readonly<Record<string, string>> {
  try {
    const value: unknown = JSON.parse(labels[labelKeys.addresses] ?? '{}');
    return typeof value === 'object' && value !== null ? (value as Record<string, string>) : {};
  } catch {
    return {};
  }
}
