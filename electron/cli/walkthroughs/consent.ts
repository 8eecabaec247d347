import { opensNetwork } from '../../../shared/model/open-network.ts';
import { getWalkthroughRights, type ExistingLab } from '../../../shared/walkthrough/rights.ts';
import type { RequestedLab, WalkthroughFile } from '../../../shared/walkthrough/walkthrough.ts';
import { printNote, requireConsent, type CliContext } from '../cli.ts';
import { requireNetworkConsent, withoutNetworkConsent } from '../labs/network-consent.ts';
import { withApproval, type ApprovalOptions } from '../recipes/approve.ts';

/**
 * Shows the commands and privileges of a walkthrough file that is not part of Quorate, and asks for consent. There are
 * up to two prompts: `question`, and one for privileges over the host, if the walkthrough needs any. With `--yes` or
 * without a terminal, both count as answered with yes, but the warnings are still printed. A walkthrough that opens
 * the network of a lab needs a consent of its own (`requireNetworkConsent`).
 * @param question the first prompt, e.g. `Start it?`, or null to skip it
 * @param options `existing` is a lab that the walkthrough uses instead of deploying its first lab
 * @returns whether the walkthrough gets privileges over the host
 * @throws LabError 'cancelled' | 'input/unapproved'
 */
export async function requireWalkthroughConsent(
  cli: CliContext,
  { labs = [], commands }: Pick<WalkthroughFile, 'labs' | 'commands'>,
  question: string | null,
  options: ApprovalOptions & { readonly existing?: ExistingLab | null },
): Promise<boolean> {
  const { labs: labDescriptions, overHost: hostPrivileges } = getWalkthroughRights(labs, options.existing);
  const needsHostPrivileges = hostPrivileges.length > 0;
  printNote(cli, 'This walkthrough is not part of Quorate.');
  const hasPrompt = question !== null || needsHostPrivileges;
  if (hasPrompt) {
    printNote(cli, 'It can run these commands in its lab:');
    for (const { on: runsOn, text } of commands) printNote(cli, `  ${runsOn}: ${text.replaceAll('\n', '\n    ')}`);
  }
  for (const { text, privileges } of labDescriptions) {
    printNote(cli, `Lab: ${text.replaceAll('\n', '\n    ')}`);
    if (privileges.length > 0) printNote(cli, '  Its nodes get:');
    for (const privilege of privileges) printNote(cli, `    ${privilege}`);
  }
  for (const privilege of hostPrivileges)
    printNote(cli, `\nWARNING: it gets rights over this machine.\n  ${privilege}.\n`);
  if (question !== null) await requireConsent(cli, options, question, 'Nothing was started.');
  const opensAnyNetwork = labs.some(({ needs }) => opensNetwork(needs));
  if (opensAnyNetwork) await requireNetworkConsent(cli, 'The walkthrough', options);
  if (hostPrivileges.length > (opensAnyNetwork ? 1 : 0))
    await requireConsent(cli, options, 'Give it rights over this machine?', 'Nothing was started.');
  return needsHostPrivileges;
}

/**
 * Asks up front for approval of the recipe folders that these labs use, so that the walkthrough is not interrupted for
 * that later.
 * @throws LabError 'input/*' | 'cancelled'
 */
export async function approveRecipes(
  cli: CliContext,
  labs: WalkthroughFile['labs'] = [],
  options: ApprovalOptions,
): Promise<void> {
  for (const { needs: labRequest } of labs) {
    // Only recipe folders have a version. `lab.check` fails if that version is not approved, and `withApproval` then
    // asks.
    const usesRecipeFolder = (labRequest.recipeVersion ?? cli.recipes.get(labRequest.recipe)?.version) !== undefined;
    if (usesRecipeFolder)
      await withApproval(cli, withoutNetworkConsent(options), () => cli.client.call('lab.check', labRequest));
  }
}

/**
 * Asks up front for the needs of the built-in recipes that these labs use. The consent ends with this command, so it
 * only serves labs that the command deploys itself.
 * @throws LabError 'input/*' | 'engine/*' | 'cancelled'
 */
export async function allowRecipeNeeds(
  cli: CliContext,
  labs: readonly RequestedLab[],
  options: ApprovalOptions,
): Promise<void> {
  for (const { needs: labRequest } of labs)
    if (cli.recipes.get(labRequest.recipe)?.needToAllow !== undefined)
      await withApproval(cli, withoutNetworkConsent(options), () => cli.client.call('lab.check', labRequest));
}
