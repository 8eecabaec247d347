import type { Remedy, Warning } from './advice.ts';
import type { Millis, Setting } from './common.ts';
import type { Database } from './database.ts';
import type { Entities, LabConnection, LabState, Logical, Member, Network, Node, Tunnel } from './lab.ts';
import type { RecipeVersion } from './recipe-folder.ts';

/** The state of a lab at one moment, and what follows from it. */
export interface Lab {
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
  readonly nodes: readonly Node[];
  /** The networks between the nodes. */
  readonly networks: readonly Network[];
  readonly tunnels: readonly Tunnel[];
  readonly members: readonly Member[];
  /** Each replicated database, with its replicas. */
  readonly databases: readonly Database[];
  /** OVN's logical network. Its lists are empty for other products. */
  readonly logical: Logical;
  /** The product's objects, e.g. instances or resources. Null if it has none. */
  readonly entities: Entities | null;
  /**
   * Settings of the whole cluster as they are now, in the product's words, e.g. `cluster.max_voters`. Missing if it has
   * none, or they are unknown.
   */
  readonly config?: Readonly<Record<string, string>>;
  /** How to connect from your computer. Missing if the recipe does not say, or no member runs. */
  readonly connections?: readonly LabConnection[];
  readonly warnings: readonly Warning[];
  /**
   * Set if some checks had not finished when `inspect` timed out, so a warning may be missing. The headline is not
   * green then.
   */
  readonly unsettled?: true;
  /** Set if a challenge hides all that the product reports. Only what the engine knows is left. */
  readonly concealed?: true;
  /** When this view was made. */
  readonly at: Millis;
  /** Where it runs, e.g. `podman`. Only set while several engines are in use. */
  readonly place?: string;
  /** The command of the engine in `place`, e.g. `docker --context far`; null while it does not respond. */
  readonly cli?: string | null;
  /** Whether clients can write, and which nodes the lab can lose now. */
  readonly verdict: Verdict;
  /** The text of `verdict`. */
  readonly headline: {
    /** E.g. `Can lose any 1 node`. */
    readonly text: string;
    /** The second line. Can be empty. */
    readonly detail: string;
    readonly mark: Mark;
  };
}

/** A lab, with what repairs it and how it was deployed. */
export interface Inspection extends Lab {
  /** Alternatives that repair the lab, the least destructive first. */
  readonly repairs: readonly {
    /** The command line that does it. */
    readonly command: string;
    readonly remedy: Remedy;
  }[];
  /** The actions in `then:` of the lab file, and whether they have run. Missing if there are none. */
  readonly followUps?: readonly FollowUp[];
  /** Missing if its recipe is built in. */
  readonly recipe?: InspectedRecipe;
}

/** A lab in a list. */
export interface LabSummary {
  readonly name: string;
  readonly recipe: string;
  readonly recipeTitle: string;
  readonly createdAt: Millis | null;
  readonly nodes: readonly Pick<Node, 'name' | 'state' | 'cut' | 'aside' | 'entry' | 'outside' | 'host'>[];
  /** From the last observation. Empty if there was none. */
  readonly databases: readonly Database[];
  readonly state: LabState;
  readonly runId: string | null;
  /** Who deployed it, e.g. `anna@laptop`. Missing for labs of earlier versions. */
  readonly owner?: { readonly name: string; readonly isYou: boolean };
  readonly warnings: readonly Warning[];
  /** Where it runs, e.g. `podman`. Only set while several engines are in use. */
  readonly place?: string;
  readonly verdict: Verdict;
}

/**
 * The status icon in the app. `ok`: a check. `warn`: a triangle. `danger`: an octagon. `run`: an arc. `todo`: a dot.
 * `stopped`: a square.
 */
export type Mark = 'ok' | 'warn' | 'danger' | 'run' | 'todo' | 'stopped';

/** What a lab can lose now. */
export interface Verdict {
  /** The headline, e.g. `Can lose any 1 node`. Its wording can change. */
  readonly text: string;
  /** Its second line. Can be empty. */
  readonly detail: string;
  /** `ok` is green, `warn` amber and `danger` red. With the others, the lab is starting, stopped or not known. */
  readonly mark: Mark;
  /** How many members can fail at once, whichever they are, so that clients can still write. */
  readonly margin: number;
  /** The running members whose loss, one at a time, would not stop writes. */
  readonly expendable: readonly string[];
  /**
   * Every node and server works, clients can write, and no warning reports a fault. The lab can still be too small to
   * lose a node.
   */
  readonly healthy: boolean;
}

/** The complete input of a deploy, with all defaults. Also stored in the label `io.quorate.spec`. */
export interface LabRequest {
  /** Name of the lab. */
  readonly name: string;
  /** E.g. `ovn-raft`. */
  readonly recipe: string;
  /** If the recipe is a folder: the SHA-256 of the version that the lab has. */
  readonly recipeVersion?: string;
  /** Number of nodes at the deploy. */
  readonly nodes: number;
  /** Memory limit of each node. */
  readonly memoryMiB: number;
  /** The settings of the recipe. */
  readonly settings: Readonly<Record<string, Setting>>;
  /** Where it runs, e.g. `podman`. Missing if nothing was chosen. */
  readonly on?: string;
  /** On an Incus cluster: its nodes are virtual machines instead of containers. */
  readonly vm?: true;
  /** Actions to run once the lab is healthy. The nodes store which of them have run. */
  readonly then?: readonly NextAction[];
}

/** An action with its node and all its settings. */
export interface NextAction {
  /** The action, e.g. `max-voters`. */
  readonly do: string;
  /** Its node. Missing if it is for the whole lab. */
  readonly on?: string;
  /** Its settings. */
  readonly with: Readonly<Record<string, Setting>>;
}

/** An action that runs after a deploy, and its state. */
export interface FollowUp extends NextAction {
  /** The action's title, e.g. `Set cluster.max_voters`. */
  readonly title: string;
  /**
   * `begun`: interrupted. `left`: skipped by the user. `unknown`: the lab is complete, but its nodes have no record of
   * whether the action has run.
   */
  readonly state: 'todo' | 'begun' | 'done' | 'left' | 'unknown';
}

/** The recipe of a lab, if that is a folder. */
export interface InspectedRecipe {
  /** Missing if the recipe cannot be read. */
  readonly version?: RecipeVersion;
  /** Why it cannot be read. The lab is not observed then. */
  readonly problem?: string;
  /**
   * A sentence about a change since the deploy: the recipe's folder has changed or is gone, or a new lab would get
   * another version.
   */
  readonly changed?: string;
}
