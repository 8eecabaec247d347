import type { NeededFollowers, RequiredService, RestrictedClient, FailoverPrediction } from './dependencies.ts';
import type { Fencing } from './fencing.ts';
import type { Replication } from './replication.ts';
import type { Impairment, Replica } from './replica.ts';

/**
 * What is known of a database before it runs. The membership of a cluster, such as that of Corosync, is also modelled
 * as a database if its members vote.
 */
export interface DatabaseInfo extends Replication {
  /** E.g. `cluster`, `nb`, `sb`. Databases have the same order everywhere. */
  readonly id: string;
  /** E.g. `OVN Northbound`. */
  readonly title: string;
  /** Short name on cards, e.g. `OVN NB`. */
  readonly short: string;
  /** The ports of its servers. If they are missing, a link fault on a single port is not taken into account. */
  readonly ports?: DatabasePorts;
}

/** Where the servers of a database listen, on the first network of the lab. */
export interface DatabasePorts {
  /** The port for elections and replication. The port in the `address` of a voter overrides it. */
  readonly peers: number;
  /** The port for clients. Missing if it has none. */
  readonly clients?: number;
  /**
   * The role of a separate network for clients. In a lab that has this network, clients use it instead of the first
   * one.
   */
  readonly clientNetwork?: string;
}

/** Why clients cannot write to a database although it has a primary. */
export interface DatabaseOutage {
  /** The reason, without a full stop, e.g. `VirtualIP is on no node`. */
  readonly why: string;
  /** Only some writes fail. */
  readonly partly?: true;
  /** Set if clients have never been able to write, because a run is still setting up what they connect to. */
  readonly initial?: true;
}

/** The result of a test write, which is sent over the route that clients use and is not committed. */
export interface ClientCheck {
  /** The node of the client. */
  readonly from: string;
  /** What it connected to, e.g. `tcp:172.28.31.11:6641`. */
  readonly address: string;
  /** Whether the server would have committed it. */
  readonly works: boolean;
}

/** The observed state of a database, with its replicas. */
export interface DatabaseView extends DatabaseInfo {
  /** In milliseconds. Null while unknown. */
  readonly electionTimer: number | null;
  /**
   * How long a leader can be silent before it is replaced, as a recipe folder's status scripts report it. Missing while
   * unknown, and if the servers disagree.
   */
  readonly failureTimeoutMs?: number;
  /** The size of the quorum, if it is not a majority, e.g. with Corosync's `two_node`. */
  readonly needed?: number;
  /**
   * What the failover manager does when the cluster's membership has no quorum.
   * - `continues`: everything as before.
   * - `freezes`: the running servers continue, but no standby is promoted.
   * - Missing: the manager stops the databases, so that clients cannot write.
   */
  readonly withoutQuorum?: 'continues' | 'freezes';
  /** Set on the membership of a failover manager that really turns off the nodes that it loses. */
  readonly fencing?: Fencing;
  /**
   * The failover manager that promotes standbys, e.g. `Pacemaker`. Missing if promotion is manual, or the database is
   * quorum-based.
   */
  readonly promotedBy?: string;
  /**
   * The ids of the databases whose quorum the failover manager needs in order to promote. Missing if it needs that of
   * every quorum-based database in the lab.
   */
  readonly promotionNeeds?: readonly string[];
  /**
   * How many eligible standbys the failover manager has to compare before it promotes one. Missing if one is enough.
   */
  readonly successorsNeeded?: number;
  /** Set if the failover manager only promotes a standby that is in sync. Otherwise it may choose any that runs. */
  readonly promotesInSync?: true;
  /** The path of a file in a node that makes its server start as a follower of the `ADDRESS PORT` in that file. */
  readonly followFile?: string;
  /**
   * What the failover manager predicts it would do after the loss of certain nodes. If it could not fail over after
   * losing some nodes, it could not after losing further ones either. Missing if the manager was not queried.
   */
  readonly predictions?: readonly FailoverPrediction[];
  /** The programs without which writes to the database take no effect, such as northd. Missing if there are none. */
  readonly parts?: readonly RequiredService[];
  /** The clients that a loss could cut off, even if the database survives it. Missing if there are none. */
  readonly restrictedClients?: readonly RestrictedClient[];
  /** How many standbys have to confirm a commit. Missing if none has to. */
  readonly needsFollowers?: NeededFollowers;
  /** The last test write to the present leader. Missing if there was none. */
  readonly clientCheck?: ClientCheck;
  /** Why no client can try the working leader, in a whole sentence. It is not published. */
  readonly whyNoClientCheck?: string;
  /** Why clients cannot write. Missing if they can, and if that is unknown. */
  readonly outage?: DatabaseOutage;
  /**
   * Standbys without which commits would wait forever, because synchronous replication needs them. Missing if
   * there are none.
   */
  readonly commitsNeed?: readonly string[];
  /** The commands that show the state of replication at each of its ends. Missing in quorum-based databases. */
  readonly linkCommands?: {
    /** For the node that sends. */
    readonly source?: string;
    /** For the node that receives. */
    readonly standby: string;
  };
  /** When the last leader disappeared. Missing while there is a leader, and if none was ever seen. */
  readonly leaderlessSince?: number;
  readonly replicas: readonly Replica[];
}

/** Returns the database with the impairments of these kinds removed from its replicas. */
export function withoutImpairments(database: DatabaseView, causes: readonly Impairment['cause'][]): DatabaseView {
  const replicas = database.replicas.map((replica) => {
    const { impaired, ...unimpairedReplica } = replica;
    return impaired !== undefined && causes.includes(impaired.cause) ? unimpairedReplica : replica;
  });
  return { ...database, replicas };
}
