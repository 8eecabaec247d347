import { getWalkthroughRights, type ExistingLab } from '../../../shared/walkthrough/rights.ts';
import type { WalkthroughFile } from '../../../shared/walkthrough/walkthrough.ts';
import { createNeedRefusal } from '../../core/runs/approval.ts';
import { printNote, requireConsent, type CliContext } from '../cli.ts';
import { allowRecipeNeed } from '../recipes/allow-need.ts';
import { withApproval, type ApprovalOptions } from '../recipes/approve.ts';

/**
 * Shows the commands and privileges of a walkthrough file that is not part of Quorate, and asks for consent. `--yes` or
 * a missing terminal answers `question`, but gives no privilege beyond a lab. That holds in an existing lab too, since
 * its privileges were not given to this file's commands.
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
  const { labs: labDescriptions, overHost: hostPrivileges, needs } = getWalkthroughRights(labs, options.existing);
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
  for (const { text, ...need } of needs) await allowRecipeNeed(cli, need, createNeedRefusal(need, text), options);
  // The others belong to recipe folders, whose approval needs `--allow` for them.
  if (hostPrivileges.some((privilege) => needs.every(({ text }) => text !== privilege)))
    await requireConsent(cli, options, 'Give it rights over this machine?', 'Nothing was started.');
  return needsHostPrivileges;
}

/**
 * Asks up front for the approvals and consents that these labs need, so that the walkthrough is not interrupted later.
 * @throws LabError 'input/*' | 'engine/*' | 'cancelled'
 */
export async function approveLabs(
  cli: CliContext,
  labs: WalkthroughFile['labs'] = [],
  options: ApprovalOptions,
): Promise<void> {
  for (const { needs } of labs) await withApproval(cli, options, () => cli.client.call('lab.check', needs));
}
