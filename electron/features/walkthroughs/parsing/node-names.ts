import { listRoleNames, findRole } from '../../../../shared/model/role-words.ts';
import { didYouMean } from '../../../lib/did-you-mean.ts';
import type { ReportProblem, ProblemText } from './problems.ts';
import type { ParseContext } from './parse-context.ts';

/**
 * Validates a node name in a walkthrough. Returns a message and a fix if the lab has no such node, otherwise null. If
 * the recipe is unknown, so are its nodes, and every name is accepted.
 */
export function validateNodeName(
  node: string,
  { nodes, recipe }: Pick<ParseContext, 'nodes' | 'recipe'>,
): ProblemText | null {
  if (recipe === null || nodes.includes(node)) return null;
  // A block can name `quorate` instead of a node, to run Quorate's own commands. So that name is a possible correction
  // too.
  const suggestion = node === 'quorate' ? null : didYouMean(node, [...nodes, 'quorate']);
  const nodesHint = `This lab has ${nodes.join(', ')}.`;
  // Suggest nothing for a name with a number: `node-4` is similar to `node-1`, but is not a typo of it.
  const hasNumber = /\d/.test(node);
  return [
    `There is no node "${node}".`,
    suggestion === null || hasNumber ? nodesHint : `Did you mean "${suggestion}"? ${nodesHint}`,
  ];
}

/**
 * Reports the node of a code block if the lab does not have it. A role is not accepted, because the terminal of a
 * command must be known before it runs.
 */
export function reportUnknownNode(node: string, context: ParseContext, report: ReportProblem): void {
  const problem = validateNodeName(node, context);
  if (problem === null) return;
  const roleHint = 'Give its node a name with `find:` in the front matter, and write that name here, e.g. `$leader`.';
  if (isRoleName(node, context)) report(`A block needs the name of a node, and "${node}" is a role.`, roleHint);
  else report(...problem);
}

/** Whether a word names a role in the walkthrough's lab, e.g. `primary`. */
export const isRoleName = (word: string, { recipe }: Pick<ParseContext, 'recipe'>): boolean =>
  findRole(word, recipe?.databases) !== undefined;

/** Like {@link validateNodeName}, for places where a role can stand for the node. */
export function validateNodeOrRole(word: string, context: Pick<ParseContext, 'nodes' | 'recipe'>): ProblemText | null {
  const problem = isRoleName(word, context) ? null : validateNodeName(word, context);
  if (problem === null) return null;
  const [message, fix] = problem;
  return [message, `${fix ?? ''} Its roles are ${listRoleNames(context.recipe?.databases ?? []).join(', ')}.`];
}

/** Reports a word that is neither a node nor a role of the lab. */
export function reportUnknownNodeOrRole(word: string, context: ParseContext, report: ReportProblem): void {
  const problem = validateNodeOrRole(word, context);
  if (problem !== null) report(...problem);
}

/**
 * Whether the recipe has an auxiliary node of this name. Such a node is named after its function, and has an entry in
 * `auxiliaryConsole`.
 */
export const isAuxiliaryName = (node: string, { recipe }: Pick<ParseContext, 'recipe'>): boolean =>
  Object.hasOwn(recipe?.auxiliaryConsole ?? {}, node);

/** Returns the names `node-1` to `node-COUNT`. */
export const listNumberedNodeNames = (count: number): string[] =>
  Array.from({ length: count }, (_, index) => `node-${index + 1}`);
