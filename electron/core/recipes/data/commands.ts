import { LabError } from '../../../../shared/errors.ts';
import { formatInputNames } from '../../../../shared/model/data.ts';
import { findCauseLine } from '../../../../shared/text/cause-line.ts';
import { sanitiseAndTruncate } from '../../../../shared/text/printable.ts';
import type { NodeCommandResult } from '../../steps/step.ts';
import { nodeCommand } from '../commands.ts';
import type { DataServer } from './data.ts';
import { createProgressListener, parseDataDescription, type DataDescription } from './description.ts';

/** The exit code of bash for a program that does not exist. Higher codes stand for signals. */
export const commandNotFoundExitCode = 127;

/** Returns a sentence that says why a command failed: the most relevant line of its output, or else its exit code. */
export const describeCommandFailure = ({ exitCode, stdout, stderr }: NodeCommandResult): string => {
  const causeLine = findCauseLine(stderr) || findCauseLine(stdout);
  const cause = sanitiseAndTruncate(causeLine, 600) || describeExitCode(exitCode);
  return cause.endsWith('.') ? cause : `${cause}.`;
};

/** The exit code of a check that has failed for a reason other than its files, as with env(1) and timeout(1). */
const checkFailedExitCode = 125;

/** 128 + 9: the process was killed by SIGKILL. */
const sigkillExitCode = 137;

const describeExitCode = (exitCode: number): string =>
  exitCode === sigkillExitCode
    ? 'the program was killed, together with its node or for lack of memory'
    : `exit code ${exitCode}`;

/**
 * Returns the description of the user's data files that a command has printed after checking them.
 * @param inputName how messages name the files
 * @throws LabError 'input/invalid' if the command rejected the files or does not exist; 'command/failed' if it was
 *   killed, or could not check them
 */
export function requireDataDescription(result: NodeCommandResult, inputName: string, node: string): DataDescription {
  const description = parseDataDescription(result.stdout);
  if (result.exitCode === 0) return description;
  if (result.exitCode === commandNotFoundExitCode)
    throw new LabError('input/invalid', `${node} lacks a program for this: ${describeCommandFailure(result)}`, {
      field: 'lab',
      fix: 'If an earlier Quorate has deployed this lab, deploy a new one.',
    });
  const wasKilled = result.exitCode > commandNotFoundExitCode && result.stderr.trim() === '';
  if (wasKilled)
    throw new LabError(
      'command/failed',
      `The program that read ${inputName} on ${node} was killed. Nothing was changed.`,
    );
  const reason = `${describeCommandFailure(result)} Nothing was changed.`;
  const advice = description.fix === null ? {} : { fix: description.fix };
  if (result.exitCode === checkFailedExitCode)
    throw new LabError('command/failed', `${inputName} could not be checked on ${node}: ${reason}`, advice);
  throw new LabError('input/invalid', `${inputName} cannot be loaded: ${reason}`, { field: 'file', ...advice });
}

/**
 * Arranges the files that were uploaded to a workspace (a temporary folder in a node), so that they can be passed to
 * the recipe's data scripts.
 * @throws LabError 'input/invalid'
 */
export async function unpackWorkspaceFiles(
  { workspace, operator, note: reportProgress }: DataServer,
  fileNames: readonly string[],
  { unpacksArchives }: { readonly unpacksArchives: boolean },
): Promise<DataDescription> {
  const command = nodeCommand(workspace.node, ...workspace.unpackCommand(fileNames, unpacksArchives));
  const result = await operator.attempt(command, createProgressListener(reportProgress));
  return requireDataDescription(result, formatInputNames(fileNames), workspace.node);
}
