import type { MemberView } from '../../../../shared/model/member-view.ts';
import type { Observed } from '../../../../shared/model/observed.ts';
import type { ObservedLab } from '../../../core/observers/observed-lab.ts';
import type { OvsdbClients } from '../client/causes.ts';
import type { ChassisDaemons } from './chassis/watch.ts';
import type { TablesWatch } from './network/tables-watch.ts';
import type { NorthdSetup } from './northd/warnings.ts';
import type { ObservedOvnDatabase } from './ovsdb/database-server.ts';
import type { TableRequests } from './ovsdb/monitors.ts';

/**
 * Tells the observer of an OVN lab where to find the sockets, files and logs that it reads, and how the recipe sets OVN
 * up. The paths are the same in every node.
 */
export interface OvnSources {
  readonly databases: readonly ObservedOvnDatabase[];
  /** The daemons of a chassis, or null if the nodes are not chassis. */
  readonly chassis: ChassisDaemons | null;
  /** It is read at each use, because a failover manager can take northd over while the lab runs. */
  readonly northd: NorthdSetup;
  /**
   * Set if the databases are replicated by `--sync-from` instead of Raft. `failoverManager` is the failover manager's
   * name, and is missing if the user promotes by hand.
   */
  readonly activeBackup?: { readonly failoverManager?: string };
  /**
   * Set if clients connect to the servers' own addresses. The observer then probes these addresses from another node.
   */
  readonly clients?: OvsdbClients;
  /**
   * Set if clients use one address for all servers, such as a virtual IP address. Returns that address as it was
   * deployed, which applies while no client and no server has one.
   */
  readonly getDeployedSharedAddress?: (id: 'nb' | 'sb') => string | null;
  /** Whether a node is set up as a chassis without database servers. */
  readonly isChassisOnly?: (node: string) => boolean;
  /** Whether the recipe connects a workload on each member. A member without one then counts as not fully deployed. */
  readonly hasWorkloads?: boolean;
  /** Creates the observer of the member list, if OVN is wrapped in a product that has one, such as MicroOVN. */
  readonly createMembershipObserver?: (lab: ObservedLab, ovn: OvnServers) => ProductMembership;
}

/** What the observer of OVN offers to a {@link ProductMembership}. */
export interface OvnServers {
  /** Monitors tables of a database. The observer chooses the node to read them from. */
  watchTables(id: ObservedOvnDatabase['id'], tables: TableRequests): TablesWatch;
  /** Whether a database server or Open vSwitch responds on this node. */
  isResponding(node: string): boolean;
}

/** A member, and the services that the product lists for it. */
export interface ProductMember {
  readonly member: MemberView;
  readonly services: readonly string[];
}

/** The member list of a product that wraps OVN, such as MicroOVN. */
export interface ProductMembership {
  readonly members: readonly ProductMember[];
  /** If the node reports that it is in no cluster, returns the observation of that. Otherwise null. */
  getUnjoinedObservation(node: string): Observed | null;
}
