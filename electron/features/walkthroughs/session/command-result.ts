import type { CommandBlock } from '../../../../shared/walkthrough/walkthrough.ts';
import type { CommandEnd } from '../../terminals/shell-commands.ts';

/** The result of running a command of a walkthrough. Secrets are masked. */
export interface WalkthroughCommandResult {
  /** The command line. */
  readonly commandLine: string;
  readonly succeeded: boolean;
  /** The exit code. Null for Quorate's own commands, and if the command did not exit by itself. */
  readonly exitCode: number | null;
  /** The command's stdout and stderr. */
  readonly output: string;
  /** Why the command did not succeed, as a sentence; empty if it did. */
  readonly failureReason: string;
}

/** The exit code after Ctrl-C: 128 + SIGINT. */
const interruptedExitCode = 130;

/** Returns why a command on a node does not count as a success, or an empty string if it does. */
export function explainWalkthroughCommandFailure(
  { save: variableName }: CommandBlock,
  { exitCode, output }: CommandEnd,
): string {
  if (exitCode === null) return 'Its shell ended before it did.';
  if (exitCode === interruptedExitCode) return 'It was interrupted.';
  if (exitCode !== 0) return `It failed with exit code ${exitCode}.`;
  if (variableName === null) return '';
  const isOutputTooLong = output === null;
  if (isOutputTooLong) return `Its output is too long to be saved as \`$${variableName}\`.`;
  return output.trim() === '' ? `It printed nothing to save as \`$${variableName}\`.` : '';
}

/**
 * Whether a command had the expected outcome. One that is expected to fail must fail by itself, not by an interruption.
 */
export function hasExpectedOutcome(
  { fails: isExpectedToFail, node }: CommandBlock,
  { succeeded, exitCode }: WalkthroughCommandResult,
): boolean {
  if (!isExpectedToFail) return succeeded;
  const isQuorateCommand = node === null;
  const hasFailedByItself = exitCode !== null && exitCode !== 0 && exitCode !== interruptedExitCode;
  return !succeeded && (isQuorateCommand || hasFailedByItself);
}
