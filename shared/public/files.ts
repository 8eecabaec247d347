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
  /** Only for a recipe: relative to its folder, e.g. `recipe.yaml`. */
  readonly file?: string;
}

/** A walkthrough, with the user's progress. */
export interface WalkthroughCard {
  /** E.g. `first-lab`. For a file of the user: its absolute path. */
  readonly name: string;
  readonly title: string;
  readonly summary: string;
  readonly minutes: number;
  /** The lab that it begins with. */
  readonly needs: Omit<LabFile, 'name' | 'vm'>;
  readonly recipeTitle: string;
  /** Title of its part of the course. Missing for a file of the user. */
  readonly group?: string;
  /** Titles of the steps. */
  readonly steps: readonly string[];
  /** Whether it is part of Quorate. */
  readonly shipped: boolean;
  /** Null if it was never started. */
  readonly progress: CardProgress | null;
}

/** How far the user has come. */
export interface CardProgress {
  /** The lab it was last used in. Null if that no longer exists. */
  readonly lab: string | null;
  /** Number of steps that are done. */
  readonly done: number;
  /** Index of the step that was last shown. */
  readonly at: number;
}

/** A lab as a lab file describes it. What is missing has its default. */
export interface LabFile {
  /** A name, or the path of a folder. */
  readonly recipe: string;
  /** The SHA-256 of a recipe that is a folder. */
  readonly recipeVersion?: string;
  readonly name?: string;
  readonly nodes?: number | string;
  readonly memoryMiB?: number | string;
  readonly settings?: Readonly<Record<string, Setting>>;
  /** Where it runs, e.g. `podman`. */
  readonly on?: string;
  /** On an Incus cluster: its nodes are virtual machines. */
  readonly vm?: boolean;
  /** Actions to run once the lab is healthy. */
  readonly then?: readonly {
    readonly do: string;
    readonly on?: string;
    readonly with?: Readonly<Record<string, Setting>>;
  }[];
}

/** How a lab file differs from its lab. */
export interface LabChanges {
  readonly lab: string;
  /** The differences that can only be applied by deploying a new lab. */
  readonly needsReplace: readonly {
    /** E.g. `settings.transport`, `then.2`. */
    readonly key: string;
    readonly lab: Setting | null;
    readonly file: Setting | null;
  }[];
  /** Number of nodes to add. */
  readonly add: number;
  /** The nodes to remove. */
  readonly remove: readonly string[];
  /** The actions to run after that. */
  readonly actions: readonly NextAction[];
  /** The hash of the recipe that the file names now, if the lab has another version. */
  readonly otherVersion?: string;
}

/** The result of validating a file: what kind it is, and everything that is wrong with it. */
export interface CheckedFile {
  readonly file: string;
  /** Null if Quorate does not read such files. */
  readonly kind: 'lab file' | 'preseed' | 'walkthrough' | 'experiment' | 'recipe' | null;
  readonly problems: readonly FileProblem[];
  /** Parts that may be read differently than you meant. The file can still be used. */
  readonly warnings: readonly FileProblem[];
  /** What was assumed about the file, e.g. its encoding. */
  readonly notes: readonly string[];
}

/** A step of a walkthrough that was played. */
export interface StepReport {
  /** Its title. */
  readonly step: string;
  readonly commands: number;
  readonly checks: number;
  readonly seconds: number;
  /** The commands and checks that did not work, with their lines in the file. */
  readonly faults: readonly { readonly line: number; readonly message: string }[];
}
