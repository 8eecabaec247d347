import { resolve } from 'node:path';
import { LabError } from '../../../shared/errors.ts';
import { openNetworkKey } from '../../../shared/model/open-network.ts';
import type { RecipeReview, RecipeSource } from '../../../shared/model/recipe-folder.ts';
import { combineValidationErrors, createValidationError } from '../../lib/files/validation-errors.ts';
import { canPrompt, printNote, requireConsent, type CliContext } from '../cli.ts';
import { allowRecipeNeed } from './allow-need.ts';
import { isExistingDirectory, isPathArgument } from './recipe-path.ts';
import { formatRecipeReview } from './review-lines.ts';
import { approveLayer } from './approve-layer.ts';

/** The options with which a recipe folder is approved, or a privilege beyond a lab is allowed. */
export interface ApprovalOptions {
  /** Approves without a prompt. */
  readonly yes?: true;
  /** The privileges to grant. */
  readonly allow?: readonly string[];
  /** Also approves later versions in the same folder that need no more privileges. */
  readonly trust?: true;
}

/**
 * Reads a recipe folder without running any of it, and prints its warnings. Returns its *review*: its files, its
 * privileges, and whether it is approved.
 * @param target a path, or the name of a shipped or added recipe
 * @throws LabError 'input/*' with all its validation errors
 */
export async function reviewRecipeFolder(cli: CliContext, target: string): Promise<RecipeReview> {
  // A plain name counts as a path only if no recipe has that name and a folder does.
  const isRecipeName =
    !isPathArgument(target) && ([...cli.recipes.keys()].includes(target) || !isExistingDirectory(target));
  return fetchReview(cli, isRecipeName ? { name: target } : { path: resolve(target) });
}

/** Fetches the review of a recipe folder from the backend. Prints its warnings, and throws its validation errors. */
async function fetchReview(cli: CliContext, source: RecipeSource): Promise<RecipeReview> {
  const { review, problems, warnings } = await cli.client.call('recipe.look', source);
  if (review === null)
    throw combineValidationErrors(
      problems.map(({ file, line, column, message, fix }) => ({
        ...createValidationError({ line, column }, 'recipe', message, fix),
        file,
      })),
      /* path of a lab file */ null,
    );
  for (const { file, line, column, message } of warnings)
    printNote(cli, `${file}:${line}:${column}: warning: ${message}`);
  return review;
}

/**
 * Reads a recipe folder and, unless it is already approved, shows it and asks for approval. Deploy the result with
 * `{ recipe: name, recipeVersion: hash }`.
 * @throws LabError the errors of {@link reviewRecipeFolder} and {@link approveRecipeReview}
 */
export async function reviewAndApproveRecipe(
  cli: CliContext,
  target: string,
  options: ApprovalOptions,
): Promise<RecipeReview> {
  return approveRecipeReview(cli, await reviewRecipeFolder(cli, target), options);
}

/**
 * Asks the user to approve a recipe version if it is not approved yet. Then records the approval with any `--allow` and
 * `--trust`, unless that would change nothing.
 * @param shouldAddToList whether to also add the recipe to the list of recipes, under its name
 * @throws LabError 'cancelled' if the user says no, 'input/unapproved' if there is no terminal to ask in
 */
export async function approveRecipeReview(
  cli: CliContext,
  review: RecipeReview,
  options: ApprovalOptions,
  shouldAddToList = false,
): Promise<RecipeReview> {
  const { trust } = options;
  // An open network is granted to one lab, never to a recipe.
  const allow = (options.allow ?? []).filter((privilege) => privilege !== openNetworkKey);
  // A recipe that ships with Quorate needs no grants.
  const grantsNothing = review.origin === 'shipped' || (allow.length === 0 && trust === undefined);
  if (!review.approved) await promptForApproval(cli, review, options);
  else if (!shouldAddToList && grantsNothing) return review;
  return cli.client.call('recipe.approve', {
    hash: review.hash,
    add: shouldAddToList,
    trustFolder: trust === true,
    allow,
  });
}

/** Shows the recipe, and asks for approval. With `--yes`, shows only the names of its files and its privileges. */
async function promptForApproval(cli: CliContext, review: RecipeReview, options: ApprovalOptions): Promise<void> {
  printNote(cli, 'This recipe is not part of Quorate.');
  const detailLevel = options.yes ? 'names' : 'changes';
  for (const line of formatRecipeReview(review, detailLevel)) printNote(cli, line);
  // Other prompts treat a missing terminal as a yes. This one does not, because it is about running somebody else's
  // code.
  if (options.yes !== true && !canPrompt(cli))
    throw new LabError('input/unapproved', `You have not approved the recipe ${review.name}. Nothing of it has run.`, {
      fix: 'Read it, then add `--yes`. In a terminal, Quorate asks.',
      recipeVersion: review.hash,
    });
  const trustText = options.trust ? ', and later versions in its folder that need no more privileges' : '';
  await requireConsent(cli, options, `Approve ${review.name}${trustText}?`, 'Nothing of it has run.');
}

/**
 * Makes a backend call. If it fails because a recipe folder or a layer is not approved, or a privilege is not allowed,
 * asks for that and retries the call.
 */
export async function withApproval<T>(cli: CliContext, options: ApprovalOptions, call: () => Promise<T>): Promise<T> {
  // The backend names one thing at a time. If it names the same again, the answer did not suffice.
  for (const asked = new Set<string>(); ;) {
    try {
      return await call();
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      const { needToAllow, recipeVersion: hash, layerToApprove } = error;
      const subject = JSON.stringify([needToAllow, hash, layerToApprove]);
      if (asked.has(subject)) throw error;
      asked.add(subject);
      if (needToAllow !== undefined) await allowRecipeNeed(cli, needToAllow, error, options);
      else if (hash !== undefined) await approveRecipeReview(cli, await fetchReview(cli, { hash }), options);
      else if (layerToApprove !== undefined) await approveLayer(cli, layerToApprove, options);
      else throw error;
    }
  }
}
