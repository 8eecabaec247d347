import { LabError } from '../../../shared/errors.ts';
import type { DatabaseView } from '../../../shared/model/database.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { ActionInfo, LabDocument, RecipeInfo } from '../../../shared/model/recipe.ts';
import type { Fault } from '../../../shared/model/drill.ts';
import type { LabRequest } from '../../../shared/model/request.ts';
import type { NodeCommand, Step } from '../steps/step.ts';
import type { Copies, Digest } from './guard/copies.ts';
import type { RecipeData } from './data/data.ts';
import type { KnownPort } from './known-port.ts';
import type { LogFile } from './log-file.ts';
import type { ClientNode, TestClient } from './test-client.ts';
import type { Workloads } from './workloads.ts';
import type { Observer, ObserveContext } from '../observers/observer.ts';
import type { SqlClient } from './sql-client.ts';
import type { RecipeTroubles } from './troubles/trouble.ts';
import type { ActionRequest, Lab, Leaving, NodeActionRequest } from './lab.ts';
import type { Disk } from './disk.ts';
import type { Versions } from './versions.ts';

/**
 * A kind of lab. Plans are data: the same list of steps is run, shown before it runs, tested without an engine, and
 * exported as a script. A plan leaves out what the lab already has, so the plan of a deploy also finishes an incomplete
 * lab. `define-recipe.ts` creates one.
 */
export interface Recipe {
  /** What Home, the command line and lab files show. */
  readonly info: RecipeInfo;
  /**
   * If the recipe is a folder: the hash of its files. Its image is only built when a lab needs it, and a lab keeps that
   * image.
   */
  readonly version?: string;
  /** The name of its node image for `Images`: a folder in `resources/images/`, unless it has a `version`. */
  readonly image: string;
  /** Folders of the images of nodes that are not members, e.g. a load balancer. */
  readonly otherImages?: readonly string[];
  /**
   * Present if the containers of nodes can be replaced by those of the product's next version. Their data must be in
   * volumes (`NodeKind.data`).
   */
  readonly upgrade?: {
    /** Folder of the next version's image. */
    readonly image: string;
    /** A file in a node's data that contains this text once the next version has used the data. */
    readonly trace?: { readonly file: string; readonly text: string };
  };
  /** Refuses settings that cannot form a lab together, before anything is created. @throws LabError 'input/*' */
  check?(request: LabRequest): void;
  /** The settings for a lab with this file of the product, e.g. a preseed. Null if it is no such file. */
  settingsFrom?(text: string): LabRequest['settings'] | null;
  /** One or more. The databases and daemons use the first. */
  networks(request: LabRequest): readonly NetworkRole[];
  deploy(lab: Lab): readonly Step[];
  addMember(lab: Lab & { readonly node: string }): readonly Step[];
  removeMember(lab: Lab & Leaving): readonly Step[];
  /** What users can do with a running lab, apart from adding, removing and breaking nodes. In the order of menus. */
  readonly actions: readonly RecipeAction[];
  /** What a drill writes to. Without it the recipe has no drills. */
  readonly canary?: ClientSpec;
  /**
   * What `quorate recipe test` stages in a built-in recipe, and the client by which it judges. A folder has them in its
   * file.
   */
  readonly troubles?: RecipeTroubles;
  /**
   * How the guard compares the copies of a database without votes. Without it, every change of a primary needs `force`.
   */
  copies?(lab: Lab): Copies;
  /** How `quorate data` saves and loads its database. Without it, both are refused. */
  readonly data?: RecipeData;
  /** Present if a lab can start on an older version, and be upgraded. */
  readonly versions?: Versions;
  /** Where its servers keep their data. Without it, all faults of disks are refused. */
  readonly disk?: Disk;
  /** Opens the sources of status information. They are open while somebody looks at the lab, or a step waits for it. */
  observe(context: ObserveContext): Observer;
  /** The logs that its nodes can have, the most important first. */
  readonly logs?: readonly LogFile[];
  /** What its ports mean in captures. Sequence diagrams begin with the first one that has messages. */
  ports?(request: LabRequest): readonly KnownPort[];
  /** Matches the names of the product's programs. Walkthroughs tell commands from sentences by them. */
  readonly programs?: RegExp;
  /** Present if blocks of SQL in walkthroughs can run. */
  readonly sql?: SqlClient;
  /** The files that a lab was deployed with, for recipes with `info.documents`. Empty if this lab has none. */
  documents?(lab: Pick<Lab, 'request' | 'subnets' | 'found'>): readonly LabDocument[];
  /**
   * A command that waits in a node until the commands of a killed backend have ended, and prints those that are
   * running. It fails if they take too long. Needed if such commands could disturb the next plan.
   */
  waitUntilIdle?(node: string): NodeCommand;
  /**
   * For databases whose copies are promoted by hand: the ids of those that take writes as soon as this node starts,
   * whatever the others do.
   * @param file reads a file of the node; null if there is none
   */
  startsActive?(file: (path: string) => Promise<string | null>): Promise<readonly string[]>;
  /**
   * True if nodes respond as soon as they run, even without a cluster. A node that does not respond is then busy or
   * broken.
   */
  readonly respondsUnformed?: true;
  /**
   * False if the nodes of such a lab are not joined to a cluster, because the user wants to do that. Without this
   * function they always are.
   */
  formsCluster?(request: LabRequest): boolean;
}

/** A network that nodes are connected to. */
export interface NetworkRole {
  /** Its label, and the end of its name, e.g. `mgmt` (databases and daemons), `underlay` (tunnels), `api`. */
  readonly role: string;
  /** E.g. `Management`. */
  readonly title: string;
  /** No route to the outside. */
  readonly internal: boolean;
}

/** An action for a running lab, as a plan of the commands that a user would type. */
export interface RecipeAction {
  readonly info: ActionInfo;
  /**
   * Refuses settings that are wrong for any lab, before a lab is created whose file contains this action.
   * @throws LabError 'input/*'
   */
  check?(asked: Pick<ActionRequest, 'request' | 'settings'>): void;
  /** @throws LabError 'input/*' if the action is not possible now, before anything runs */
  plan(asked: ActionRequest): readonly Step[];
  /**
   * E.g. to start a daemon that is running, or to delete an instance if there is none. Menus leave it out then, but it
   * can still be started.
   */
  hasNothingToDo?(asked: ActionRequest): boolean;
  /**
   * Id of a database. Menus leave the action out while that has no quorum or no active copy, because its commands would
   * fail or hang.
   */
  readonly needs?: string;
  /** It changes nothing, so it may ask nodes on both sides of a cut link. Other plans are refused if they would. */
  readonly onlyReads?: true;
  /**
   * For `info.warns`: what the user has to know before it runs in this lab, in whole sentences. Null if there is
   * nothing.
   */
  caution?(asked: ActionRequest): string | null;
  /**
   * The nodes that it deletes at its end. If it is interrupted after its checks, `finish` plans it again, with
   * `gaveUp`.
   */
  givesUp?(asked: ActionRequest): readonly string[];
}

interface NodeAction extends Pick<RecipeAction, 'check' | 'needs'> {
  readonly info: Omit<ActionInfo, 'on'>;
  plan(asked: NodeActionRequest): readonly Step[];
  hasNothingToDo?(asked: NodeActionRequest): boolean;
  readonly caution?: (asked: NodeActionRequest) => string | null;
  readonly givesUp?: (asked: NodeActionRequest) => readonly string[];
}

/** An action that is started on a node. */
export function nodeAction(action: NodeAction): RecipeAction {
  const withNode = ({ node, ...asked }: ActionRequest): NodeActionRequest => {
    if (node === null) throw new LabError('internal', `${action.info.id} needs a node.`);
    return { ...asked, node };
  };
  const { caution, givesUp, ...rest } = action;
  return {
    ...rest,
    ...(caution && { caution: (asked) => caution(withNode(asked)) }),
    ...(givesUp && { givesUp: (asked) => givesUp(withNode(asked)) }),
    info: { ...action.info, on: 'node', ...(caution && { warns: true }) },
    plan: (asked) => action.plan(withNode(asked)),
    hasNothingToDo: (asked) => action.hasNothingToDo?.(withNode(asked)) === true,
  };
}

/** These actions with {@link RecipeAction.needs}. */
export const needing = (database: string, actions: readonly RecipeAction[]): readonly RecipeAction[] =>
  actions.map((action) => ({ ...action, needs: database }));

/** Where trials write, and how they break the database server there. The key `canary` of a recipe. */
export interface ClientSpec {
  /** Id in `info.databases` of the database that is written to. Its leader is the drill's target `leader`. */
  readonly database: string;
  /** The test client on a node. */
  client(from: ClientNode): TestClient;
  /**
   * Multiplies the delay of slow links in the client's limits and pace. For a database whose writes need many round
   * trips. Default 1.
   */
  readonly linkWeight?: number;
  readonly workloads?: Workloads;
  /**
   * How clients reach the servers, if labs of this recipe differ in that, e.g. `haproxy`. Only drills with the same
   * value are compared.
   */
  way?(request: LabRequest): string;
  /** Kills only the node's server of this database, with SIGKILL. */
  killServer(node: string): NodeCommand;
  /** Starts the killed server, and returns when it responds. Not needed if a supervisor starts it. */
  startServer?(node: string): NodeCommand;
  /** The node that `promote` chooses, which the guard then checks. Null if it promotes none. */
  heir?(drill: DrillRequest): string | null;
  /**
   * The commands an operator types after the fault, one after the other, if the product promotes no other server by
   * itself.
   */
  promote?(drill: DrillRequest): readonly NodeCommand[];
  /**
   * The commands an operator types when the broken node is back, because it does not know that another was promoted.
   * @param typed the commands of `promote` that were run: the broken node can still have the only active copy of a
   *   database that was not promoted
   */
  rejoin?(drill: DrillRequest, typed: readonly NodeCommand[]): readonly NodeCommand[];
  /**
   * The recipe's settings that can change after the deploy, as they are observed now. Reports of experiments name them.
   */
  settingsNow?(database: DatabaseView): LabRequest['settings'];
  /** What experiments need if the product promotes no other server by itself. */
  readonly byHand?: ByHand;
}

/** How an experiment promotes a standby, and repairs the split afterwards, with the recipe's actions. */
export interface ByHand {
  /** Id of the action that promotes its node. */
  readonly promote: string;
  /** The action that makes a node follow `keeper`. @param leads whether the node accepts writes, too */
  follow(
    node: string,
    keeper: string,
    leads: boolean,
  ): { readonly action: string; readonly node: string; readonly settings?: ActionRequest['settings'] };
  /** Ids of the actions without the setting `force` that lose nothing but what only some copies have. */
  readonly replaceCopies: readonly string[];
  /** Missing if copies cannot be compared without the rows of test clients. */
  readonly digest?: Digest;
  /**
   * Lets an old primary refuse writes while it can still be read, and the commands that end this. `follow` and `rejoin`
   * work on it all the same.
   */
  readonly holdWrites?: (node: string) => {
    readonly hold: readonly NodeCommand[];
    readonly release: readonly NodeCommand[];
  };
}

/** A drill that was started on a lab. */
export interface DrillRequest extends Lab {
  readonly view: LabView;
  /** Nodes with a copy of the canary's database, sorted by name. */
  readonly nodes: readonly string[];
  /** The node to break. */
  readonly target: string;
  readonly fault: Fault;
}
