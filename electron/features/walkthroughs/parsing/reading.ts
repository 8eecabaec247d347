import type { RecipeInfo } from '../../../../shared/model/recipe.ts';
import type { RequestContext } from '../../../core/requests/request.ts';
import type { Markdown } from './markdown.ts';
import type { Problems } from './problems.ts';

/** What is known while a walkthrough is parsed, from its top to its end. */
export interface Reading {
  readonly problems: Problems;
  readonly markdown: Markdown;
  /** Null if the front matter names no known recipe. */
  readonly recipe: RecipeInfo | null;
  /** Names of the nodes that exist at this point, and those of `find` as `$name`. Commands can add some. */
  readonly nodes: string[];
  /** Where commands run whose fence names no node. Null if such fences are only shown. */
  readonly defaultNode: string | null;
  /** Names of outputs that earlier commands save. */
  readonly saved: Set<string>;
  /** Variables that earlier commands set in their shell. */
  readonly assigned: Set<string>;
  /** Those of `nodes` that earlier commands have removed. Checks can still ask for them. */
  readonly removed: Set<string>;
  /** Lines whose box was read as a check or a choice. */
  readonly boxes: Set<number>;
  /** Continues with another lab, which a command deploys in place of this one. */
  replaceLab(recipe: RecipeInfo, nodes: number): void;
  /** All recipes. */
  readonly recipes: RequestContext['recipes'];
  /** The next id for a command, check or question, e.g. `join-node-2.command-1`. */
  nextId(kind: 'command' | 'check' | 'question'): string;
}
