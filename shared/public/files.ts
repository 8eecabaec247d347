import type { Setting } from './common.ts';
import type { NextAction } from './inspection.ts';

/** A validation error in the file of a walkthrough. */
export interface Problem {
  /** Counted from 1. */
  readonly line: number;
  readonly column: number;
  readonly message: string;
  readonly fix?: string;
}

/** A validation error in a file, or in the folder of a recipe. */
export interface FileProblem extends Problem {
  /** Only for a recipe: the file with the error, relative to the recipe's folder, e.g. `recipe.yaml`. */
  readonly file?: string;
}

/** A walkthrough, with the user's progress. */
export interface WalkthroughCard {
  /** E.g. `first-lab`. For a walkthrough that the user has written, the absolute path of its file. */
  readonly name: string;
  readonly title: string;
  readonly summary: string;
  readonly minutes: number;
  /** The lab that the walkthrough begins with. */
  readonly needs: Omit<LabFile, 'name' | 'vm'>;
  readonly recipeTitle: string;
  /** The title of the part of the course that it belongs to. Missing for a walkthrough that the user has written. */
  readonly group?: string;
  /** Titles of the steps. */
  readonly steps: readonly string[];
  /** Whether it is part of Quorate. */
  readonly shipped: boolean;
  /** Null if it was never started. */
  readonly progress: CardProgress | null;
}

/** The user's progress in a walkthrough. */
export interface CardProgress {
  /** The lab in which the walkthrough was last used. Null if that lab no longer exists. */
  readonly lab: string | null;
  /** Number of steps that are done. */
  readonly done: number;
  /** Index of the step that was last shown. */
  readonly at: number;
}

/** A lab as a lab file describes it. Missing keys have their defaults. */
export interface LabFile {
  /** The name of a recipe, or the path of a recipe folder. */
  readonly recipe: string;
  /** For a recipe folder: its SHA-256 hash. */
  readonly recipeVersion?: string;
  readonly name?: string;
  readonly nodes?: number | string;
  /** The zone of each node, in the order of their numbers. `default` stands for no zone. */
  readonly zones?: readonly string[];
  readonly memoryMiB?: number | string;
  readonly settings?: Readonly<Record<string, Setting>>;
  /** The engine target, e.g. `podman`. */
  readonly on?: string;
  /** On an Incus cluster: whether the nodes are virtual machines. */
  readonly vm?: boolean;
  /** The actions to run once the lab is healthy. `do` is the action, `on` its node, and `with` its settings. */
  readonly then?: readonly {
    readonly do: string;
    readonly on?: string;
    readonly with?: Readonly<Record<string, Setting>>;
  }[];
}

/** How a lab file differs from its lab. */
export interface LabChanges {
  readonly lab: string;
  /**
   * The differences that can only be applied by deploying a new lab, each with its value in the `lab` and in the
   * `file`.
   */
  readonly needsReplace: readonly {
    /** E.g. `settings.transport`, `then.2`. */
    readonly key: string;
    readonly lab: Setting | null;
    readonly file: Setting | null;
  }[];
  /** Number of nodes to add. */
  readonly add: number;
  /** The zone of each node to add. Missing if the file has no zones. */
  readonly addZones?: readonly string[];
  /** The nodes to remove. */
  readonly remove: readonly string[];
  /** The actions to run after nodes have been added or removed. */
  readonly actions: readonly NextAction[];
  /**
   * Set if the lab was deployed from another version of the recipe: the hash of the version that the file names now.
   */
  readonly otherVersion?: string;
}

/** The result of validating a file: what kind it is, and everything that is wrong with it. */
export interface CheckedFile {
  readonly file: string;
  /** Null if Quorate does not read such files. */
  readonly kind: 'lab file' | 'preseed' | 'walkthrough' | 'experiment' | 'recipe' | null;
  readonly problems: readonly FileProblem[];
  /** Parts that may be read differently from what the author meant. The file can still be used. */
  readonly warnings: readonly FileProblem[];
  /** What was assumed about the file, e.g. its encoding. */
  readonly notes: readonly string[];
}

/** The result of running one step of a walkthrough automatically. */
export interface StepReport {
  /** The step's title. */
  readonly step: string;
  /** The number of commands in the step. */
  readonly commands: number;
  /** The number of checks in the step. */
  readonly checks: number;
  readonly seconds: number;
  /** The commands and checks that failed, with their lines in the file. */
  readonly faults: readonly { readonly line: number; readonly message: string }[];
}
