import { LabError } from '../../../shared/errors.ts';
import { defaultClientName } from '../../../shared/model/client-node.ts';
import { findRole } from '../../../shared/model/role-words.ts';
import { listZones } from '../../../shared/model/zones.ts';
import { sanitiseInput } from '../../../shared/text/printable.ts';
import { formatList } from '../../../shared/text/sentences.ts';
import type { ClientSpec } from '../../engines/clients.ts';
import type { FoundNode, FoundResources } from '../../engines/found-resources.ts';
import { getLabelledZone, labelKeys } from '../../engines/labels.ts';
import { getLabelledAddresses } from '../../engines/nodes/addresses.ts';
import { findSimilarFreeName } from '../../lib/names.ts';
import type { ApplicationLab } from './client-access.ts';

/** The last bytes of the addresses of client nodes. Members and virtual addresses have lower ones. */
const addressRange = { first: 201, last: 240 };

/**
 * Returns the name that the user has asked for, or else the default name or a free one like it.
 * @throws LabError 'input/taken' if the requested name already stands for something in the lab
 */
export function chooseClientName(
  { request, recipe, resources }: ApplicationLab,
  clients: readonly FoundNode[],
  requestedName: string | undefined,
): string {
  const takenNames = [...resources.nodes, ...clients].flatMap(({ node, labels }) => [node, getLabelledZone(labels)]);
  const name = requestedName ?? defaultClientName;
  if (!takenNames.includes(name) && findRole(name, recipe.info.databases) === undefined) return name;
  const freeName = findSimilarFreeName(name, takenNames);
  if (requestedName === undefined) return freeName;
  throw new LabError('input/taken', `In ${request.name}, "${name}" already names a node, a role or a zone.`, {
    field: 'name',
    fix: `Use \`${freeName}\`.`,
  });
}

/**
 * Chooses a client node's address in each network of the lab, except the one that only carries tunnels.
 * @throws LabError 'lab/busy' if the lab has too many clients
 */
export function chooseClientAddresses(
  { nodes, networks }: FoundResources,
  clients: readonly FoundNode[],
): ClientSpec['networks'] {
  const takenAddresses = [...nodes, ...clients].flatMap((node) => [...getLabelledAddresses(node).values()]);
  const clientNetworks = networks.filter(({ labels }) => labels[labelKeys.role] !== 'underlay');
  for (let lastByte = addressRange.first; lastByte <= addressRange.last; lastByte++) {
    const addresses = clientNetworks.map(({ name, subnet }) => ({
      name,
      address: subnet.replace(/\d+\/\d+$/, String(lastByte)),
    }));
    if (!addresses.some(({ address }) => takenAddresses.includes(address))) return addresses;
  }
  throw new LabError('lab/busy', `A lab can have ${addressRange.last - addressRange.first + 1} clients at a time.`);
}

/** Lists the nodes of the zone that a client node joins. @throws LabError 'input/unknown' */
export function listZoneMembers(lab: string, nodes: Parameters<typeof listZones>[0], zone: string): readonly string[] {
  const zones = listZones(nodes);
  const members = zones.find(({ name }) => name === zone)?.nodes;
  if (members !== undefined) return members;
  throw new LabError('input/unknown', `${lab} has no zone "${sanitiseInput(zone)}".`, {
    field: 'zone',
    fix:
      zones.length === 0
        ? 'A lab gets zones from `--zones`, or from the key `zones` of its lab file.'
        : `It has ${formatList(zones.map(({ name }) => name))}.`,
  });
}
