import { LabError } from '../../../shared/errors.ts';
import type { DatabaseView } from '../../../shared/model/database.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { ActionInfo, LabDocument, RecipeInfo } from '../../../shared/model/recipe.ts';
import type { DrillFault } from '../../../shared/model/drill.ts';
import type { LabRequest } from '../../../shared/model/request.ts';
import type { NodeCommand, Operator, Step } from '../steps/step.ts';
import type { ReplicaComparer, ReplicaDigester, ReplicaPair } from './guard/replica-comparer.ts';
import type { AccessContext, ClientAccess } from './client-access.ts';
import type { RecipeData } from './data/data.ts';
import type { KnownPort } from './known-port.ts';
import type { LogFile } from './log-file.ts';
import type { NodeFiles } from './node-files.ts';
import type { ClientNode, TestClient } from './test-client.ts';
import type { DrillWorkloads } from './workloads.ts';
import type { Observer, ObserveContext } from '../observers/observer.ts';
import type { SqlClient } from './sql-client.ts';
import type { RecipeTroubles } from './troubles/trouble.ts';
import type { ActionRequest, JoinRequest, LabContext, RemovalRequest, NodeActionRequest } from './lab.ts';
import type { StoredMembershipReader } from './stored-membership.ts';
import type { DiskSpec } from './disk.ts';
import type { ProductTimer } from './timers.ts';
import type { ProductVersions } from './versions.ts';
import type { RoleRules } from '../../../shared/verdict/resized-lab.ts';
import type { NodeCapability } from '../../engines/specs.ts';
import type { RecipeConfig } from './config.ts';

/**
 * Everything that Quorate knows about one kind of lab: how to deploy, change, observe and test it. `define-recipe.ts`
 * creates a recipe.
 * The plans that a recipe returns are data: the same list of steps is run, shown before it runs, tested without an
 * engine, and exported as a script. A plan leaves out what the lab already has, so the plan of a deploy also finishes
 * an incomplete lab.
 */
export interface Recipe {
  /** The description that the Home screen, the command line and lab files show. */
  readonly info: RecipeInfo;
  /**
   * Only for a recipe folder: the hash of its files. Each version has its own image, which is built when a lab first
   * needs it. A lab stays on the version with which it was deployed.
   */
  readonly version?: string;
  /** The name of the node image. For a built-in recipe, this is a folder in `resources/images/`. */
  readonly image: string;
  /** Folders of the images of auxiliary nodes, e.g. a load balancer. */
  readonly auxiliaryImages?: readonly string[];
  /**
   * Present if the containers of nodes can be replaced by those of the product's next version. The nodes' data must be
   * in volumes (`NodeKind.dataFolder`).
   */
  readonly upgrade?: {
    /** Folder of the next version's image. */
    readonly image: string;
    /** How to tell that the next version has used a node's data: `file` then contains `text`. */
    readonly usageMarker?: { readonly file: string; readonly text: string };
  };
  /**
   * For a built-in recipe whose every lab weakens the isolation from the host: the need that does so. The app
   * remembers the user's consent to it, whereas it asks about any other for each lab.
   */
  readonly needToAllow?: NodeCapability;
  /** Refuses settings that cannot form a lab together, before anything is created. @throws LabError 'input/*' */
  check?(request: LabRequest): void;
  /**
   * Derives a lab's settings from one of the product's own configuration files, e.g. a preseed. Returns null if the
   * text is no such file.
   */
  deriveSettingsFromFile?(text: string): LabRequest['settings'] | null;
  /** Returns the lab's networks, at least one. The databases and daemons use the first. */
  networks(request: LabRequest): readonly NetworkRole[];
  planDeploy(lab: LabContext): readonly Step[];
  planAddMember(lab: LabContext & JoinRequest): readonly Step[];
  planRemoveMember(lab: LabContext & RemovalRequest): readonly Step[];
  /**
   * Returns how the product gives out roles when a node joins or leaves, for the forecast. Only needed if a new node
   * does not simply become a voter or a standby of every database.
   */
  getRoleRules?(lab: LabContext): RoleRules;
  /** What users can do with a running lab, apart from adding, removing and breaking nodes. In the order of menus. */
  readonly actions: readonly RecipeAction[];
  /** How the test clients of drills write to the product. A recipe without this has no drills. */
  readonly canary?: CanarySpec;
  /**
   * The troubles that `quorate recipe test` stages for a built-in recipe, and the client whose writes show their
   * effect. A recipe folder declares them in its file.
   */
  readonly troubles?: RecipeTroubles;
  /**
   * Returns the comparer with which the guard checks the replicas of a primary/standby database. Without this method,
   * every change of a primary needs `force`.
   */
  createComparer?(lab: LabContext): ReplicaComparer;
  /** Finds out how the user's application reaches the cluster, for `quorate run`. @throws LabError */
  describeClientAccess?(lab: AccessContext): Promise<ClientAccess>;
  /** Returns the timers that decide how long a failover takes in such a lab, for the reports of trials. */
  listTimers?(request: LabRequest): readonly ProductTimer[];
  /** How `quorate data` saves and loads the database. If this is missing, both are refused. */
  readonly data?: RecipeData;
  /** How the product gets the parameters of a lab's `config`. If this is missing, that key is refused. */
  readonly config?: RecipeConfig;
  /** Present if a lab can start on an older version of the product, and be upgraded. */
  readonly versions?: ProductVersions;
  /** Where the servers store their data. If this is missing, all disk faults are refused. */
  readonly disk?: DiskSpec;
  /** Where its nodes have configuration and data outside the places that all recipes share. */
  readonly files?: NodeFiles;
  /** Starts an observer of the lab's status. It runs while somebody watches the lab, or a step waits for it. */
  observe(context: ObserveContext): Observer;
  /** The logs that its nodes can have, the most important first. */
  readonly logs?: readonly LogFile[];
  /**
   * Returns the ports that packet captures can name and decode. A sequence diagram initially shows the first of these
   * ports on which messages were captured.
   */
  listKnownPorts?(request: LabRequest): readonly KnownPort[];
  /** Matches the names of the product's programs. Walkthroughs use it to tell commands from prose. */
  readonly programPattern?: RegExp;
  /** Present if blocks of SQL in walkthroughs can run. */
  readonly sql?: SqlClient;
  /** The files that a lab was deployed with, for recipes with `info.documents`. Empty if this lab has none. */
  listDocuments?(lab: Pick<LabContext, 'request' | 'subnets' | 'resources'>): readonly LabDocument[];
  /**
   * Returns a command that waits in a node until all commands that a killed Quorate process left there have exited.
   * While it waits, it prints the remaining commands, and it fails if they take too long. Needed if such commands could
   * disturb the next plan.
   */
  buildIdleWaitCommand?(node: string): NodeCommand;
  /**
   * Returns a command that succeeds if a user has created the cluster's files on this node. Needed if the observer only
   * sees them once a server has started.
   */
  buildFounderProbe?(node: string): NodeCommand;
  /**
   * For a product whose members are added by their address: returns the commands with which one member takes the server
   * at this host off the list.
   */
  planEntryRemoval?(lab: LabContext, host: string): readonly NodeCommand[];
  /**
   * For databases whose replicas are promoted manually: returns the ids of the databases in which a node accepts writes
   * as soon as it starts, whatever the other nodes do.
   * @param readFile reads a file of that node, or returns null if the file does not exist
   */
  listDatabasesStartingAsPrimary?(readFile: (path: string) => Promise<string | null>): Promise<readonly string[]>;
  /** For quorum-based databases: tells the guard whether a server that is down still belongs to the cluster. */
  readStoredMembership?: StoredMembershipReader;
  /**
   * True if nodes respond as soon as they run, even without a cluster. A node that does not respond is then busy or
   * broken.
   */
  readonly respondsWithoutCluster?: true;
  /** True if the product stores the zones of its members, so that users can change them. See `Observations.zones`. */
  readonly storesZones?: true;
}

/** A network that nodes are connected to. */
export interface NetworkRole {
  /**
   * The network's label and the suffix of its name, e.g. `mgmt` (databases and daemons), `underlay` (tunnels), `api`.
   */
  readonly role: string;
  /** E.g. `Management`. */
  readonly title: string;
}

/** An action for a running lab, as a plan of the commands that a user would type. */
export interface RecipeAction {
  readonly info: ActionInfo;
  /**
   * Refuses settings that are wrong for any lab, before a lab is created whose file contains this action.
   * @throws LabError 'input/*'
   */
  check?(request: Pick<ActionRequest, 'request' | 'settings'>): void;
  /** @throws LabError 'input/*' if the action is not possible now, before anything runs */
  plan(request: ActionRequest): readonly Step[];
  /**
   * Whether the action would have no effect, e.g. starting a daemon that is running. Menus then leave it out, but it
   * can still be started.
   */
  hasNothingToDo?(request: ActionRequest): boolean;
  /**
   * The id of a database that the action needs. Menus leave the action out while that database has no quorum or no
   * active replica, because the action's commands would fail or hang.
   */
  readonly requiredDatabaseId?: string;
  /**
   * Set if the action changes nothing, so it may query nodes on both sides of a cut link. Any other plan that would run
   * commands on both sides is refused.
   */
  readonly isReadOnly?: true;
  /** Set if the action has a failover manager replace the primary without a loss, as is needed before it stops. */
  readonly handsOver?: true;
  /**
   * Returns what the user has to know before the action runs in this lab, in whole sentences, or null. An action with
   * this method also sets `info.warns`.
   */
  caution?(request: ActionRequest): string | null;
  /**
   * Lists the nodes that the action deletes at its end. If the action is interrupted, `quorate finish` plans it again,
   * and passes this list from the first attempt in the request.
   */
  listDeletedNodes?(request: ActionRequest): readonly string[];
}

interface NodeAction extends Pick<RecipeAction, 'check' | 'requiredDatabaseId'> {
  readonly info: Omit<ActionInfo, 'on'>;
  plan(request: NodeActionRequest): readonly Step[];
  hasNothingToDo?(request: NodeActionRequest): boolean;
  readonly caution?: (request: NodeActionRequest) => string | null;
  readonly listDeletedNodes?: (request: NodeActionRequest) => readonly string[];
}

/** Builds an action that is started on a node. Its callbacks get a request whose `node` is never null. */
export function nodeAction(action: NodeAction): RecipeAction {
  const withNode = ({ node, ...request }: ActionRequest): NodeActionRequest => {
    if (node === null) throw new LabError('internal', `${action.info.id} needs a node.`);
    return { ...request, node };
  };
  const { caution, listDeletedNodes, ...otherFields } = action;
  return {
    ...otherFields,
    ...(caution && { caution: (request) => caution(withNode(request)) }),
    ...(listDeletedNodes && { listDeletedNodes: (request) => listDeletedNodes(withNode(request)) }),
    info: { ...action.info, on: 'node', ...(caution && { warns: true }) },
    plan: (request) => action.plan(withNode(request)),
    hasNothingToDo: (request) => action.hasNothingToDo?.(withNode(request)) === true,
  };
}

/** Returns these actions, each marked as requiring the database. */
export const requiringDatabase = (database: string, actions: readonly RecipeAction[]): readonly RecipeAction[] =>
  actions.map((action) => ({ ...action, requiredDatabaseId: database }));

/** How trials write to the product, and how they break its database server. The key `canary` of a recipe. */
export interface CanarySpec {
  /** Id in `info.databases` of the database that is written to. Its leader is the drill's target `leader`. */
  readonly database: string;
  /** Creates the test client for a node. */
  createClient(clientNode: ClientNode): TestClient;
  /**
   * A factor for the delay of slow links when the client's timeouts and write rate are computed. Set it for a database
   * whose writes need many round trips. Default 1.
   */
  readonly linkDelayFactor?: number;
  /** The user traffic, e.g. through OVN gateways, that drills measure in addition to the database writes. */
  readonly workloads?: DrillWorkloads;
  /**
   * Names the route by which clients reach the servers, if labs of this recipe differ in that, e.g. `haproxy`. Only
   * drills with the same value are compared.
   */
  getClientRoute?(request: LabRequest): string;
  /** Kills only the node's server of this database, with SIGKILL. */
  buildKillServerCommand(node: string): NodeCommand;
  /** Starts the killed server, and returns when it responds. Not needed if a supervisor starts it. */
  buildStartServerCommand?(node: string): NodeCommand;
  /**
   * Returns the node that the promotion after the fault would choose, so that the guard can check it. Null if it would
   * promote none.
   */
  chooseCandidate?(drill: DrillRequest): string | null;
  /** The commands that an administrator types after the fault, in order, if the product has no automatic failover. */
  buildPromoteCommands?(drill: DrillRequest): readonly NodeCommand[];
  /**
   * The commands that an administrator types when the broken node is back and still acts as the primary.
   * @param executedPromoteCommands these show which databases were promoted. In any other database, the broken node
   *   still has the only active replica
   */
  buildRejoinCommands?(drill: DrillRequest, executedPromoteCommands: readonly NodeCommand[]): readonly NodeCommand[];
  /**
   * Returns the current values of those settings that can change after the deploy, as observed in the database. The
   * report of an experiment lists them.
   */
  getObservedSettings?(database: DatabaseView): LabRequest['settings'];
  /** What experiments need if the product has no automatic failover. */
  readonly manualFailover?: ManualFailover;
}

/** How an experiment uses the recipe's actions to promote a standby, and to repair the split brain afterwards. */
export interface ManualFailover {
  /** Id of the action that promotes its node. */
  readonly promoteActionId: string;
  /**
   * Returns the action that makes `node` follow `survivor`, the primary whose data is kept.
   * @param acceptsWrites whether `node` currently is a primary too
   */
  chooseFollowAction(
    node: string,
    survivor: string,
    acceptsWrites: boolean,
  ): { readonly action: string; readonly node: string; readonly settings?: ActionRequest['settings'] };
  /**
   * Ids of the actions that overwrite replicas, but have no `force` setting. Data that all replicas have is safe from
   * such an action; data that only some have can be lost.
   */
  readonly replicaOverwritingActionIds: readonly string[];
  /**
   * Computes a digest of a replica's data that leaves out the rows of test clients. Missing if the product cannot
   * compute such a digest.
   */
  readonly digester?: ReplicaDigester;
  /**
   * Whether the log of `source` proves that all it has beyond `survivor` are writes of test clients. False if in doubt.
   * With this, no digest has to be taken between a fault and the promotion.
   */
  readonly hasOnlyTestWrites?: (operator: Operator, pair: Pick<ReplicaPair, 'source' | 'survivor'>) => Promise<boolean>;
  /**
   * Returns the commands that make an old primary read-only, and those that undo this. The node can still be made to
   * follow another primary while it is read-only.
   * @param promotion set in a drill. The commands then cover each database that the drill has promoted elsewhere
   */
  readonly buildWriteBlockCommands?: (
    node: string,
    promotion?: { readonly drill: DrillRequest; readonly executedCommands: readonly NodeCommand[] },
  ) => {
    readonly block: readonly NodeCommand[];
    readonly unblock: readonly NodeCommand[];
  };
}

/** A drill that was started on a lab. */
export interface DrillRequest extends LabContext {
  readonly view: LabView;
  /** Nodes with a replica of the canary's database, sorted by name. */
  readonly nodes: readonly string[];
  /** The node to break. */
  readonly target: string;
  readonly fault: DrillFault;
}
