import type { CommandBlock } from '../../../../shared/walkthrough/walkthrough.ts';
import type { CommandEnd } from '../../terminals/shell-commands.ts';

/** What a command did. Secrets are masked. */
export interface CommandResult {
  readonly line: string;
  readonly succeeded: boolean;
  /** Null for Quorate's own commands, and if the command did not end by itself. */
  readonly exitCode: number | null;
  /** Both streams. */
  readonly output: string;
  /** Why it did not succeed, as a sentence; empty if it did. */
  readonly why: string;
}

/** 128 + SIGINT. */
const interrupted = 130;

/** Why a command on a node does not count as a success; empty if it does. */
export function whyFailed({ save }: CommandBlock, { exitCode, output }: CommandEnd): string {
  if (exitCode === null) return 'Its shell ended before it did.';
  if (exitCode === interrupted) return 'It was interrupted.';
  if (exitCode !== 0) return `It failed with exit code ${exitCode}.`;
  if (save === null) return '';
  if (output === null) return `Its output is too long to be saved as \`$${save}\`.`;
  return output.trim() === '' ? `It printed nothing to save as \`$${save}\`.` : '';
}

/** Whether a command did what its step says. One that is meant to fail has to do so by itself. */
export function isAsMeant({ fails, node }: CommandBlock, { succeeded, exitCode }: CommandResult): boolean {
  if (!fails) return succeeded;
  return !succeeded && (node === null || (exitCode !== null && exitCode !== 0 && exitCode !== interrupted));
}
