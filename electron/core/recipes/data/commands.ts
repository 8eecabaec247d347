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

/**
 * Returns a sentence that says why a command failed: the most relevant line of its output, or else its exit code. The
 * sentence ends in a full stop, which is added if it is missing.
 */
export const describeCommandFailure = ({ exitCode, stdout, stderr }: NodeCommandResult): string =>
  (sanitiseAndTruncate(findCauseLine(stderr) || findCauseLine(stdout), 600) || describeExitCode(exitCode)).replace(
    /\.?$/,
    '.',
  );

/** 128 + 9: the process was killed by SIGKILL. */
const sigkillExitCode = 137;

const describeExitCode = (exitCode: number): string =>
  exitCode === sigkillExitCode
    ? 'the program was killed, together with its node or for lack of memory'
    : `exit code ${exitCode}`;

/**
 * Parses the description that a check command printed about the user's data files.
 * @throws LabError 'input/invalid' if the command rejected the files
 */
export function requireDataDescription(result: NodeCommandResult, name: string, node: string): DataDescription {
  const description = parseDataDescription(result.stdout);
  if (result.exitCode === 0) return description;
  if (result.exitCode === commandNotFoundExitCode)
    throw new LabError('input/invalid', `${node} lacks a program for this: ${describeCommandFailure(result)}`, {
      field: 'lab',
      fix: 'If an earlier Quorate has deployed this lab, deploy a new one.',
    });
  if (result.exitCode > commandNotFoundExitCode && result.stderr.trim() === '')
    throw new LabError('command/failed', `The program that read ${name} on ${node} was killed. Nothing was changed.`);
  throw new LabError(
    'input/invalid',
    `${name} cannot be loaded: ${describeCommandFailure(result)} Nothing was changed.`,
    {
      field: 'file',
      ...(description.fix !== null && { fix: description.fix }),
    },
  );
}

/**
 * Arranges the files that were uploaded to a workspace (a temporary folder in a node), so that they become the
 * arguments of the recipe's data scripts. Archives are unpacked if `unpacks` is set.
 * @throws LabError 'input/invalid'
 */
export async function unpackWorkspaceFiles(
  { workspace, operator, note }: DataServer,
  names: readonly string[],
  { unpacks }: { readonly unpacks: boolean },
): Promise<DataDescription> {
  const command = on(workspace.node, ...workspace.unpackCommand(names, unpacks));
  const result = await operator.attempt(command, createProgressListener(note));
  return requireDataDescription(result, formatInputNames(names), workspace.node);
}
