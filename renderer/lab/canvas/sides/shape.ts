import { findBridgedSides, type LinkOverview } from '../../../../shared/links/overview.ts';
import { isWholeCut } from '../../../../shared/links/reach.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { listBusNetworks } from '../wires.ts';

/**
 * How the canvas depicts a partition: as separate sides, or as a ring. `between` lists the nodes that reach all sides,
 * which are bridges and auxiliary nodes.
 */
export type PartitionPicture =
  | { readonly is: 'sides'; readonly groups: readonly (readonly string[])[]; readonly between: readonly string[] }
  | { readonly is: 'ring'; readonly members: readonly string[]; readonly between: readonly string[] };

/**
 * Returns how to depict the lab's partition. Null means that the nodes keep their usual positions, because there is no
 * partition, or none in the network that the databases use.
 */
export function findPartitionPicture(view: LabView, faults: LinkOverview): PartitionPicture | null {
  const listOtherNodes = (placed: readonly string[]) =>
    view.nodes.map(({ name }) => name).filter((name) => !placed.includes(name));
  if (faults.ring !== undefined) return { is: 'ring', members: faults.ring, between: listOtherNodes(faults.ring) };
  const sides = faults.sides ?? findBridgedSides(view, faults);
  if (sides === null) return null;
  if (sides.only.length > 0 && !sides.only.includes(listBusNetworks(view.networks)[0]?.title ?? '')) return null;
  return { is: 'sides', groups: sides.groups, between: listOtherNodes(sides.groups.flat()) };
}

/** Removes the full cuts from the faults. The picture of a ring or a small bridge shows the working links instead. */
export const omitFullCuts = (faults: LinkOverview): LinkOverview => ({
  ...faults,
  others: faults.others.filter((link) => !isWholeCut(link)),
});
