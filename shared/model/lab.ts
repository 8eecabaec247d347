import type { DatabaseView } from './database.ts';
import type { Advice } from '../verdict/remedy.ts';
import type { LinkState } from './link.ts';
import type { LabRequest } from './request.ts';
import type { WarningCode } from './warning-codes.ts';
import type { Millis, Observed } from './observed.ts';
import type { DiskFaults } from './disk.ts';

export type { LinkState, Millis, Observed };

/**
 * The state of a node according to the engine. `gone`: it does not exist any more. `unreachable`: the engine
 * or the host of the node does not respond.
 */
export type NodeState = 'created' | 'running' | 'paused' | 'stopped' | 'gone' | 'unreachable';

/** How a node has ended. */
export type Ending = 'killed' | 'stopped' | 'out of memory' | `exit code ${string}`;

export interface NodeAddress {
  /** Full engine name of the network, e.g. `microovn-1-mgmt`. */
  readonly network: string;
  /** IPv4 address without prefix length, from the labels of the node. Also set while the node is disconnected. */
  readonly address: string;
  /** False while the node is disconnected from this network. */
  readonly connected: boolean;
}

export interface NodeUsage {
  /** Percent of one core. */
  readonly cpuPercent: number;
  /** Memory in use. */
  readonly memoryMiB: number;
  /** When it was measured. */
  readonly observedAt: Millis;
}

export interface NodeView {
  /** Short name and host name, e.g. `node-1`. */
  readonly name: string;
  /** The role of a node that is not meant to be a member of the cluster, e.g. `balancer`. Missing for members. */
  readonly auxiliary?: string;
  /** All clients connect through this node, so the cluster cannot lose it. */
  readonly entry?: true;
  /** It belongs to the cluster even without a database server, e.g. as a chassis. */
  readonly client?: true;
  /** The product reports that this node is not a member: it has not joined yet, or was removed. */
  readonly outside?: true;
  /** A step of its setup is known to be missing. `quorate finish` completes it. */
  readonly unfinished?: true;
  /** Engine id of the container. */
  readonly id: string;
  /** The machine of a cluster that the node runs on, e.g. `m2`. Missing if the engine is a single machine. */
  readonly host?: string;
  readonly state: NodeState;
  /** When this state began. Null if the engine does not report it. */
  readonly since: Millis | null;
  /** Exit code of the last run. Null if the node has never ended. */
  readonly exitCode: number | null;
  /** How the node ended, e.g. `killed`, `stopped`, `out of memory`. Null unless this process saw it end, so `quorate inspect` usually has only `exitCode`. */
  readonly ended: Ending | null;
  /** Whether the node is disconnected from a network. */
  readonly cut: boolean;
  /** One for each of its networks. */
  readonly addresses: readonly NodeAddress[];
  /** Services as the product lists them, e.g. `central`, `chassis`, `switch`. If it has no such list, those that respond, and `chassis` while the Southbound has one. So a node that is down can have all, some or none. */
  readonly services: readonly string[];
  /** By program: the version that it reports while it runs. Missing if none does. */
  readonly versions?: Readonly<Record<string, string>>;
  /** The faults that its disk was given. Missing if it has none, and while the node is not running. */
  readonly disk?: DiskFaults;
  /** Null while it is not measured. */
  readonly usage: NodeUsage | null;
  /** Its memory limit, according to the engine. */
  readonly memoryLimitMiB: number;
  /** Whether the node responds to its observers. */
  readonly answers: Observed;
}

export interface NetworkView {
  /** Name in the engine, e.g. `microovn-1-mgmt`. */
  readonly name: string;
  /** Engine id of the network. */
  readonly id: string;
  /** E.g. `mgmt` for databases and daemons, `underlay` for tunnels. */
  readonly role: string;
  /** Its name in the app. */
  readonly title: string;
  /** CIDR, e.g. `172.28.31.0/24`. */
  readonly subnet: string;
  /** The faults of links that act now. Missing if there are none. */
  readonly links?: readonly LinkState[];
}

/** A tunnel between two nodes. */
export interface TunnelView {
  /** The node at one end. */
  readonly from: string;
  /** The node at the other end. */
  readonly to: string;
  /** E.g. `geneve`. */
  readonly type: string;
  /**
   * `up`: packets cross it in both directions. `down`: they do not, or one end is not running or is disconnected. `half`: only one end has
   * it. `unknown`: not tested yet, or one end does not respond.
   */
  readonly state: 'up' | 'half' | 'down' | 'unknown';
}

/** A member of the cluster, as the product reports it. */
export interface MemberView extends Observed {
  /** Its name in the cluster. */
  readonly name: string;
  /**
   * Short name of its node, if that is different from `name`. Users can choose any member names when they form
   * a cluster by hand.
   */
  readonly node?: string;
  /** As printed, usually with a port. */
  readonly address: string;
  /** As printed, e.g. `voter`, `stand-by`, `spare`. `PENDING` while it has none, and so does not count as a member. */
  readonly role: string;
  /** As printed, e.g. `ONLINE`, `UNREACHABLE`. Null if the product only knows it after asking all members. */
  readonly status: string | null;
  /** The status is only bad because the product has not checked yet, e.g. right after all nodes were paused for a snapshot. */
  readonly outdated?: true;
  /** Its join has begun, but has not ended. */
  readonly joining?: true;
  /** The product's description of the status, e.g. LXD's `Fully operational`. Missing if there is none. */
  readonly message?: string;
  /** Its location, by which the product spreads the votes, e.g. `rack-1`. Missing if the product has no such thing. */
  readonly failureDomain?: string;
  /** Further details, e.g. `Architecture`: `x86_64`. */
  readonly facts?: readonly Fact[];
}

/** The facts that code looks for. `placement`: why an object is on its node. `server`: how a load balancer sees one. */
export type FactId = 'address' | 'database' | 'clone' | 'constraints' | 'placement' | 'server';

export interface Fact {
  /** Missing if it is only shown. */
  readonly id?: FactId;
  /** What `value` is made of, in the product's own words, if code needs that. */
  readonly parts?: Readonly<Record<string, string>>;
  /** E.g. `Failure domain`. */
  readonly label: string;
  /** E.g. `rack-1`. */
  readonly value: string;
  /** It says why an object is where it is, or what went wrong. `quorate inspect` prints such facts. */
  readonly explains?: true;
}

/** A node that has an entity. */
export interface EntityPlace {
  /** Short name of the node. */
  readonly node: string;
  /** As printed. Null if the product reports none per node. */
  readonly state: string | null;
  /** The product names this node, but the node does not have the entity, e.g. an address that no interface has. */
  readonly absent?: true;
}

/** An object that a product has on its members: an instance, storage pool, network, image or volume. */
export interface EntityView {
  /** The product's name for this kind, e.g. `instance`, `storage pool`. */
  readonly kind: string;
  /** Its name in the product. */
  readonly name: string;
  /** As printed, e.g. `Running`, `Created`, `Pending`. Null if it has no state. */
  readonly state: string | null;
  /** Whether the product reports it as defined but not created yet. */
  readonly pending: boolean;
  /** The nodes that have it. Each has a state if the product reports one per node. */
  readonly on: readonly EntityPlace[];
  /** Further details. */
  readonly facts: readonly Fact[];
  /** The command that shows it on a node, e.g. `lxc storage show local`. */
  readonly command?: string;
}

/** All entities of a product. */
export interface EntitiesView extends Observed {
  readonly entities: readonly EntityView[];
  /** Set if they are the contents of a replicated database, and so have no node of their own. */
  readonly replicated?: true;
}

export interface LogicalPortView {
  /** Name of the port in OVN. */
  readonly name: string;
  /** The name that its owner has given it in Neutron or Kubernetes. */
  readonly alias?: string;
  /** Logical switch or router it belongs to. */
  readonly parent: string;
  /** Type in OVN, e.g. `router`, `localnet`. */
  readonly type: string;
  /** As in the Northbound, e.g. `0a:00:00:00:00:01 10.0.0.2`. */
  readonly addresses: readonly string[];
  /** The addresses that OVN has chosen for `dynamic`, e.g. `0a:00:00:00:00:01 10.0.0.2`. */
  readonly dynamic?: string;
  /**
   * The router port that a switch port of type `router` is connected to (ovn-nb(5), `options:router-port`).
   * Missing for other types.
   */
  readonly peer?: string;
  /** Its `options:requested-chassis`. No other chassis binds it. */
  readonly asksFor?: string;
  /** Its `options:iface-id-ver`. Only an interface with the same value binds it. */
  readonly interfaceVersion?: string;
  /** For a child of a trunk: the name of its parent port. */
  readonly childOf?: string;
  /** The node that the port is bound to, or null. */
  readonly node: string | null;
  /** Whether OVN reports it as up. Null if it reports nothing. */
  readonly up: boolean | null;
}

export interface ChassisView {
  /** Its system id. */
  readonly name: string;
  /** Host name of its node. */
  readonly hostname: string;
  /** E.g. `geneve`. */
  readonly encapType: string;
  /** The address at which its tunnels end. */
  readonly encapIp: string;
  /** Its ovn-controller says that it is connected to the Southbound, and its bridge responds. */
  readonly connected?: true;
}

export interface GatewayView {
  /** Name of the router port. */
  readonly port: string;
  /** The running node that has claimed it, if any. */
  readonly node: string | null;
  /** Its other chassis that run, highest priority first. */
  readonly standby: readonly string[];
}

/** A logical switch or router. */
export interface LogicalDevice {
  /** Its name in OVN. */
  readonly name: string;
  /** The name that its owner has given it in Neutron or Kubernetes. */
  readonly alias?: string;
  /** Number of its ports. */
  readonly ports: number;
}

export interface LogicalView {
  readonly switches: readonly LogicalDevice[];
  readonly routers: readonly LogicalDevice[];
  /** The ports of the switches and routers. */
  readonly ports: readonly LogicalPortView[];
  /** The chassis in the Southbound. */
  readonly chassis: readonly ChassisView[];
  /** The distributed gateway ports. Missing if there are none. */
  readonly gateways?: readonly GatewayView[];
  /** Whether the Northbound responds. */
  readonly nb: Observed;
  /** Whether the Southbound responds. */
  readonly sb: Observed;
}

/** A warning for the user. */
export interface Warning extends Advice {
  /** Names the cause, for scripts, e.g. `database/no-quorum`. */
  readonly code: WarningCode;
  /** What was observed. */
  readonly message: string;
  /** The node that it is about. */
  readonly node?: string;
  /** Id of the database that it is about. */
  readonly database?: string;
  /** It is about a part of the setup that is missing, so it is left out while the cluster is being formed. */
  readonly unfinished?: true;
  /** A bad link could be the cause: one from `node` to these nodes, or if there are none, to a leader. It is left out while that link is cut. */
  readonly peers?: readonly string[];
}

/** How a program on the user's computer connects to the lab. The commands contain no secret, but may fetch one from a node. */
export interface LabConnection {
  /** What it connects to, e.g. `OVN Northbound`. */
  readonly title: string;
  /** The TCP port in the nodes. */
  readonly port: number;
  /** The command that makes the port reachable on 127.0.0.1. It runs until Ctrl+C. */
  readonly forward: string;
  /** Lines for a POSIX shell, which use that port. */
  readonly commands: readonly string[];
}

/**
 * `forming`: a run of this backend is changing the lab. `complete`: every node is a member, or the lab was
 * deployed without a cluster. `incomplete`: a run was interrupted or has failed; the lab can be finished or
 * destroyed. `unknown`: not observed yet.
 */
export type LabState = 'forming' | 'complete' | 'incomplete' | 'unknown';

/** A snapshot that is being taken. */
export interface Saving {
  /** What the headline came from before it. Null if the lab was not observed then. */
  readonly before: Pick<LabView, 'state' | 'nodes' | 'databases'> | null;
}

/** The state of a lab at one moment. `inspect --json` prints it, and the lab screen shows it. */
export interface LabView {
  /** Name of the lab. */
  readonly name: string;
  readonly request: LabRequest;
  /** E.g. `OVN on Raft`. */
  readonly recipeTitle: string;
  /** When its oldest node was created. Null if it has none. */
  readonly createdAt: Millis | null;
  readonly state: LabState;
  /** The run of this backend that is changing the lab, or null. */
  readonly runId: string | null;
  /** Whether observers are running. A lab is only observed while something watches it. */
  readonly observed: boolean;
  /** The containers or virtual machines, according to the engine. */
  readonly nodes: readonly NodeView[];
  /** The networks between the nodes. */
  readonly networks: readonly NetworkView[];
  readonly tunnels: readonly TunnelView[];
  readonly members: readonly MemberView[];
  /** Each replicated database, with its copies. */
  readonly databases: readonly DatabaseView[];
  /** OVN's logical network. Its lists are empty for other products. */
  readonly logical: LogicalView;
  /** The product's objects, e.g. instances or resources. Null if it has none. */
  readonly entities: EntitiesView | null;
  /** Settings of the whole cluster as they are now, in the product's words, e.g. `cluster.max_voters`. Missing if it has none, or they are unknown. */
  readonly config?: Readonly<Record<string, string>>;
  /** How to connect from your computer. Missing if the recipe does not say, or no member runs. */
  readonly connections?: readonly LabConnection[];
  readonly warnings: readonly Warning[];
  /** Some checks had not ended at the time limit of `inspect`, so a warning may be missing. The headline is not green then. */
  readonly unsettled?: true;
  /** A challenge hides all that the product reports. The view only has what the engine knows. */
  readonly concealed?: true;
  /** Set while a snapshot has paused the nodes, and until they respond again. `warnings` are then those from before. */
  readonly saving?: Saving;
  /** The repairs that have just failed, each as its `repairKey`. Missing if there are none. */
  readonly failedRepairs?: readonly string[];
  /** When this view was made. */
  readonly at: Millis;
  /** Where it runs, e.g. `podman`. Only set while several engines are in use. */
  readonly place?: string;
  /** The command of the engine in `place`, e.g. `docker --context far`; null while it does not respond. */
  readonly cli?: string | null;
}

/** A lab as it was at a moment. Usage, index and log are null, because these values change all the time. */
export interface PastView {
  /** Null if the lab was not observed at that moment, or the view was already deleted. */
  readonly view: LabView | null;
  /** Since when the lab was like this. Null before the first view. */
  readonly from: Millis | null;
  /** When the next view was recorded, or the current time. */
  readonly until: Millis;
}

/** A lab in a list. */
export interface LabSummary {
  readonly name: string;
  readonly recipe: string;
  readonly recipeTitle: string;
  readonly createdAt: Millis | null;
  readonly nodes: readonly {
    readonly name: string;
    readonly state: NodeState;
    readonly cut: boolean;
    /** See `NodeView.auxiliary`. */
    readonly auxiliary?: string;
    /** See `NodeView.entry`. */
    readonly entry?: true;
    /** See `NodeView.outside`. */
    readonly outside?: true;
    /** See `NodeView.host`. */
    readonly host?: string;
  }[];
  /** From the last observation. Empty if there was none. */
  readonly databases: readonly DatabaseView[];
  readonly state: LabState;
  readonly runId: string | null;
  /** Who deployed it, e.g. `anna@laptop`. Missing for labs of earlier versions. */
  readonly owner?: { readonly name: string; readonly isYou: boolean };
  readonly warnings: readonly Warning[];
  /** See `LabView.concealed`. */
  readonly concealed?: true;
  /** See `LabView.saving`. */
  readonly saving?: Saving;
  /** See `LabView.place`. */
  readonly place?: string;
}
