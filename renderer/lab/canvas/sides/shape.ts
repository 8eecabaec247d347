import { bridgeOf, type LinkOverview } from '../../../../shared/links/overview.ts';
import { isWholeCut } from '../../../../shared/links/reach.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { busNetworks } from '../wires.ts';

/** How a partition is drawn. `between`: the nodes that reach all sides, which are bridges and auxiliary nodes. */
export type Shape =
  | { readonly is: 'sides'; readonly groups: readonly (readonly string[])[]; readonly between: readonly string[] }
  | { readonly is: 'ring'; readonly members: readonly string[]; readonly between: readonly string[] };

/**
 * Null if the nodes stay in their places: there is no partition, or none in the network in which the databases talk.
 */
export function shapeOf(view: LabView, faults: LinkOverview): Shape | null {
  const without = (placed: readonly string[]) =>
    view.nodes.map(({ name }) => name).filter((name) => !placed.includes(name));
  if (faults.ring !== undefined) return { is: 'ring', members: faults.ring, between: without(faults.ring) };
  const sides = faults.sides ?? bridgeOf(view, faults);
  if (sides === null) return null;
  if (sides.only.length > 0 && !sides.only.includes(busNetworks(view.networks)[0]?.title ?? '')) return null;
  return { is: 'sides', groups: sides.groups, between: without(sides.groups.flat()) };
}

/** The faults without the cuts of a ring or a small bridge, whose picture shows the links that work instead. */
export const withoutCuts = (faults: LinkOverview): LinkOverview => ({
  ...faults,
  others: faults.others.filter((link) => !isWholeCut(link)),
});
