import { findBridgedSides, type LinkOverview } from '../../../../shared/links/overview.ts';
import { cutsAllPorts } from '../../../../shared/links/reach.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { listBusNetworks } from '../wires.ts';

/**
 * How the canvas depicts a partition: as separate sides, or as a ring. `bridgeNodes` lists the nodes that reach all
 * sides: auxiliary nodes, and members that bridge the partition.
 */
export type PartitionPicture =
  | { readonly kind: 'sides'; readonly groups: readonly (readonly string[])[]; readonly bridgeNodes: readonly string[] }
  | { readonly kind: 'ring'; readonly members: readonly string[]; readonly bridgeNodes: readonly string[] };

/**
 * Returns how to depict the lab's partition. Null means that the nodes keep their usual positions, because there is no
 * partition in the management network, which the databases use.
 */
export function findPartitionPicture(view: LabView, faults: LinkOverview): PartitionPicture | null {
  const listOtherNodes = (placedNodes: readonly string[]) =>
    view.nodes.map(({ name }) => name).filter((name) => !placedNodes.includes(name));
  if (faults.ring !== undefined)
    return { kind: 'ring', members: faults.ring, bridgeNodes: listOtherNodes(faults.ring) };
  const sides = faults.sides ?? findBridgedSides(view, faults);
  if (sides === null) return null;
  const [managementNetwork] = listBusNetworks(view.networks);
  const affectsAllNetworks = sides.limitedToNetworks.length === 0;
  const affectsManagement = affectsAllNetworks || sides.limitedToNetworks.includes(managementNetwork?.title ?? '');
  if (!affectsManagement) return null;
  return { kind: 'sides', groups: sides.groups, bridgeNodes: listOtherNodes(sides.groups.flat()) };
}

/** Removes a node that is drawn elsewhere from a picture. Returns null if it was the only node of a side. */
export function omitFromPicture(picture: PartitionPicture | null, node: string | null): PartitionPicture | null {
  if (picture === null || node === null) return picture;
  const omit = (nodes: readonly string[]) => nodes.filter((one) => one !== node);
  const bridgeNodes = omit(picture.bridgeNodes);
  if (picture.kind === 'ring') return { ...picture, members: omit(picture.members), bridgeNodes };
  const groups = picture.groups.map(omit);
  return groups.some((nodes) => nodes.length === 0) ? null : { ...picture, groups, bridgeNodes };
}

/**
 * Removes the full cuts from `otherFaults`. The picture of a ring, or of a bridged partition with few cuts, shows the
 * working links instead.
 */
export const omitFullCuts = (faults: LinkOverview): LinkOverview => ({
  ...faults,
  otherFaults: faults.otherFaults.filter((link) => !cutsAllPorts(link)),
});
