import type { NodeGroup } from '../../../shared/model/zones.ts';
import { formatList, plural } from '../../../shared/text/sentences.ts';

const describeNodes = ({ nodes }: NodeGroup) => (nodes.length > 3 ? `${nodes.length} nodes` : formatList(nodes));

/** The texts of the dialogs that put nodes into zones. */
export const zoneWords = {
  zones: {
    title: 'Zones',
    help: 'Optional: racks or sites with their sizes, e.g. `east=2,west=1`.',
    placement: (zones: readonly NodeGroup[]) =>
      zones
        .map((zone) => `${describeNodes(zone)} ${plural(zone.nodes.length, 'is', 'are')} in ${zone.name}.`)
        .join(' '),
    addTitle: (lab: string) => `Add a node to ${lab}`,
    addButton: 'Add node',
    zone: 'Zone',
    existingZone: (zone: NodeGroup) => `${zone.name}, with ${describeNodes(zone)}`,
    newZone: 'A new zone',
    noZone: 'No zone',
    newZoneName: 'Name',
    newZoneHelp: 'For example `north` or `rack-3`.',
  },
} as const;
