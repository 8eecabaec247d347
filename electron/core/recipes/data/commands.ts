import { LabError } from '../../../../shared/errors.ts';
import { formatInputNames } from '../../../../shared/model/data.ts';
import { findCauseLine } from '../../../../shared/text/cause-line.ts';
import { sanitiseAndTruncate } from '../../../../shared/text/printable.ts';
import type { NodeCommandResult } from '../../steps/step.ts';
import { on } from '../commands.ts';
import type { DataServer } from './data.ts';
import { createProgressListener, parseDataDescription, type DataDescription } from './description.ts';

/** The exit code of bash for a program that does not exist. Higher codes stand for signals. */
export const commandNotFoundExitCode = 127;

/** Returns a sentence that says why a command failed: the most relevant line of its output, or else its exit code. */
export const describeCommandFailure = ({ exitCode, stdout, stderr }: NodeCommandResult): string =>
  (sanitiseAndTruncate(findCauseLine(stderr) || findCauseLine(stdout), 600) || describeExitCode(exitCode)).replace(
    /\.?$/,
    '.',
  );

const describeExitCode = (exitCode: number): string =>
  exitCode === 137 ? 'the program was killed, together with its node or for lack of memory' : `exit code ${exitCode}`;

/**
 * Parses the description that a check command printed about the user's data files.
 * @throws LabError 'input/invalid' if the command rejected the files
 */
export function requireDataDescription(printed: NodeCommandResult, name: string, node: string): DataDescription {
  const description = parseDataDescription(printed.stdout);
  if (printed.exitCode === 0) return description;
  if (printed.exitCode === commandNotFoundExitCode)
    throw new LabError('input/invalid', `${node} lacks a program for this: ${describeCommandFailure(printed)}`, {
      field: 'lab',
      fix: 'If an earlier Quorate has deployed this lab, deploy a new one.',
    });
  if (printed.exitCode > commandNotFoundExitCode && printed.stderr.trim() === '')
    throw new LabError('command/failed', `The program that read ${name} on ${node} was killed. Nothing was changed.`);
  throw new LabError(
    'input/invalid',
    `${name} cannot be loaded: ${describeCommandFailure(printed)} Nothing was changed.`,
    {
      field: 'file',
      ...(description.fix !== null && { fix: description.fix }),
    },
  );
}

/**
 * Arranges the files that were uploaded to a workspace, unpacking archives if `unpacks` is set, so that they become the
 * arguments of its scripts.
 * @throws LabError 'input/invalid'
 */
export async function unpackWorkspaceFiles(
  { workspace, operator, note }: DataServer,
  names: readonly string[],
  { unpacks }: { readonly unpacks: boolean },
): Promise<DataDescription> {
  const command = on(workspace.node, ...workspace.unpackCommand(names, unpacks));
  const printed = await operator.attempt(command, createProgressListener(note));
  return requireDataDescription(printed, formatInputNames(names), workspace.node);
}
