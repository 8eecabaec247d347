import { LabError } from '../../../../shared/errors.ts';
import { getWalkthroughRights, type ExistingLab } from '../../../../shared/walkthrough/rights.ts';
import type { WalkthroughFile } from '../../../../shared/walkthrough/walkthrough.ts';

/**
 * The marker that the user has confirmed a walkthrough's host rights, i.e. the privileges that its labs get on the host
 * machine. The marker is stored in the list of check conditions that the user has confirmed. Its text cannot be
 * mistaken for a condition.
 */
export const hostRightsMark = '(rights over the host)';

const listHostRights = ({ shipped, labs = [] }: WalkthroughFile, existing: ExistingLab | null = null) =>
  shipped ? [] : getWalkthroughRights(labs, existing).overHost;

/**
 * Refuses a walkthrough that is not shipped with Quorate and whose labs would get privileges on the host machine.
 * @throws LabError 'input/invalid' with those privileges as its detail
 */
export function refuseHostRights(file: WalkthroughFile, existing: ExistingLab | null): void {
  const rights = listHostRights(file, existing);
  if (rights.length === 0) return;
  throw new LabError('input/invalid', 'This walkthrough gets rights over this machine.', {
    field: 'hostRights',
    detail: rights.join('\n'),
    fix: 'Open the file again, and confirm them.',
  });
}

/**
 * Returns the file unchanged, or as invalid if it needs privileges on the host that the user has not confirmed. That
 * happens if it is edited after the confirmation.
 */
export function enforceConfirmedRights(file: WalkthroughFile, confirmed: readonly string[]): WalkthroughFile {
  if (confirmed.includes(hostRightsMark) || listHostRights(file).length === 0) return file;
  const message = 'It asks for rights over this machine that were not confirmed.';
  return { ...file, walkthrough: null, problems: [{ line: 1, column: 1, message, fix: 'Open the file again.' }] };
}
