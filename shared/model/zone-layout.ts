import type { LabRequest, RequestInput } from './request.ts';
import { listZones } from './zones.ts';

/** The name that stands for no zone, wherever a zone can be given to a node. */
export const noZone = 'default';

/** Returns the field `zone` of a node's view, which is missing for a node in no zone. */
export const toZoneField = (zone = noZone): { readonly zone?: string } => (zone === noZone ? {} : { zone });

/** Returns the zone that a deploy gives to a node. Undefined if the deploy has no zones, or no such node. */
export const findDeployedZone = ({ zones }: Pick<LabRequest, 'zones'>, node: string): string | undefined =>
  zones?.find((_zone, index) => node === `node-${index + 1}`);

/**
 * Chooses the zone of a new node for which the user has named none. A node that takes the name of a deployed one gets
 * its zone, and any other goes to the first of the smallest zones. A lab that was deployed without zones gives none.
 */
export function chooseDefaultZone(
  request: Pick<LabRequest, 'zones'>,
  existingNodes: Parameters<typeof listZones>[0],
  node: string,
): string {
  if (request.zones === undefined) return noZone;
  const [smallest] = listZones(existingNodes).toSorted((a, b) => a.nodes.length - b.nodes.length);
  return findDeployedZone(request, node) ?? smallest?.name ?? noZone;
}

/**
 * Converts the zone of each node to the value of `zones` in a lab file: the size of each zone if its nodes are
 * consecutive, and otherwise the list itself.
 */
export function toZonesInput(zones: readonly string[]): Readonly<Record<string, number>> | readonly string[] {
  const names = zones.filter((zone, index) => zone !== zones[index - 1]);
  if (new Set(names).size < names.length) return zones;
  return Object.fromEntries(names.map((name) => [name, zones.filter((zone) => zone === name).length]));
}

/** Formats the zone of each node as the value of `--zones`, e.g. `east=2,west=1` or `east,west,east`. */
export const formatZones = (zones: readonly string[]): string => formatZonesInput(toZonesInput(zones));

/** Formats `zones` of a lab file as the value of `--zones`, even if it is invalid. */
export function formatZonesInput(input: NonNullable<RequestInput['zones']>): string {
  if (typeof input === 'string') return input;
  return (Array.isArray(input) ? input : Object.entries(input).map((entry) => entry.join('='))).join(',');
}
