import { resolve } from 'node:path';
import { LabError } from '../../../shared/errors.ts';
import type { RecipeReview, RecipeSource } from '../../../shared/model/recipe-folder.ts';
import { errorOf, mistake } from '../../lib/files/mistakes.ts';
import { canAsk, note, requireConsent, type Cli } from '../cli.ts';
import { isFolder, isPath } from './recipe-path.ts';
import { reviewLines } from './review-lines.ts';

/** The options of `approvalOptions`. */
export interface ApprovalOptions {
  readonly yes?: true;
  readonly allow?: readonly string[];
  readonly trust?: true;
}

/**
 * Reads a recipe that is a folder, and prints its warnings. Runs nothing.
 * @param target a path, or the name of a shipped or added recipe
 * @throws LabError 'input/*' with all its mistakes
 */
export async function lookAt(cli: Cli, target: string): Promise<RecipeReview> {
  const isNamed = !isPath(target) && ([...cli.recipes.keys()].includes(target) || !isFolder(target));
  return reviewFrom(cli, isNamed ? { name: target } : { path: resolve(target) });
}

async function reviewFrom(cli: Cli, source: RecipeSource): Promise<RecipeReview> {
  const { review, problems, warnings } = await cli.client.call('recipe.look', source);
  if (review === null)
    throw errorOf(
      problems.map(({ file, line, column, message, fix }) => ({
        ...mistake({ line, column }, 'recipe', message, fix),
        file,
      })),
      null,
    );
  for (const { file, line, column, message } of warnings) note(cli, `${file}:${line}:${column}: warning: ${message}`);
  return review;
}

/**
 * Shows a recipe and asks, unless it is approved. Deploy it with `{ recipe: name, recipeVersion: hash }`.
 * @throws LabError of {@link lookAt} and {@link approve}
 */
export async function approvedRecipe(cli: Cli, target: string, options: ApprovalOptions): Promise<RecipeReview> {
  return approve(cli, await lookAt(cli, target), options);
}

/** @throws LabError 'cancelled' if the user says no, 'input/unapproved' if nobody can be asked */
export async function approve(
  cli: Cli,
  review: RecipeReview,
  options: ApprovalOptions,
  add = false,
): Promise<RecipeReview> {
  const { allow = [], trust } = options;
  if (!review.approved) await ask(cli, review, options);
  else if (!add && (review.origin === 'shipped' || (allow.length === 0 && trust === undefined))) return review;
  return cli.client.call('recipe.approve', { hash: review.hash, add, trustFolder: trust === true, allow: [...allow] });
}

async function ask(cli: Cli, review: RecipeReview, options: ApprovalOptions): Promise<void> {
  note(cli, 'This recipe is not part of Quorate.');
  for (const line of reviewLines(review, options.yes ? 'names' : 'changes')) note(cli, line);
  // Other questions take a missing terminal for a yes. This one is about running somebody's code.
  if (options.yes !== true && !canAsk(cli))
    throw new LabError('input/unapproved', `You have not approved the recipe ${review.name}. Nothing of it has run.`, {
      fix: 'Read it, then add `--yes`. In a terminal, Quorate asks.',
      recipeVersion: review.hash,
    });
  const later = options.trust ? ', and later versions in its folder that need no more privileges' : '';
  await requireConsent(cli, options, `Approve ${review.name}${later}?`, 'Nothing of it has run.');
}

/** Makes a call. If it needs a recipe that is not approved, asks for that, and makes the call again. */
export async function withApproval<T>(cli: Cli, options: ApprovalOptions, call: () => Promise<T>): Promise<T> {
  try {
    return await call();
  } catch (error) {
    if (!(error instanceof LabError) || error.recipeVersion === undefined) throw error;
    await approve(cli, await reviewFrom(cli, { hash: error.recipeVersion }), options);
    return call();
  }
}
