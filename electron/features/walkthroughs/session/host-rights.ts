import { LabError } from '../../../../shared/errors.ts';
import { rightsOf, type ExistingLab } from '../../../../shared/walkthrough/rights.ts';
import type { WalkthroughFile } from '../../../../shared/walkthrough/walkthrough.ts';

/**
 * Stands among the confirmed conditions of a walkthrough if rights over the host were confirmed, too. No condition
 * looks like this.
 */
export const hostRightsMark = '(rights over the host)';

const overHost = ({ shipped, labs = [] }: WalkthroughFile, existing: ExistingLab | null = null) =>
  shipped ? [] : rightsOf(labs, existing).overHost;

/** @throws LabError 'input/invalid' if the file of somebody else would get rights over the host */
export function refuseHostRights(file: WalkthroughFile, existing: ExistingLab | null): void {
  const rights = overHost(file, existing);
  if (rights.length === 0) return;
  throw new LabError('input/invalid', 'This walkthrough gets rights over this machine.', {
    field: 'hostRights',
    detail: rights.join('\n'),
    fix: 'Open the file again, and confirm them.',
  });
}

/** A file can be edited after it was confirmed. If it then asks for rights over the host, that is its mistake. */
export function withinRights(file: WalkthroughFile, confirmed: readonly string[]): WalkthroughFile {
  if (confirmed.includes(hostRightsMark) || overHost(file).length === 0) return file;
  const message = 'It asks for rights over this machine that were not confirmed.';
  return { ...file, walkthrough: null, problems: [{ line: 1, column: 1, message, fix: 'Open the file again.' }] };
}
