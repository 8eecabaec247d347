import type { CaptureRequest } from '../model/capture.ts';
import type { DrillParameters } from '../model/drill.ts';
import type { LinkInput, Partition } from '../model/link.ts';
import type { LabRequest, RequestInput } from '../model/request.ts';
import type { NodeAction } from '../model/node-action.ts';
import type { Privilege } from '../model/recipe.ts';
import { plural } from '../text/sentences.ts';
import type { DiskFault } from '../model/disk.ts';
import { formatZones } from '../model/zone-layout.ts';

/**
 * A walkthrough: text that teaches something on a real lab, with commands to run and checks that see what was done. It
 * is written as one Markdown file (`docs/writing-walkthroughs.md`); these are its parts after parsing. They contain no
 * HTML, only the types below.
 */
export interface Walkthrough {
  readonly title: string;
  /** One sentence for the walkthrough's entry on the home screen. */
  readonly summary: string;
  /** How long it takes, in minutes. */
  readonly minutes: number;
  readonly needs: LabNeeds;
  /**
   * Variables for nodes that are only known in a running lab. Each maps to the path of the field in the lab's view that
   * holds the node's name, e.g. `$leader` to `databases.nb.quorum.leader`.
   */
  readonly find?: Readonly<Record<string, string>>;
  /** What the walkthrough has taught, for the summary at its end. Sentences that can contain `code`. */
  readonly learned?: readonly string[];
  readonly steps: readonly WalkthroughStep[];
}

/**
 * The lab that a walkthrough needs. The keys are those of lab files: `then` lists the follow-ups, and `on` is the
 * engine target. Settings that are not named can have any value.
 */
export type LabNeeds = Pick<RequestInput, 'recipe' | 'memoryMiB' | 'settings' | 'then' | 'on'> & {
  /** Set only if the walkthrough names the folder of its recipe. */
  readonly recipeVersion?: string | undefined;
  readonly nodes: number;
  /** The zone of each node. */
  readonly zones?: readonly string[];
};

/** A lab that a walkthrough deploys, with all the privileges that its recipe may give to the nodes. */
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
  /** Text that refers to something on the screen. That thing is highlighted while the text is hovered or focused. */
  | { readonly type: 'pointer'; readonly to: PointerTarget; readonly content: readonly WalkthroughInline[] };

/**
 * Something on the screen. In Markdown: `#node-2`, `#leader-nb` (the node that currently leads the database `nb`),
 * `#database-nb`, or `#verdict` (the headline).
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
  /** Collapsed until the learner opens it. It has a title if its `<summary>` says more than `Hint` or `Solution`. */
  | { readonly type: 'hint' | 'solution'; readonly title?: string; readonly blocks: readonly WalkthroughBlock[] };

export interface CommandBlock {
  readonly type: 'command';
  /** Unique in the walkthrough. */
  readonly id: string;
  /** The node on which the command is typed. Null for a `quorate` command. */
  readonly node: string | null;
  /** As written, e.g. `microovn cluster join $token`. It can have several lines. */
  readonly text: string;
  /**
   * The name of the variable that receives the output, for `$NAME` in later commands. Null if the output is not saved.
   */
  readonly save: string | null;
  /** True if the command is meant to fail. */
  readonly fails: boolean;
  /** True if the command's effect is lost when the node restarts, so that a snapshot cannot preserve it. */
  readonly volatile: boolean;
  /** The parsed form of a `quorate` command. Null for a command on a node. */
  readonly action: LabAction | null;
  readonly line: number;
}

/** A parsed `quorate` command: what it does to the lab. */
export type LabAction =
  /** If `node` is null, the action applies to all nodes. */
  | { readonly verb: 'node'; readonly action: NodeAction; readonly node: string | null }
  /** A null `node` means all nodes, and is only allowed with the fault `power`. */
  | { readonly verb: 'disk'; readonly node: string | null; readonly fault: DiskFault; readonly force: boolean }
  /** Runs the remaining steps of a cluster that is formed by hand. */
  | { readonly verb: 'form' }
  | { readonly verb: 'add-member'; readonly zone?: string }
  | { readonly verb: 'remove-member' | 'replace-member'; readonly node: string; readonly force: boolean }
  | {
      readonly verb: 'do';
      /** The id of an action of the recipe. */
      readonly id: string;
      readonly node: string | null;
      readonly settings: Readonly<Record<string, string>>;
    }
  /** Runs a drill with the parameters that the command asks for. */
  | { readonly verb: 'drill'; readonly asked: DrillParameters }
  | { readonly verb: 'link'; readonly links: readonly LinkInput[]; readonly seconds?: number }
  | { readonly verb: 'partition'; readonly partition: Partition; readonly network?: string; readonly seconds?: number }
  | { readonly verb: 'heal' }
  /** Runs an experiment that ships with Quorate, or a random one from a seed. */
  | { readonly verb: 'experiment'; readonly source: { readonly shipped: string } | { readonly seed: number } }
  /** Starts a packet capture in the app, and does not wait for its end. */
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
  /** Why the choice is right or wrong, shown after it was picked. Null if the author gave no reason. */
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

/** A walkthrough as the home screen lists it. */
export interface WalkthroughCard {
  /**
   * The name by which RPC calls refer to the walkthrough, e.g. `first-lab`. For a user's own file, its absolute path.
   */
  readonly name: string;
  readonly title: string;
  readonly summary: string;
  readonly minutes: number;
  readonly needs: LabNeeds;
  readonly recipeTitle: string;
  /** The title of the course section that contains the walkthrough. Missing for a user's own file. */
  readonly group?: string;
  /** Titles of the steps. */
  readonly steps: readonly string[];
  /**
   * Whether the walkthrough ships with Quorate. Any other walkthrough needs the user's confirmation before it starts.
   */
  readonly shipped: boolean;
  /** Null if the walkthrough was never started. */
  readonly progress: CardProgress | null;
}

export interface CardProgress {
  /** The lab in which the walkthrough was last used. Null if that lab no longer exists. */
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
  /** Text that the parser may read differently from what the author meant. The walkthrough can still be started. */
  readonly warnings?: readonly ValidationProblem[];
  readonly shipped: boolean;
  /** The labs that the walkthrough deploys. Missing if the file has validation errors. */
  readonly labs?: readonly RequestedLab[];
  /** Every command of the walkthrough, in order. */
  readonly commands: readonly {
    /** Where the command runs. */
    readonly on: string;
    readonly text: string;
    /** True if a check runs the command automatically. */
    readonly runsAutomatically: boolean;
  }[];
}

/** The draft of a walkthrough, generated from the commands that were recorded in a lab. */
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
  if (needs.zones !== undefined && needs.zones.join() !== request.zones?.join())
    return `it was not deployed with the zones ${formatZones(needs.zones)}`;
  const differingSetting = Object.entries(needs.settings ?? {}).find(
    ([key, value]) => String(request.settings[key]) !== String(value),
  );
  if (differingSetting === undefined) return null;
  const [key, value] = differingSetting;
  return `its setting ${key} is ${request.settings[key] ?? 'not set'} instead of ${value}`;
}
