import type { RecipeInfo } from '../../../../shared/model/recipe.ts';
import type { RequestContext } from '../../../core/requests/request.ts';
import type { ParsedMarkdown } from './markdown.ts';
import type { ProblemCollector } from './problems.ts';

/** The state of the parser while it goes through a walkthrough from top to bottom. */
export interface ParseContext {
  readonly problems: ProblemCollector;
  readonly markdown: ParsedMarkdown;
  /** The recipe of the lab at this point, or null if the front matter names no known recipe. */
  readonly recipe: RecipeInfo | null;
  /**
   * The names by which commands can refer to nodes at this point: node names, and `$name` for each node variable that
   * the walkthrough defines under `find`. Commands can add nodes.
   */
  readonly nodes: string[];
  /** The zones that the lab has been given so far. */
  readonly zones: Set<string>;
  /** The node on which a code block runs if it names none. If null, such blocks are only displayed. */
  readonly defaultNode: string | null;
  /** The names under which earlier commands save their output. */
  readonly savedVariables: Set<string>;
  readonly assignedShellVariables: Set<string>;
  /** The entries of `nodes` that earlier commands have removed. Checks can still refer to them. */
  readonly removedNodes: Set<string>;
  /** The numbers of the lines whose checkbox was parsed as a check or a choice. */
  readonly parsedCheckboxLines: Set<number>;
  /** Switches to another lab, which a command deploys in place of this one. */
  replaceLab(recipe: RecipeInfo, nodeCount: number): void;
  /** All recipes. */
  readonly recipes: RequestContext['recipes'];
  /** Returns the next ID for a command, check or question, e.g. `join-node-2.command-1`. */
  nextId(kind: 'command' | 'check' | 'question'): string;
}
