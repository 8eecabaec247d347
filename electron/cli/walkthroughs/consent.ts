import { getWalkthroughRights, type ExistingLab } from '../../../shared/walkthrough/rights.ts';
import type { WalkthroughFile } from '../../../shared/walkthrough/walkthrough.ts';
import { printNote, requireConsent, type CliContext } from '../cli.ts';
import { withApproval, type ApprovalOptions } from '../recipes/approve.ts';

/**
 * Shows the commands and privileges of a walkthrough file that is not part of Quorate, and asks for consent. Rights
 * over the host need a second confirmation. With `--yes` or without a terminal, those rights only cause a warning.
 * @param question the general prompt, or null to ask only about rights over the host
 * @returns whether the walkthrough gets rights over the host
 * @throws LabError 'cancelled'
 */
export async function requireWalkthroughConsent(
  cli: CliContext,
  { labs = [], commands }: Pick<WalkthroughFile, 'labs' | 'commands'>,
  question: string | null,
  options: { readonly yes?: true; readonly existing?: ExistingLab | null },
): Promise<boolean> {
  const rights = getWalkthroughRights(labs, options.existing);
  const needsHostRights = rights.overHost.length > 0;
  printNote(cli, 'This walkthrough is not part of Quorate.');
  if (question !== null || needsHostRights) {
    printNote(cli, 'It can run these commands in its lab:');
    for (const { on, text } of commands) printNote(cli, `  ${on}: ${text.replaceAll('\n', '\n    ')}`);
  }
  for (const { text, privileges } of rights.labs) {
    printNote(cli, `Lab: ${text.replaceAll('\n', '\n    ')}`);
    if (privileges.length > 0) printNote(cli, '  Its nodes get:');
    for (const privilege of privileges) printNote(cli, `    ${privilege}`);
  }
  for (const right of rights.overHost) printNote(cli, `\nWARNING: it gets rights over this machine.\n  ${right}.\n`);
  if (question !== null) await requireConsent(cli, options, question, 'Nothing was started.');
  if (needsHostRights) await requireConsent(cli, options, 'Give it rights over this machine?', 'Nothing was started.');
  return needsHostRights;
}

/**
 * Asks up front for approval of the recipe folders that these labs use, so that the walkthrough does not stop at one
 * later.
 * @throws LabError 'input/*' | 'cancelled'
 */
export async function approveRecipes(
  cli: CliContext,
  labs: WalkthroughFile['labs'] = [],
  options: ApprovalOptions,
): Promise<void> {
  for (const { needs } of labs) {
    // Only recipe folders have a version. Checking the lab's request fails if that version is not approved.
    const usesRecipeFolder = (needs.recipeVersion ?? cli.recipes.get(needs.recipe)?.version) !== undefined;
    if (usesRecipeFolder) await withApproval(cli, options, () => cli.client.call('lab.check', needs));
  }
}
