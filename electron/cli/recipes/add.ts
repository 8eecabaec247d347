import { shortHash } from '../../../shared/model/recipe-folder.ts';
import { resolve } from 'node:path';
import { note, print, type Cli } from '../cli.ts';
import { approve, lookAt, type ApprovalOptions } from './approve.ts';
import { reviewLines } from './review-lines.ts';

/** Lists a recipe under its name, after the user has approved it. @throws LabError 'input/*' | 'cancelled' */
export async function addRecipe(cli: Cli, folder: string, options: ApprovalOptions): Promise<void> {
  const seen = await lookAt(cli, resolve(folder));
  const { name, hash, privileges } = await approve(cli, seen, options, true);
  const { replaces } = seen;
  print(cli, 'recipe-add', { added: name, hash, ...(replaces === undefined ? {} : { replaces }) }, () => [name]);
  if (cli.json) return;
  if (replaces !== undefined) note(cli, `It replaces version ${shortHash(replaces)} for new labs.`);
  const where = privileges.some(({ level, allowed }) => level === 'host' && !allowed) ? ' --on vm' : '';
  note(cli, `Version ${shortHash(hash)} is added. Next: \`quorate deploy ${name}${where}\``);
}

/** Prints all files and privileges of a recipe. Runs nothing. @throws LabError 'input/*' */
export async function showRecipe(cli: Cli, target: string): Promise<void> {
  const review = await lookAt(cli, target);
  const state = review.origin === 'shipped' ? 'part of Quorate' : review.approved ? 'approved' : 'not approved';
  print(cli, 'recipe-show', review, () => [...reviewLines(review, 'all'), `It is ${state}.`]);
}
