import type { CommandBlock } from '../../../../shared/walkthrough/walkthrough.ts';
import type { CommandEnd } from '../../terminals/shell-commands.ts';

/** The result of running a command of a walkthrough. Secrets are masked. */
export interface WalkthroughCommandResult {
  readonly line: string;
  readonly succeeded: boolean;
  /** The exit code. Null for Quorate's own commands, and if the command did not exit by itself. */
  readonly exitCode: number | null;
  /** The command's stdout and stderr. */
  readonly output: string;
  /** Why the command did not succeed, as a sentence; empty if it did. */
  readonly why: string;
}

/** The exit code after Ctrl-C: 128 + SIGINT. */
const interruptedExitCode = 130;

/** Returns why a command on a node does not count as a success, or an empty string if it does. */
export function explainWalkthroughCommandFailure({ save }: CommandBlock, { exitCode, output }: CommandEnd): string {
  if (exitCode === null) return 'Its shell ended before it did.';
  if (exitCode === interruptedExitCode) return 'It was interrupted.';
  if (exitCode !== 0) return `It failed with exit code ${exitCode}.`;
  if (save === null) return '';
  if (output === null) return `Its output is too long to be saved as \`$${save}\`.`;
  return output.trim() === '' ? `It printed nothing to save as \`$${save}\`.` : '';
}

/**
 * Whether a command had the expected outcome. One that is marked `fails` must fail by itself, not by an interruption.
 */
export function hasExpectedOutcome(
  { fails, node }: CommandBlock,
  { succeeded, exitCode }: WalkthroughCommandResult,
): boolean {
  if (!fails) return succeeded;
  const isQuorateCommand = node === null;
  const hasFailedByItself = exitCode !== null && exitCode !== 0 && exitCode !== interruptedExitCode;
  return !succeeded && (isQuorateCommand || hasFailedByItself);
}
