import type { CaptureRequest } from '../model/capture.ts';
import type { DrillParameters } from '../model/drill.ts';
import type { LinkInput, Partition } from '../model/link.ts';
import type { LabRequest, RequestInput } from '../model/request.ts';
import type { NodeAction } from '../model/node-action.ts';
import type { Privilege } from '../model/recipe.ts';
import { plural } from '../text/sentences.ts';
import type { DiskFault } from '../model/disk.ts';

/**
 * A walkthrough: text that teaches something on a real lab, with commands to run and checks that see what was done. It
 * is written as one Markdown file (`docs/writing-walkthroughs.md`); these are its parts after parsing. They contain no
 * HTML, only the types below.
 */
export interface Walkthrough {
  readonly title: string;
  /** One sentence for the card on Home. */
  readonly summary: string;
  /** How long it takes, in minutes. */
  readonly minutes: number;
  readonly needs: LabNeeds;
  /**
   * Variables for nodes that are only known in a running lab. Each maps to the field that holds the node's name, e.g.
   * `$leader` to `databases.nb.quorum.leader`.
   */
  readonly find?: Readonly<Record<string, string>>;
  /** What the walkthrough has taught, for the summary at its end. Sentences that can contain `code`. */
  readonly learned?: readonly string[];
  readonly steps: readonly WalkthroughStep[];
}

/**
 * The lab that a walkthrough needs. The keys are those of lab files; settings that are not named can have any value.
 */
export type LabNeeds = Pick<RequestInput, 'recipe' | 'memoryMiB' | 'settings' | 'then' | 'on'> & {
  /** Set only if the walkthrough names the folder of its recipe. */
  readonly recipeVersion?: string | undefined;
  readonly nodes: number;
};

/** A lab of a walkthrough, with every privilege that its recipe can grant. */
export interface RequestedLab {
  readonly title: string;
  readonly needs: LabNeeds;
  readonly privileges: readonly Privilege[];
}

export interface WalkthroughStep {
  /** Unique in the walkthrough. Made from the title as GitHub makes anchors, e.g. `join-node-2`. */
  readonly id: string;
  readonly title: string;
  readonly blocks: readonly WalkthroughBlock[];
  /** The line of its heading in the file, counted from 1. */
  readonly line: number;
}

/** Text inside a paragraph, list item or cell. */
export type WalkthroughInline =
  | { readonly type: 'text'; readonly text: string }
  | { readonly type: 'code'; readonly text: string }
  | { readonly type: 'strong' | 'emphasis' | 'deleted'; readonly content: readonly WalkthroughInline[] }
  /** A web page (`https:` or `http:`). */
  | { readonly type: 'link'; readonly url: string; readonly content: readonly WalkthroughInline[] }
  /** Words that stand for something on the screen, which is highlighted while they are hovered or focused. */
  | { readonly type: 'pointer'; readonly to: PointerTarget; readonly content: readonly WalkthroughInline[] };

/**
 * Something on the screen, by its meaning: `#node-2`, `#leader-nb` (the node that leads it now), `#database-nb`,
 * `#verdict`.
 */
export type PointerTarget =
  | { readonly kind: 'node'; readonly node: string }
  | { readonly kind: 'leader' | 'database'; readonly database: string }
  | { readonly kind: 'verdict' };

export type WalkthroughBlock =
  | { readonly type: 'paragraph' | 'heading'; readonly content: readonly WalkthroughInline[] }
  | {
      readonly type: 'list';
      readonly ordered: boolean;
      /** The first number, if it is not 1. */ readonly start?: number;
      readonly items: readonly (readonly WalkthroughBlock[])[];
    }
  | { readonly type: 'quote'; readonly blocks: readonly WalkthroughBlock[] }
  | {
      readonly type: 'table';
      readonly head: readonly (readonly WalkthroughInline[])[];
      readonly rows: readonly (readonly (readonly WalkthroughInline[])[])[];
    }
  /** Text that is only shown, e.g. the output of a command. */
  | { readonly type: 'sample'; readonly text: string }
  | CommandBlock
  | { readonly type: 'checks'; readonly checks: readonly WalkthroughCheck[] }
  | QuestionBlock
  /** Folded until the learner opens it. It has a title if its summary is more than `Hint` or `Solution`. */
  | { readonly type: 'hint' | 'solution'; readonly title?: string; readonly blocks: readonly WalkthroughBlock[] };

export interface CommandBlock {
  readonly type: 'command';
  /** Unique in the walkthrough. */
  readonly id: string;
  /** The node it is typed on. Null for Quorate's own commands, which have an `action`. */
  readonly node: string | null;
  /** As written, e.g. `microovn cluster join $token`. It can have several lines. */
  readonly text: string;
  /** Its output is saved under this name, for `$NAME` in later commands. */
  readonly save: string | null;
  /** True if the command is meant to fail. */
  readonly fails: boolean;
  /** True if its effect is lost when the node restarts, so a snapshot cannot preserve it. */
  readonly volatile: boolean;
  readonly action: LabAction | null;
  readonly line: number;
}

/** What one of Quorate's own commands does with the lab. */
export type LabAction =
  /** Without a node, the action applies to all nodes. */
  | { readonly verb: 'node'; readonly action: NodeAction; readonly node: string | null }
  /** `node` can only be null, for all nodes, with the fault `power`. */
  | { readonly verb: 'disk'; readonly node: string | null; readonly fault: DiskFault; readonly force: boolean }
  | { readonly verb: 'add-member' }
  | { readonly verb: 'remove-member' | 'replace-member'; readonly node: string; readonly force: boolean }
  | {
      readonly verb: 'do';
      /** The id of an action of the recipe. */
      readonly id: string;
      readonly node: string | null;
      readonly settings: Readonly<Record<string, string>>;
    }
  | { readonly verb: 'drill'; readonly asked: DrillParameters }
  | { readonly verb: 'link'; readonly links: readonly LinkInput[]; readonly seconds?: number }
  | { readonly verb: 'partition'; readonly partition: Partition; readonly network?: string; readonly seconds?: number }
  | { readonly verb: 'heal' }
  /** Runs an experiment that ships with Quorate, or a random one from a seed. */
  | { readonly verb: 'experiment'; readonly source: { readonly shipped: string } | { readonly seed: number } }
  /** Starts the capture of the app, and does not wait for its end. */
  | { readonly verb: 'capture'; readonly request: CaptureRequest }
  /** Replaces the lab by a new one with the same name. */
  | { readonly verb: 'deploy'; readonly needs: LabNeeds };

export interface WalkthroughCheck {
  /** Unique in the walkthrough. */
  readonly id: string;
  /** The goal, e.g. `node-2 is a member`. */
  readonly content: readonly WalkthroughInline[];
  /** How it is checked, as written: `members.node-2.status = ONLINE`, or `node-1$ COMMAND`. */
  readonly condition: string;
  readonly line: number;
}

export interface QuestionBlock {
  readonly type: 'question';
  /** Unique in the walkthrough. */
  readonly id: string;
  readonly choices: readonly QuestionChoice[];
}

export interface QuestionChoice {
  readonly content: readonly WalkthroughInline[];
  /** The reason why it is right or wrong, shown once the choice was made; null if there is none. */
  readonly why: readonly WalkthroughInline[] | null;
  readonly right: boolean;
}

/** A validation error in a user's file, such as a walkthrough. */
export interface ValidationProblem {
  /** Counted from 1. */
  readonly line: number;
  readonly column: number;
  readonly message: string;
  readonly fix?: string;
}

/** A walkthrough on Home. */
export interface WalkthroughCard {
  /** How calls name it, e.g. `first-lab`. For a file of the user: its absolute path. */
  readonly name: string;
  readonly title: string;
  readonly summary: string;
  readonly minutes: number;
  readonly needs: LabNeeds;
  readonly recipeTitle: string;
  /** Title of its part of the course. Missing for a file of the user. */
  readonly group?: string;
  /** Titles of the steps. */
  readonly steps: readonly string[];
  /**
   * Whether the walkthrough is part of Quorate. The user has to confirm any other before it starts: see
   * `WalkthroughFile`.
   */
  readonly shipped: boolean;
  /** Null if it was never started. */
  readonly progress: CardProgress | null;
}

export interface CardProgress {
  /** The lab it was last used in. Null if that no longer exists. */
  readonly lab: string | null;
  /** Number of steps that are done. */
  readonly done: number;
  /** Index of the step that was last shown. */
  readonly at: number;
}

/**
 * The current contents of a walkthrough's file, for a preview, and for the confirmation before a third-party
 * walkthrough starts.
 */
export interface WalkthroughFile {
  /** Null if the file has validation errors. */
  readonly walkthrough: Walkthrough | null;
  readonly problems: readonly ValidationProblem[];
  /** Passages that may be read differently from what the author meant. The walkthrough can still be started. */
  readonly warnings?: readonly ValidationProblem[];
  readonly shipped: boolean;
  /** The labs that it deploys. Missing if it has validation errors. */
  readonly labs?: readonly RequestedLab[];
  /** Every command that the walkthrough offers, plus those that its checks run automatically (`byItself`), in order. */
  readonly commands: readonly { readonly on: string; readonly text: string; readonly byItself: boolean }[];
}

/** What was recorded in a lab, as the draft of a walkthrough. */
export interface WalkthroughDraft {
  readonly text: string;
  /** Absolute path of the file in which the draft is stored. */
  readonly path: string;
}

/** Lists the labs that a walkthrough uses, one after the other. Most have only one. */
export function listWalkthroughLabs({ needs, steps }: Walkthrough): readonly LabNeeds[] {
  return [needs, ...steps.flatMap((step) => listReplacementLabs(step))];
}

/** Lists the labs that the commands of a step deploy in place of the current one. */
export function listReplacementLabs({ blocks }: Pick<WalkthroughStep, 'blocks'>): readonly LabNeeds[] {
  return blocks.flatMap((block) => {
    if (block.type === 'hint' || block.type === 'solution') return listReplacementLabs(block);
    return block.type === 'command' && block.action?.verb === 'deploy' ? [block.action.needs] : [];
  });
}

/** Returns why a lab cannot be used for a walkthrough, e.g. `it has 3 nodes instead of 2`; null if it can. */
export function explainUnsuitableLab(needs: LabNeeds, request: LabRequest): string | null {
  if (request.recipe !== needs.recipe) return `its recipe is ${request.recipe} instead of ${needs.recipe}`;
  if (needs.recipeVersion !== undefined && request.recipeVersion !== needs.recipeVersion)
    return `it has another version of the recipe ${needs.recipe}`;
  if (request.nodes !== needs.nodes)
    return `it was deployed with ${request.nodes} ${plural(request.nodes, 'node', 'nodes')} instead of ${needs.nodes}`;
  const differingSetting = Object.entries(needs.settings ?? {}).find(
    ([key, value]) => String(request.settings[key]) !== String(value),
  );
  if (differingSetting === undefined) return null;
  const [key, value] = differingSetting;
  return `its setting ${key} is ${request.settings[key] ?? 'not set'} instead of ${value}`;
}
