import type { DataFeature } from '../../../../shared/model/data.ts';
import type { RoleWords } from '../../../../shared/model/database.ts';
import type { Connection } from '../../../../shared/model/recipe.ts';
import type { Parameter, Setting } from '../../../../shared/model/request.ts';
import type { Need } from '../../../engines/specs.ts';
import type { Expected, Trouble } from '../../recipes/troubles/trouble.ts';

/** The file in a recipe's folder. The first name is the usual one. */
export const recipeFileNames = ['recipe.yaml', 'recipe.yml'] as const;

/** Size of the largest `recipe.yaml`, in bytes. A lab carries it in a label. */
export const largestRecipeFile = 48 * 1024;

/** A script for `bash -eu -o pipefail -c` in a node. Values reach it only as the variables of `variables.ts`. */
export type Script = string;

/**
 * A checked `recipe.yaml` with all defaults. Its maps are lists here, in the order of the file. Every name that refers
 * to another part exists. Apart from scripts, its texts have one line, a limited length and no control characters.
 * `keys.ts` describes each key for authors.
 */
export interface RecipeFile {
  readonly format: 1;
  readonly name: string;
  readonly title: string;
  readonly summary: string;
  readonly purpose: string | null;
  /** `min` only limits labs that form a cluster. */
  readonly nodes: { readonly default: number; readonly min: number; readonly max: number };
  readonly memoryMiB: number;
  readonly needs: readonly { readonly need: Need; readonly reason: string }[];
  readonly settings: readonly Parameter[];
  readonly services: readonly FileService[];
  /** At least one. */
  readonly databases: readonly FileDatabase[];
  /** For the shell of the user's own machine. Quorate only shows these commands. */
  readonly connect: readonly Connection[];
  /** Names for captures, apart from the ports of databases. */
  readonly ports: readonly FilePort[];
  /** Log files, apart from the output of services. */
  readonly logs: readonly FileLog[];
  /** Names of the product's programs: letters, digits, `_`, `.` and `-`. */
  readonly programs: readonly string[];
  /** For every new node. */
  readonly prepare: readonly FileStep[];
  /** The nodes that run `bootstrap`. Always `all` without `join`. */
  readonly founders: 'first' | 'all';
  /** At least one step. */
  readonly bootstrap: readonly FileStep[];
  /** Empty if nodes cannot be added and removed. */
  readonly join: readonly FileStep[];
  /** Before the container of a node is removed. */
  readonly leave: readonly FileStep[];
  /** After that. None of these steps is `on: node`. */
  readonly forget: readonly FileStep[];
  readonly actions: readonly FileAction[];
  readonly upgrade: FileUpgrade | null;
  readonly recoverQuorum: FileRecovery | null;
  readonly data: FileData | null;
  /** Without it, the recipe has no drills, proofs or experiments. */
  readonly canary: FileCanary | null;
  readonly console: readonly string[];
  readonly tests: readonly FileTest[];
  readonly causes: readonly FileCause[];
  /** Only its own. */
  readonly troubles: readonly Trouble[];
}

/** Id of the action that every recipe with services has. */
export const startServicesId = 'start-services';

/** An error of the product, and what to do about it. It has at most one of `repair` and `command`. */
export interface FileCause {
  /** For `shared/text/matches.ts`. */
  readonly pattern: readonly string[];
  readonly sentence: string;
  /** Id of an action, or of the removal of a member. */
  readonly repair: string | null;
  /** For the node with the problem. */
  readonly command: string | null;
}

/** A program that the node's supervisor runs, once a step has enabled it. Its output is a log of the same name. */
export interface FileService {
  readonly name: string;
  readonly run: Script;
  /** Null for root, here and in the other parts. */
  readonly user: string | null;
}

export interface FileDatabase {
  readonly id: string;
  readonly title: string;
  readonly short: string;
  /** Beside the title, e.g. `Raft`. */
  readonly label: string;
  readonly kind: 'majority' | 'primary';
  /** Prints the status line. */
  readonly status: Script;
  /** Of `status`, `kill`, `unreplicated` and `empty`. */
  readonly user: string | null;
  /** The service that is, or starts, its server. */
  readonly service: string | null;
  /** Kills its server. Null: kill `service`. The canary's database has at least one of the two. */
  readonly kill: Script | null;
  /** The folder with its files. `user`: its owner. */
  readonly data: { readonly path: string; readonly user: string | null } | null;
  /** See `DiskPart.writtenBy`. Only with `data`. */
  readonly writtenBy: string | null;
  readonly words: RoleWords;
  /** TCP. Both can be the same port. */
  readonly ports: { readonly peers: number; readonly clients: number | null } | null;
  /** Only for `majority`. */
  readonly leaderless: boolean;
  /** Only for `majority`: every server takes writes and passes them to the leader. */
  readonly forwardsWrites: boolean;
  /** Only for `majority`. */
  readonly withoutQuorum: 'freezes' | null;
  /**
   * Only for `primary`. Null if a person promotes. `needs`: id of a `majority` database. `choosesNewest`: it never
   * promotes a copy while it could promote a newer one.
   */
  readonly promotedBy: {
    readonly title: string;
    readonly needs: string | null;
    readonly choosesNewest: boolean;
  } | null;
  /** Only with `promote`, and both or none: makes a primary acknowledge no writes, and undoes that. */
  readonly holdWrites: Script | null;
  readonly releaseWrites: Script | null;
  /** Only for `primary`: prints a line for each part of the data on a node that no other copy gets. */
  readonly unreplicated: Script | null;
  /**
   * Only for `primary`: paths, each with the first words of a line that the file has if the server starts with its
   * writes.
   */
  readonly onDisk: readonly (readonly [string, string])[] | null;
  /** Only for `primary`: succeeds if the server on a node holds no data. */
  readonly empty: Script | null;
  /** Prints why the manager wants to replace the primary on this node, although it runs. */
  readonly givenUp: Script | null;
  /** What the `index` of its status counts. */
  readonly indexCounts: 'bytes' | null;
  /** Only for `primary` without `promotedBy`: id of the action that promotes its node. It has `on: node`. */
  readonly promote: string | null;
}

export interface FilePort {
  readonly port: number;
  readonly transport: 'TCP' | 'UDP';
  readonly name: string;
}

/** It has no patterns for times and levels: a stranger's regular expression would run in Quorate's process. */
export interface FileLog {
  readonly name: string;
  /** Absolute. */
  readonly path: string;
  /** Set if only this user may read it. */
  readonly user: string | null;
}

export interface FileStep {
  /** It changes nothing, and its failure refuses the operation. */
  readonly check: boolean;
  readonly title: string;
  readonly run: Script;
  /**
   * - `node`: the node in question. In an action of the whole lab, that is one working member.
   * - `peer`: one working member, not the node in question if there is another. In `bootstrap`: once, on the first
   *   founder.
   * - `leader`: of {@link mainDatabase}.
   * - `others`, `all`: the running members without or with the node in question, one after the other. Not in `prepare`
   *   and `bootstrap`.
   */
  readonly on: 'node' | 'peer' | 'leader' | 'others' | 'all';
  readonly user: string | null;
  /** Name of the variable that has its output in the later steps of the run. Never with `others` or `all`. */
  readonly save: string | null;
  /**
   * Whether it is repeated after a failure, until `timeout`. A list: only if its output contains one of these texts.
   */
  readonly retry: boolean | readonly string[];
  /** In seconds. */
  readonly timeout: number;
}

/** What an action does to the copies of the data. */
export const effects = ['none', 'promotes node', 'promotes any', 'replaces node', 'ends split'] as const;
export type Effect = (typeof effects)[number];

export interface FileAction {
  readonly id: string;
  readonly title: string;
  readonly help: string;
  readonly group: string;
  readonly on: 'lab' | 'node';
  readonly whichNode: string | null;
  /** Variables of its steps. Their names differ from those of the recipe's settings. */
  readonly settings: readonly Parameter[];
  /** Id of a database that must take writes. */
  readonly needs: string | null;
  /** The data that it erases, for the question before it runs. */
  readonly loses: string | null;
  /** At most one action has each value, and it has `on: node`. `old primary`: its node follows `$leader` afterwards. */
  readonly repairs: 'server' | 'old primary' | 'quorum' | null;
  readonly onlyReads: boolean;
  /** As it is written. {@link effectOf} adds what follows from other keys. */
  readonly effect: Effect | null;
  /** At least one. */
  readonly steps: readonly FileStep[];
}

/** From the image that is built with `VERSION=previous` to the usual one, in a running node. */
export interface FileUpgrade {
  /** How the `version` of status lines begins, before and after. */
  readonly from: string;
  readonly to: string;
  readonly install: Script;
  readonly steps: readonly FileStep[];
  /** Why the leader comes last. Null if any order is right. */
  readonly leaderLast: string | null;
}

/** How one node goes on without the others. */
export interface FileRecovery {
  readonly steps: readonly FileStep[];
  /** For the main database, if it has votes. Without it, its copies cannot be compared. */
  readonly log: { readonly folder: string; readonly lastWrite: Script } | null;
}

/** See `DataScripts`. They are for the main database. */
export interface FileData {
  readonly accepts: readonly DataFeature[];
  readonly save: Script;
  readonly check: Script;
  readonly prepare: Script | null;
  readonly load: Script;
  readonly discard: Script | null;
  /** Not a key of the file: the programs that an older image lacks, by their names. */
  readonly programs?: ReadonlyMap<string, string>;
  readonly switch: readonly FileStep[];
  readonly user: string | null;
}

/** The test client. Its scripts can run on any node. Exit code 0 means yes. */
export interface FileCanary {
  readonly database: string;
  /** Seconds within which writes work again after the leader is lost. */
  readonly failover: number;
  readonly user: string | null;
  /** Before the first write of each drill. It must also succeed if it has run before. */
  readonly prepare: Script | null;
  /** Stores `$n` for `$drill` as a client on this node would. It finds the server itself. */
  readonly write: Script;
  /** Texts in the output of a failed write that prove that it was not stored. */
  readonly refused: readonly string[];
  /** Whether the copy on this node has `$n` for `$drill`. */
  readonly has: Script;
  /** Prints a line `DRILL N` for each stored write of all drills, as a client on this node reads them. */
  readonly list: Script;
  /** Removes the writes of `$drill`. It also succeeds if there are none. */
  readonly remove: Script;
  /** Whether the server at the address `$server` would accept a write from this node. It commits nothing. */
  readonly probe: Script | null;
  /** Whether the follower at `$server` lets in a client of this node. */
  readonly probeFollower: Script | null;
  /** Prints what changes with the data of the copy on this node, apart from the canary's writes. */
  readonly digest: Script | null;
}

/** A state for `quorate recipe test`. It has at most one of `do` and `run`. */
export interface FileTest {
  readonly title: string;
  /** Null: the default of the recipe. */
  readonly nodes: number | null;
  /** Valid values for some of the recipe's settings. */
  readonly set: Readonly<Record<string, Setting>>;
  /** Id of an action. */
  readonly do: string | null;
  /** Valid values for some settings of that action. */
  readonly with: Readonly<Record<string, Setting>>;
  readonly run: Script | null;
  /** Where `run` runs, and the node of `do` and `repair` if they need one. `follower`: any one. */
  readonly on: 'leader' | 'follower' | 'followers' | 'all';
  /** Id of an action that makes the lab healthy again. */
  readonly repair: string | null;
  readonly expect: Expected;
}

/** The database whose leader is `$leader`: that of the canary, or the first. */
export function mainDatabase<D extends Pick<FileDatabase, 'id'> = FileDatabase>({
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

/** What an action does to the copies. `unknown`: the recipe does not say, and it may change a primary. */
export function effectOf({ databases }: Pick<RecipeFile, 'databases'>, action: FileAction): Effect | 'unknown' {
  if (databases.some(({ promote }) => promote === action.id)) return 'promotes node';
  if (action.repairs === 'old primary') return 'replaces node';
  if (action.effect !== null) return action.effect;
  if (action.repairs === 'server') return action.loses === null ? 'none' : 'replaces node';
  return action.onlyReads || databases.every(({ kind }) => kind === 'majority') ? 'none' : 'unknown';
}
