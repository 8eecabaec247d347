import type { LabRequest } from '../../../shared/model/request.ts';
import type { NodeCapability } from '../../engines/specs.ts';
import { managementNetwork, type NodeKind, type NodeAddresses } from '../../core/recipes/lab-objects.ts';
import type { NetworkRole } from '../../core/recipes/recipe.ts';

const apiNetwork = { role: 'api', title: 'API' } as const;

/** The name and addresses of a node in an LXD or Incus lab. */
export type LxdNode = NodeAddresses;

/**
 * Returns the networks of the lab: the management network, which carries the cluster's traffic, and one for the API if
 * the setting `separate` is on.
 */
export function listLxdNetworks({ settings }: Pick<LabRequest, 'settings'>): readonly NetworkRole[] {
  return settings['separate'] === true ? [managementNetwork, apiNetwork] : [managementNetwork];
}

/** Returns the node's address for cluster traffic. */
export const getClusterAddress = ({ addressByRole }: LxdNode) => addressByRole['mgmt'] ?? '';

/** Returns the node's address for clients, or null if the lab has no separate API network. */
export const getApiAddress = ({ addressByRole }: LxdNode) => addressByRole['api'] ?? null;

/**
 * The capabilities that LXD needs for its cluster, bridges and storage pools. `resources/images/lxd/README.md`
 * says what fails without each.
 */
const baseCapabilities: readonly NodeCapability[] = ['root', 'net-admin', 'net-raw', 'net-settings', 'low-ports'];

/** Describes the container of an LXD or Incus node. It gets more privileges if it is to run instances. */
export function buildLxdNodeKind(request: LabRequest, image: string): NodeKind {
  return {
    image,
    networks: listLxdNetworks(request),
    needs: request.settings['instances'] === true ? [...baseCapabilities, 'containers'] : baseCapabilities,
    maxProcesses: 1024,
    // `/var/lib/lxd` or `/var/lib/incus`. It is kept when an upgrade replaces the container.
    dataFolder: `/var/lib/${request.recipe}`,
    getEnvironment: (addresses) => {
      const separateApiAddress = getApiAddress(addresses);
      return {
        QUORATE_MGMT: getClusterAddress(addresses),
        ...(separateApiAddress === null ? {} : { QUORATE_API: separateApiAddress }),
        // For the greeting and the advice of the client, in `resources/images/lxd/common/`.
        ...(request.settings['instances'] === true ? { QUORATE_INSTANCES: 'yes' } : {}),
      };
    },
  };
}
