import { LabError } from '../../../shared/errors.ts';
import type { LabRequest } from '../../../shared/model/request.ts';
import { nodeSpec, type NodeKind } from '../../core/recipes/lab-objects.ts';
import type { LabContext } from '../../core/recipes/lab.ts';
import { labelKeys } from '../../engines/labels.ts';
import type { NodeSpec } from '../../engines/specs.ts';
import { incusDialect } from '../lxd/dialect.ts';
import { buildLxdNodeKind } from '../lxd/nodes.ts';
import { buildOvnNodeKind, ovnNetworks } from '../ovn/info.ts';
import { incusPart, ovnPart } from './parts.ts';
import { uplink } from './uplink.ts';

/** The uplink is a VLAN of this network. */
const underlay = ovnNetworks.filter(({ role }) => role === 'underlay');

/** The folder of the image of the uplink's host. */
export const uplinkHostImage = 'uplink-host';

/** Declares a member's container, with what the two products need. */
export function buildCloudNodeKind(request: LabRequest, image: string): NodeKind {
  const incus = buildLxdNodeKind(incusPart.narrowRequest(request), image);
  const ovn = buildOvnNodeKind(ovnPart.narrowRequest(request), image);
  return {
    ...ovn,
    needs: [...new Set([...incus.needs, ...ovn.needs])],
    maxProcesses: incus.maxProcesses + ovn.maxProcesses,
    dataFolder: incusDialect.dataFolder,
    getEnvironment: (addresses) => ({ ...incus.getEnvironment?.(addresses), ...ovn.getEnvironment?.(addresses) }),
  };
}

/**
 * Declares the container of the uplink's host. It is only in the underlay, and has no rights over the machine.
 * @throws LabError 'internal' if its image has no tag
 */
export function buildUplinkHostSpec({ request, subnets, otherImages }: LabContext): NodeSpec {
  const image = otherImages?.get(uplinkHostImage);
  if (image === undefined) throw new LabError('internal', "The image of the uplink's host has no tag.");
  const address = `${subnets['underlay']}.9`;
  const kind: NodeKind = {
    ...buildOvnNodeKind({ settings: {} }, image),
    networks: underlay,
    labels: { [labelKeys.role]: uplink.hostRole },
    getEnvironment: () => ({ QUORATE_UNDERLAY: `${address}/24`, QUORATE_UPLINK: uplink.gateway }),
  };
  const addresses = { node: uplink.host.node, number: 0, addressByRole: { underlay: address } };
  return { ...nodeSpec(request, addresses, kind), memoryMiB: 192 };
}
