import { shortenHash } from '../../../shared/model/recipe-folder.ts';
import { resolve } from 'node:path';
import { printNote, printResult, type CliContext } from '../cli.ts';
import { approveRecipeReview, reviewRecipeFolder, type ApprovalOptions } from './approve.ts';
import { formatRecipeReview } from './review-lines.ts';

/**
 * Runs `quorate recipe add`: asks the user to approve a recipe folder, and adds it to the list of recipes under its
 * name.
 * @throws LabError 'input/*' | 'cancelled'
 */
export async function addRecipe(cli: CliContext, folder: string, options: ApprovalOptions): Promise<void> {
  const review = await reviewRecipeFolder(cli, resolve(folder));
  const { name, hash, privileges } = await approveRecipeReview(cli, review, options, /* shouldAddToList */ true);
  const { replaces: replacedHash } = review;
  const result = { added: name, hash, ...(replacedHash === undefined ? {} : { replaces: replacedHash }) };
  printResult(cli, 'recipe-add', result, () => [name]);
  if (cli.json) return;
  if (replacedHash !== undefined) printNote(cli, `It replaces version ${shortenHash(replacedHash)} for new labs.`);
  // A recipe that needs rights over the host, and has not been granted them, can only run in virtual machines.
  const engineOption = privileges.some(({ level, allowed }) => level === 'host' && !allowed) ? ' --on vm' : '';
  printNote(cli, `Version ${shortenHash(hash)} is added. Next: \`quorate deploy ${name}${engineOption}\``);
}

/**
 * Runs `quorate recipe show`: prints all files and privileges of a recipe folder, without running any of it.
 * @throws LabError 'input/*'
 */
export async function showRecipe(cli: CliContext, nameOrFolder: string): Promise<void> {
  const review = await reviewRecipeFolder(cli, nameOrFolder);
  const approvalState = review.approved ? 'approved' : 'not approved';
  const state = review.origin === 'shipped' ? 'part of Quorate' : approvalState;
  printResult(cli, 'recipe-show', review, () => [...formatRecipeReview(review, 'all'), `It is ${state}.`]);
}
