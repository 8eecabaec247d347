import type { DataFeature } from '../../../../shared/model/data.ts';
import type { FaultReactions, ProductRoleNames } from '../../../../shared/model/replication.ts';
import type { ConnectionTemplate } from '../../../../shared/model/recipe.ts';
import type { Parameter, Setting } from '../../../../shared/model/request.ts';
import type { NodeCapability } from '../../../engines/specs.ts';
import type { ReservedPattern } from '../../recipes/config.ts';
import type { ExpectedVerdict, HealthyVariant, Trouble } from '../../recipes/troubles/trouble.ts';

/** The accepted names of the recipe file in a recipe folder. The first is the usual one. */
export const recipeFileNames = ['recipe.yaml', 'recipe.yml'] as const;

/** The maximum size of a `recipe.yaml`. It is limited because a lab stores the file in a label. */
export const maxRecipeFileBytes = 56 * 1024;

/**
 * A script that runs with `bash -eu -o pipefail -c` in a node. Values reach it only through the environment variables
 * listed in `variables.ts`.
 */
export type BashScript = string;

/**
 * A validated `recipe.yaml` with all defaults filled in. Fields in this module are named like the YAML keys, which
 * `keys.ts` describes for authors.
 * - A YAML map is a list here, in the order of the file.
 * - Every name that refers to another part of the recipe exists.
 * - Apart from scripts, all texts are single lines of limited length without control characters.
 * - A `user` of null means root.
 */
export interface RecipeFile {
  readonly format: 1;
  readonly name: string;
  readonly title: string;
  readonly summary: string;
  readonly purpose: string | null;
  /** The size limits of a lab. `min` applies only to labs that form a cluster. */
  readonly nodes: { readonly default: number; readonly min: number; readonly max: number };
  readonly memoryMiB: number;
  /** The privileges that the nodes need. */
  readonly needs: readonly { readonly need: NodeCapability; readonly reason: string }[];
  readonly settings: readonly Parameter[];
  readonly config: FileConfig | null;
  readonly services: readonly FileService[];
  /** The databases; at least one. */
  readonly databases: readonly FileDatabase[];
  /** Client commands for the shell of the user's own machine. Quorate only displays them. */
  readonly connect: readonly ConnectionTemplate[];
  /** How the user's application reaches the cluster. */
  readonly application: FileApplication | null;
  readonly timers: readonly FileTimer[];
  /** The names that packet captures show for ports. The ports of databases are not listed here. */
  readonly ports: readonly FilePort[];
  /** The log files. The output of each service is a log too, but is not listed here. */
  readonly logs: readonly FileLog[];
  /** The names of the product's programs: letters, digits, `_`, `.` and `-`. */
  readonly programs: readonly string[];
  /** The steps that run on every new node, before `bootstrap` or `join`. */
  readonly prepare: readonly FileStep[];
  /** The nodes that run `bootstrap`. Always `all` if there is no `join`. */
  readonly founders: 'first' | 'all';
  /** The steps that form the cluster; at least one. */
  readonly bootstrap: readonly FileStep[];
  /** The steps that add a node. Empty if nodes cannot be added and removed. */
  readonly join: readonly FileStep[];
  /** The steps that run before the container of a node is removed. */
  readonly leave: readonly FileStep[];
  /** The steps that run on the remaining nodes after the container of a node was removed. */
  readonly forget: readonly FileStep[];
  readonly actions: readonly FileAction[];
  readonly upgrade: FileUpgrade | null;
  readonly recoverQuorum: FileRecovery | null;
  readonly data: FileData | null;
  /** The test client. If it is null, the recipe has no drills, proofs or experiments. */
  readonly canary: FileCanary | null;
  /** The commands that the side panel suggests. */
  readonly console: readonly string[];
  readonly tests: readonly FileTest[];
  readonly causes: readonly FileCause[];
  /** Parts of the log lines that are no evidence of a fault. */
  readonly routine: readonly string[];
  /** The troubles that the recipe itself declares, without the generic ones. */
  readonly troubles: readonly Trouble[];
  readonly variants: readonly HealthyVariant[];
}

/** The id of the action that Quorate adds to every recipe with services. */
export const startServicesId = 'start-services';

/** A known error message of the product, and what to do about it. At most one of `repair` and `command` is set. */
export interface FileCause {
  /** The patterns that match the error message, in the syntax of `shared/text/matches.ts`. */
  readonly pattern: readonly string[];
  readonly sentence: string;
  /** The id of the action that repairs it, or that of the built-in action which removes a member. */
  readonly repair: string | null;
  /** A command that repairs it, to be run on the affected node. */
  readonly command: string | null;
}

/** A program that the node's supervisor runs once a step has enabled it. Its output is a log of the same name. */
export interface FileService {
  readonly name: string;
  readonly run: BashScript;
  /** The user that runs it. */
  readonly user: string | null;
}

/** One entry of `databases`: a part of the cluster that replicates or votes. */
export interface FileDatabase {
  readonly id: string;
  readonly title: string;
  /** The abbreviated title. */
  readonly short: string;
  /** The replication method, shown beside the title, e.g. `Raft`. */
  readonly label: string;
  /** `majority` if the members vote, and `primary` if standbys replicate from a primary. */
  readonly kind: 'majority' | 'primary';
  /** The script that prints the status line: one JSON object that describes the replica on this node. */
  readonly status: BashScript;
  /** The user that runs `status`, `kill`, `unreplicated` and `empty`. */
  readonly user: string | null;
  /** The service that is, or starts, the database server. */
  readonly service: string | null;
  /**
   * The script that kills the server. If it is null, `service` is killed. The canary's database has at least one of the
   * two.
   */
  readonly kill: BashScript | null;
  /** The data folder, and the user who owns it. */
  readonly data: { readonly path: string; readonly user: string | null } | null;
  /** The program that writes the data. Set only together with `data`. */
  readonly writtenBy: string | null;
  readonly words: ProductRoleNames;
  /** The TCP ports for peers and for clients, which can be the same. */
  readonly ports: { readonly peers: number; readonly clients: number | null } | null;
  /** Only for `majority`: whether the members elect no leader. */
  readonly leaderless: boolean;
  /** Only for `majority`: whether every server accepts writes and forwards them to the leader. */
  readonly forwardsWrites: boolean;
  /** Only for `majority`: `freezes` if clients can still write without a quorum, but no failover takes place. */
  readonly withoutQuorum: 'freezes' | null;
  /** Only for `primary`: the failover manager, or null if failover is manual. */
  readonly promotedBy: {
    readonly title: string;
    /** The id of a `majority` database whose quorum it needs. */
    readonly needs: string | null;
    /** Whether it always promotes the newest available replica. */
    readonly choosesNewest: boolean;
    /** The file that tells a replaced primary, at its start, which server to follow. */
    readonly followFile: string | null;
  } | null;
  /** Only with `promote`: stops a primary from acknowledging writes. */
  readonly holdWrites: BashScript | null;
  /** Undoes `holdWrites`. Either both are set or neither. */
  readonly releaseWrites: BashScript | null;
  /** Only for `primary`: prints a line for each part of a node's data that is not replicated. */
  readonly unreplicated: BashScript | null;
  /**
   * Only for `primary`: how to tell whether the server stores its data on disk. Each pair is the path of a file, and
   * the start of a line that the file contains if it does, e.g. `/etc/server.conf` and `persist yes`.
   */
  readonly onDisk: readonly (readonly [string, string])[] | null;
  /** Only for `majority`: where a server stores the members of its cluster, and the script that prints them. */
  readonly stored: { readonly files: readonly string[]; readonly status: BashScript } | null;
  /** Only for `primary`: succeeds if the server on a node holds no data. */
  readonly empty: BashScript | null;
  /**
   * Runs on the primary. If the failover manager intends to replace that primary although it is running, the script
   * prints the reason.
   */
  readonly givenUp: BashScript | null;
  /** The unit of `index` in the status line. */
  readonly indexCounts: 'bytes' | null;
  readonly forecast: FaultReactions | null;
  /**
   * Only for `primary` without `promotedBy`: the id of the action that promotes the node it runs on. That action has
   * `on: node`.
   */
  readonly promote: string | null;
}

/** One entry of `ports`: a name for a port in packet captures. */
export interface FilePort {
  readonly port: number;
  readonly transport: 'TCP' | 'UDP';
  readonly name: string;
}

/**
 * One entry of `logs`. It deliberately has no patterns for times and levels, because an untrusted regular expression
 * would run in Quorate's process.
 */
export interface FileLog {
  readonly name: string;
  /** The absolute path in the node. */
  readonly path: string;
  /** Set if only this user may read it. */
  readonly user: string | null;
}

/** One step of a list such as `bootstrap`, or of an action: a script and the nodes on which it runs. */
export interface FileStep {
  /** Whether the step is a precondition check: it changes nothing, and its failure refuses the operation. */
  readonly check: boolean;
  readonly title: string;
  readonly run: BashScript;
  /**
   * One sentence on what a step of `bootstrap` or `join` does. The recipe of an older lab lacks this and the next two.
   */
  readonly explanation?: string;
  /** Succeeds if the step's result exists, and then prints what the step saves. */
  readonly done?: BashScript | null;
  /** Whether the step only reads or waits, so that it is no step of the product's guide. */
  readonly readOnly?: boolean;
  /**
   * Where the step runs:
   * - `node`: the node that the operation is about. In an action on the whole lab, that is one working member.
   * - `peer`: one working member, other than that node if possible. In `bootstrap`: once, on the first founder.
   * - `leader`: the leader of {@link getMainDatabase}.
   * - `others`, `all`: the running members, without or with that node, one after the other. Not allowed in `prepare`
   *   and `bootstrap`.
   */
  readonly on: 'node' | 'peer' | 'leader' | 'others' | 'all';
  readonly user: string | null;
  /**
   * The name of the variable in which later steps of the run get this step's output. Not allowed with `others` or
   * `all`.
   */
  readonly save: string | null;
  /**
   * Whether the step is retried after a failure, until `timeout`. A list means: only if its output contains one of
   * these texts.
   */
  readonly retry: boolean | readonly string[];
  /** The timeout of the step, in seconds. */
  readonly timeout: number;
}

/** The possible effects of an action on the replicas, which decide how it is checked for data loss. */
export const actionEffects = ['none', 'promotes node', 'promotes any', 'replaces node', 'ends split'] as const;
/** The effect of an action on the replicas. */
export type ActionEffect = (typeof actionEffects)[number];

/** One entry of `actions`: an operation that users can start on a lab or node. */
export interface FileAction {
  readonly id: string;
  readonly title: string;
  readonly help: string;
  readonly group: string;
  readonly on: 'lab' | 'node';
  /** Tells the user which node to choose, e.g. `The replica to promote.` */
  readonly whichNode: string | null;
  /**
   * The action's settings, which its steps get as variables. Their names differ from those of the recipe's settings.
   */
  readonly settings: readonly Parameter[];
  /** The id of a database that must accept writes for the action to be offered. */
  readonly needs: string | null;
  /** Describes the data that the action erases, for the confirmation prompt. */
  readonly loses: string | null;
  /**
   * The problem that the action repairs. At most one action has each value, and it has `on: node`. After the action for
   * `old primary`, the node on which it ran replicates from `$leader`.
   */
  readonly repairs: 'server' | 'old primary' | 'quorum' | null;
  readonly onlyReads: boolean;
  /** The effect as written in the file. {@link getActionEffect} adds what other keys imply. */
  readonly effect: ActionEffect | null;
  /** The steps; at least one. */
  readonly steps: readonly FileStep[];
}

/**
 * The key `upgrade`: how a running node is upgraded from the image built with `VERSION=previous` to the version of the
 * usual image.
 */
export interface FileUpgrade {
  /** The prefix of `version` in the status line before the upgrade. */
  readonly from: string;
  /** That prefix after the upgrade. */
  readonly to: string;
  readonly install: BashScript;
  readonly steps: readonly FileStep[];
  /** The reason why the leader must be upgraded last, or null if any order works. */
  readonly leaderLast: string | null;
}

/** The key `recoverQuorum`: how one surviving node continues without the others. */
export interface FileRecovery {
  readonly steps: readonly FileStep[];
  /**
   * How to read the log of the main database, if that database is of the kind `majority`. Null if the replicas cannot
   * be compared.
   */
  readonly log: {
    readonly folder: string;
    /** Prints the index of the last write in a copy of the folder. */
    readonly lastWrite: BashScript;
  } | null;
}

/** The key `data`: the scripts that save the main database to a file, and load such a file. */
export interface FileData {
  readonly accepts: readonly DataFeature[];
  readonly save: BashScript;
  /** Tests whether a file can be loaded. */
  readonly check: BashScript;
  /** Does the slow part of a load, without clients seeing it. */
  readonly prepare: BashScript | null;
  /** Replaces the data. If there are `switch` steps, it runs on every member. */
  readonly load: BashScript;
  /** Always runs last, and removes what the other scripts have left. */
  readonly discard: BashScript | null;
  /** Quorate's helper programs that an older image lacks, by name. This is not a YAML key. */
  readonly programs?: ReadonlyMap<string, string>;
  /** The steps that make the members use the loaded data. */
  readonly switch: readonly FileStep[];
  readonly user: string | null;
}

/**
 * The key `canary`: the scripts of the test client. They can run on any node. For a yes/no question, exit code 0 means
 * yes.
 */
export interface FileCanary {
  readonly database: string;
  /** The number of seconds within which writes are expected to work again after the leader is lost. */
  readonly failover: number;
  readonly user: string | null;
  /** Runs before the first write of each drill. It must also succeed if it has run before. */
  readonly prepare: BashScript | null;
  /** Stores the number `$n` under the name `$drill`, as a client on this node would. It finds the server by itself. */
  readonly write: BashScript;
  /** Texts in the output of a failed write that prove that it was not stored. */
  readonly refused: readonly string[];
  /** Tests whether the replica on this node has `$n` for `$drill`. */
  readonly has: BashScript;
  /** Prints a line `DRILL N` for each stored write of all drills, as a client on this node reads them. */
  readonly list: BashScript;
  /** Removes the writes of `$drill`. It also succeeds if there are none. */
  readonly remove: BashScript;
  /** Tests whether the server at the address `$server` would accept a write from this node. It commits nothing. */
  readonly probe: BashScript | null;
  /** Tests whether the follower at `$server` accepts a client connection from this node. */
  readonly probeFollower: BashScript | null;
  /** Prints a checksum of the replica on this node, excluding the canary's writes. */
  readonly digest: BashScript | null;
}

/**
 * One entry of `tests`: a state that `quorate recipe test` produces, and the headline that it expects. At most one of
 * `do` and `run` is set.
 */
export interface FileTest {
  readonly title: string;
  /** The number of nodes, or null for the recipe's default. */
  readonly nodes: number | null;
  /** Valid values for some of the recipe's settings. */
  readonly set: Readonly<Record<string, Setting>>;
  /** The id of the action that produces the state. */
  readonly do: string | null;
  /** Valid values for some settings of that action. */
  readonly with: Readonly<Record<string, Setting>>;
  /** The script that produces the state. */
  readonly run: BashScript | null;
  /**
   * Where `run` runs. It is also the node for the actions `do` and `repair`, if they need one. `follower` means any one
   * follower.
   */
  readonly on: 'leader' | 'follower' | 'followers' | 'all';
  /** The id of an action that makes the lab healthy again. */
  readonly repair: string | null;
  readonly expect: ExpectedVerdict;
}

/**
 * Returns the recipe's main database, whose leader is `$leader`: the one that the canary writes to, otherwise the
 * first.
 */
export function getMainDatabase<D extends Pick<FileDatabase, 'id'> = FileDatabase>({
  databases,
  canary,
}: {
  readonly databases: readonly D[];
  readonly canary: { readonly database: string } | null;
}): D {
  const main = databases.find(({ id }) => id === canary?.database) ?? databases[0];
  if (main === undefined) throw new Error('A checked recipe has a database.');
  return main;
}

/**
 * Returns what an action does to the replicas, from its `effect` or from what other keys imply. `unknown` means that
 * the recipe does not say, so the action may change the primary.
 */
export function getActionEffect(
  { databases }: Pick<RecipeFile, 'databases'>,
  action: FileAction,
): ActionEffect | 'unknown' {
  if (databases.some(({ promote }) => promote === action.id)) return 'promotes node';
  if (action.repairs === 'old primary') return 'replaces node';
  if (action.effect !== null) return action.effect;
  if (action.repairs === 'server') return action.loses === null ? 'none' : 'replaces node';
  // A `majority` database elects its leader itself, so no action can promote a replica with old data.
  return action.onlyReads || databases.every(({ kind }) => kind === 'majority') ? 'none' : 'unknown';
}

/** An entry under `timers`. */
export interface FileTimer {
  readonly name: string;
  /** In milliseconds. */
  readonly default: number;
  readonly read: BashScript;
  readonly setting: string | null;
  /** A command that Quorate only displays. */
  readonly restore: string | null;
  readonly perNode: boolean;
}

/** The value of the key `application`. */
export interface FileApplication {
  /** Prints the environment variables of a client node. */
  readonly variables: BashScript;
  readonly proxy: {
    readonly title: string;
    /** The key of the boolean setting that turns it on. Null if it is always on. */
    readonly when: string | null;
    readonly run: BashScript;
    readonly ready: BashScript;
  } | null;
}

/** The key `config`: how the product gets the parameters that a lab sets. */
export interface FileConfig {
  readonly about: string;
  readonly example: string;
  readonly reserved: readonly ReservedPattern[];
  readonly set: BashScript;
  readonly check: BashScript | null;
}
