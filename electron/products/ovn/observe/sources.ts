import type { MemberView } from '../../../../shared/model/member-view.ts';
import type { Observed } from '../../../../shared/model/observed.ts';
import type { ObservedLab } from '../../../core/observers/observed-lab.ts';
import type { OvsdbClients } from '../client/causes.ts';
import type { ChassisDaemons } from './chassis/watch.ts';
import type { TablesWatch } from './network/tables-watch.ts';
import type { NorthdSetup } from './northd/warnings.ts';
import type { OvnDatabase } from './ovsdb/database-server.ts';
import type { TableRequests } from './ovsdb/monitors.ts';

/** Where OVN's sources are in a node; the same in every node of a lab. */
export interface OvnSources {
  readonly databases: readonly OvnDatabase[];
  /** Null if the nodes are no chassis. */
  readonly chassis: ChassisDaemons | null;
  readonly northd: NorthdSetup;
  /**
   * Set if the databases are replicated by `--sync-from` instead of Raft. `promotedBy`: what makes one active, if the
   * user does not.
   */
  readonly sync?: { readonly promotedBy?: string };
  /** Set if clients connect to the servers' own addresses. They are then tried from another node. */
  readonly clients?: OvsdbClients;
  /** Whether a node is set up as a chassis without database servers. */
  readonly isClient?: (node: string) => boolean;
  /** Whether the recipe connects a workload port on each member, so that a member without one is unfinished. */
  readonly hasWorkloads?: boolean;
  /** Set if a product around OVN has a list of members. */
  readonly membership?: (lab: ObservedLab, ovn: OvnServers) => Membership;
}

/** What the observer of OVN offers to a {@link Membership}. */
export interface OvnServers {
  /** Follows tables of a database on the best node. */
  contents(id: OvnDatabase['id'], tables: TableRequests): TablesWatch;
  /** Whether a database or the switch of a node responds. */
  respond(node: string): boolean;
}

/** A member, and the services that the product lists for it. */
export interface Member {
  readonly member: MemberView;
  readonly services: readonly string[];
}

/** The members that a product around OVN lists. */
export interface Membership {
  readonly all: readonly Member[];
  /** The answer of a node that reports that it is in no cluster; null for all others. */
  unjoined(node: string): Observed | null;
}
