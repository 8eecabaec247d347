import { shortHash } from '../../../shared/model/recipe-folder.ts';
import { resolve } from 'node:path';
import { note, print, type Cli } from '../cli.ts';
import { approve, lookAt, type ApprovalOptions } from './approve.ts';
import { reviewLines } from './review-lines.ts';

/**
 * Runs `quorate recipe add`: asks the user to approve a recipe folder, and adds it to the list of recipes under its
 * name.
 * @throws LabError 'input/*' | 'cancelled'
 */
export async function addRecipe(cli: Cli, folder: string, options: ApprovalOptions): Promise<void> {
  const review = await lookAt(cli, resolve(folder));
  const { name, hash, privileges } = await approve(cli, review, options, true);
  const { replaces } = review;
  print(cli, 'recipe-add', { added: name, hash, ...(replaces === undefined ? {} : { replaces }) }, () => [name]);
  if (cli.json) return;
  if (replaces !== undefined) note(cli, `It replaces version ${shortHash(replaces)} for new labs.`);
  const engineOption = privileges.some(({ level, allowed }) => level === 'host' && !allowed) ? ' --on vm' : '';
  note(cli, `Version ${shortHash(hash)} is added. Next: \`quorate deploy ${name}${engineOption}\``);
}

/**
 * Runs `quorate recipe show`: prints all files and privileges of a recipe folder, without running any of it.
 * @throws LabError 'input/*'
 */
export async function showRecipe(cli: Cli, target: string): Promise<void> {
  const review = await lookAt(cli, target);
  const state = review.origin === 'shipped' ? 'part of Quorate' : review.approved ? 'approved' : 'not approved';
  print(cli, 'recipe-show', review, () => [...reviewLines(review, 'all'), `It is ${state}.`]);
}
