import { LabError } from '../../../../shared/errors.ts';
import { inputWords } from '../../../../shared/model/data.ts';
import { causeLine } from '../../../../shared/text/cause-line.ts';
import { shownUpTo } from '../../../../shared/text/printable.ts';
import type { Printed } from '../../steps/step.ts';
import { on } from '../commands.ts';
import type { DataServer } from './data.ts';
import { progressReader, readDescription, type DataDescription } from './description.ts';

/** The exit code of bash for a program that does not exist. Higher codes stand for signals. */
export const notFoundCode = 127;

/** Why a command has failed, with a full stop. */
export const failureReason = ({ exitCode, stdout, stderr }: Printed): string =>
  (shownUpTo(causeLine(stderr) || causeLine(stdout), 600) || exitWords(exitCode)).replace(/\.?$/, '.');

const exitWords = (exitCode: number): string =>
  exitCode === 137 ? 'the program was killed, together with its node or for lack of memory' : `exit code ${exitCode}`;

/**
 * Reads what a command has found out about the user's files.
 * @throws LabError 'input/invalid' if it has refused them
 */
export function descriptionOrRefusal(printed: Printed, name: string, node: string): DataDescription {
  const description = readDescription(printed.stdout);
  if (printed.exitCode === 0) return description;
  if (printed.exitCode === notFoundCode)
    throw new LabError('input/invalid', `${node} lacks a program for this: ${failureReason(printed)}`, {
      field: 'lab',
      fix: 'If an earlier Quorate has deployed this lab, deploy a new one.',
    });
  if (printed.exitCode > notFoundCode && printed.stderr.trim() === '')
    throw new LabError('command/failed', `The program that read ${name} on ${node} was killed. Nothing was changed.`);
  throw new LabError('input/invalid', `${name} cannot be loaded: ${failureReason(printed)} Nothing was changed.`, {
    field: 'file',
    ...(description.fix !== null && { fix: description.fix }),
  });
}

/** Makes the files that a workspace has received the arguments of its scripts. @throws LabError 'input/invalid' */
export async function placeFiles(
  { workspace, operator, note }: DataServer,
  names: readonly string[],
  { unpacks }: { readonly unpacks: boolean },
): Promise<DataDescription> {
  const command = on(workspace.node, ...workspace.unpackCommand(names, unpacks));
  const printed = await operator.attempt(command, progressReader(note));
  return descriptionOrRefusal(printed, inputWords(names), workspace.node);
}
