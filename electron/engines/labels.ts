import type { LabRequest } from '../../shared/model/request.ts';

/** Labels of containers, networks, volumes and images. They are the only place where Quorate stores what a lab is. */
export const label = {
  lab: 'io.quorate.lab',
  recipe: 'io.quorate.recipe',
  node: 'io.quorate.node',
  /** Of a network e.g. `mgmt`; of a node `node`, or e.g. `balancer` if it is not a member of the cluster. */
  role: 'io.quorate.role',
  /** The LabRequest as JSON. */
  spec: 'io.quorate.spec',
  /**
   * Of a network, if the recipe is a folder: JSON with the `text` of its recipe.yaml, and the digests that make its
   * hash with it.
   */
  recipeFile: 'io.quorate.recipe-file',
  /** Of a network: who deployed the lab, e.g. `anna@laptop`. Missing on labs of earlier versions. */
  owner: 'io.quorate.owner',
  /** Addresses by network name as JSON, e.g. `{"a-mgmt":"172.28.0.11"}`. Reconnecting a node restores them. */
  addresses: 'io.quorate.addresses',
  /** Names of the volumes of a node as JSON, e.g. `["a-node-1-data"]`. */
  volumes: 'io.quorate.volumes',
  /** `yes` on a node that joined after the deploy. */
  added: 'io.quorate.added',
  /** `yes` on a node whose container was recreated with the data of the previous one. */
  again: 'io.quorate.again',
  /** Name and lab of a snapshot, on all its parts. These have no `lab` label, since they outlive the lab. */
  snapshot: 'io.quorate.snapshot',
  snapshotOf: 'io.quorate.snapshot-of',
  /** The record of a snapshot, on the one volume that represents it. */
  record: 'io.quorate.record',
  /** On a saved volume: the name of the original. */
  copyOf: 'io.quorate.copy-of',
  /** On the volume that marks a lab as being saved or restored: `take` or `restore`. */
  underWay: 'io.quorate.under-way',
  /** On a saved node, and on nodes restored from it: the original node image, e.g. `quorate/lxd:3f2a9c81`. */
  image: 'io.quorate.image',
  /** `yes` on a restored node that was not running when its snapshot was taken, and so is not started. */
  idle: 'io.quorate.idle',
  /** The image, on a container that only exists while the files of that image are exported. */
  exported: 'io.quorate.exported',
  /**
   * What a sidecar is for, e.g. `links`, and its lab. It has `node` but no `lab` label, so that no version takes it for
   * a node.
   */
  sidecar: 'io.quorate.sidecar',
  sidecarOf: 'io.quorate.sidecar-of',
  /** On a sidecar: the faults that it applies, as JSON of `LabLink[]`. */
  links: 'io.quorate.links',
  /** Version of this set of labels. */
  version: 'io.quorate.version',
} as const;

const labelVersion = '1';

/** The role of a node that is not a member of the cluster, e.g. `balancer`; null for a member. */
export function auxiliaryRole(labels: Readonly<Record<string, string>>): string | null {
  const role = labels[label.role] ?? 'node';
  return role === 'node' ? null : role;
}

/** Labels of an object of a lab. Those of Compose let other tools group the objects. */
export function labLabels(request: LabRequest, part: { node?: string; role: string }): Record<string, string> {
  return {
    [label.lab]: request.name,
    [label.recipe]: request.recipe,
    [label.role]: part.role,
    [label.spec]: JSON.stringify(request),
    [label.version]: labelVersion,
    'com.docker.compose.project': request.name,
    ...(part.node === undefined ? {} : { [label.node]: part.node, 'com.docker.compose.service': part.node }),
  };
}

/** The addresses of a node by network name. Empty if its label is missing or unreadable. */
export function addressesIn(labels: Readonly<Record<string, string>>): Readonly<Record<string, string>> {
  try {
    const value: unknown = JSON.parse(labels[label.addresses] ?? '{}');
    return typeof value === 'object' && value !== null ? (value as Record<string, string>) : {};
  } catch {
    return {};
  }
}
