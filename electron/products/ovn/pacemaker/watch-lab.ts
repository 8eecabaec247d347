import type { ObservedLab, OpenWatch } from '../../../core/observers/observed-lab.ts';
import { findNodeAddress } from '../../../engines/nodes/addresses.ts';
import { ovnSources, toOvnSubnets } from '../info.ts';
import type { NorthdSetup } from '../observe/northd/warnings.ts';
import { watchOvn } from '../observe/observe-ovn.ts';
import { getActiveBackupPorts } from '../traits.ts';
import { managesNorthd } from './agent-parameters.ts';
import { balancerNode, haproxyBackends, hasBalancer } from './balancer.ts';
import { formatMasterRemotes, getVirtualIp, ovndbResource } from './commands.ts';
import { watchBalancer } from './haproxy/observe-balancer.ts';
import { watchPacemakerClients, type ShareRoutes } from './observe/clients.ts';
import { watchPacemaker } from './observe/observe-pacemaker.ts';
import { getPacemakerSettings } from './settings.ts';

/**
 * Observes a Pacemaker lab. The observers wrap each other, from the outside in: clients, the balancer if there is one,
 * Pacemaker, and OVN.
 */
export const watchPacemakerLab: OpenWatch = (lab) =>
  watchPacemakerClients(lab, hasBalancer(lab.request) ? watchBalancerAndCluster : watchCluster);

/** Returns the address that the deploy has given to the clients of a database, e.g. `tcp:172.28.31.100:6641`. */
function formatDeployedSharedAddress({ nodes, request }: ObservedLab, id: 'nb' | 'sb'): string | null {
  const mgmt = findNodeAddress(nodes.all[0], 'mgmt')?.replace(/\.\d+$/, '');
  const settings = getPacemakerSettings(request);
  return mgmt === undefined ? null : formatMasterRemotes(getVirtualIp(toOvnSubnets({ mgmt }), settings), settings)[id];
}

/**
 * Observes Pacemaker, together with the OVN databases and the northd that it manages. `ovnSources` says where OVN's
 * daemons usually are. This recipe differs in two ways: the databases' ports are settings, and northd may be started by
 * Pacemaker.
 */
const watchCluster =
  (shareRoutes: ShareRoutes): OpenWatch =>
  (lab) =>
    watchPacemaker(lab, {
      resource: ovndbResource,
      openDatabaseWatch: (innerLab, getParameters) => {
        const deployed = getPacemakerSettings(lab.request);
        const ovn = watchOvn(innerLab, {
          ...ovnSources,
          databases: ovnSources.databases.map((database) => ({
            ...database,
            ports: getActiveBackupPorts(deployed[database.id === 'sb' ? 'sbPort' : 'nbPort']),
          })),
          get northd(): NorthdSetup {
            const parameters = getParameters();
            const isManaged = parameters === undefined ? deployed.manageNorthd : managesNorthd(parameters);
            return { ...ovnSources.northd, startedBy: isManaged ? 'manager' : 'runit' };
          },
          activeBackup: { failoverManager: 'Pacemaker' },
          getDeployedSharedAddress: (id) => formatDeployedSharedAddress(innerLab, id),
        });
        shareRoutes(ovn.routes);
        return ovn;
      },
    });

/** Observes the load balancer and the cluster behind it. */
const watchBalancerAndCluster =
  (shareRoutes: ShareRoutes): OpenWatch =>
  (lab) =>
    watchBalancer(lab, {
      node: balancerNode,
      backends: haproxyBackends,
      resource: ovndbResource,
      openClusterWatch: watchCluster(shareRoutes),
    });
