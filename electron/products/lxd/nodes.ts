import type { LabRequest } from '../../../shared/model/request.ts';
import type { Need } from '../../engines/specs.ts';
import type { NodeKind, NodeAddresses } from '../../core/recipes/lab-objects.ts';
import type { NetworkRole } from '../../core/recipes/recipe.ts';

/** No route to the outside, because the daemon would download lists of instance types and images. */
const management = { role: 'mgmt', title: 'Management', internal: true } as const;
const api = { role: 'api', title: 'API', internal: true } as const;

export type LxdNode = NodeAddresses;

export function lxdNetworks({ settings }: Pick<LabRequest, 'settings'>): readonly NetworkRole[] {
  return settings['separate'] === true ? [management, api] : [management];
}

/** Address for cluster traffic. */
export const clusterAddress = ({ address }: LxdNode) => address['mgmt'] ?? '';

/** Address for clients; null if there is no separate one. */
export const apiAddress = ({ address }: LxdNode) => address['api'] ?? null;

/** Needed for the cluster, bridges and pools. Each was tested, see `resources/images/lxd/README.md`. */
const needs: readonly Need[] = ['net-admin', 'net-raw', 'net-settings', 'all-files', 'other-users', 'low-ports'];

/** A node with the daemon. It gets more privileges if it should run instances. */
export function lxdNode(request: LabRequest, image: string): NodeKind {
  return {
    image,
    networks: lxdNetworks(request),
    needs: request.settings['instances'] === true ? [...needs, 'containers'] : needs,
    pids: 1024,
    // `/var/lib/lxd` or `/var/lib/incus`. It is kept when an upgrade replaces the container.
    data: `/var/lib/${request.recipe}`,
    environment: (place) => ({
      QUORATE_MGMT: clusterAddress(place),
      ...(apiAddress(place) === null ? {} : { QUORATE_API: apiAddress(place) ?? '' }),
    }),
  };
}
