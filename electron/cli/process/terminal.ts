import { LabError } from '../../../shared/errors.ts';
import { escapeControlCharacters } from '../../../shared/text/printable.ts';
import { openTerminal } from '../../lib/open-terminal.mjs';
import { askInWindowsConsole, isInWindowsConsole } from './windows-console.ts';

/** The parts of a command's context through which it talks to the user. */
interface UserStreams {
  readonly stdin: NodeJS.ReadStream;
  readonly stderr: NodeJS.WriteStream;
  readonly signal: AbortSignal;
}

/** The notes since the last question or result, by the redirected stderr that has taken them. */
const unseenNotes = new WeakMap<object, string>();

/** Whether the user can answer a question: stdin is a terminal or a Windows console, wherever the output goes. */
export const canPrompt = ({ stdin }: Pick<UserStreams, 'stdin'>): boolean => stdin.isTTY || isInWindowsConsole();

/** Keeps a note that went to a file or a pipe, because the next question may be about it. */
export function rememberNote({ stderr }: Pick<UserStreams, 'stderr'>, note: string): void {
  if (!stderr.isTTY) unseenNotes.set(stderr, (unseenNotes.get(stderr) ?? '') + note);
}

/** Drops the remembered notes, which no later question is about. */
export const forgetNotes = ({ stderr }: Pick<UserStreams, 'stderr'>): void => void unseenNotes.delete(stderr);

/**
 * Asks in the terminal, which {@link canPrompt} must have found. If stderr is redirected, the notes that lead up to the
 * question are repeated there, so that nobody agrees to a plan that they have not seen.
 * @returns the typed line, or `''` after Ctrl-C or Ctrl-D
 * @throws LabError 'input/invalid' if the terminal cannot be written to
 */
export async function askInTerminal(streams: UserStreams, question: string): Promise<string> {
  const { stdin, stderr, signal } = streams;
  if (!stdin.isTTY) return askInWindowsConsole(question);
  const output = openOutput(stderr, 'add `--yes` to continue without confirmation');
  const prompt = escapeControlCharacters((unseenNotes.get(stderr) ?? '') + question);
  forgetNotes(streams);
  const { createInterface } = await import('node:readline/promises');
  // The terminal does the line editing itself. With `terminal: true`, readline would send it control characters.
  const readline = createInterface({ input: stdin, output, terminal: false });
  try {
    const emptyAnswerOnClose = new Promise<string>((resolve) => readline.once('close', () => resolve('')));
    return await Promise.race([readline.question(prompt, { signal }).catch(() => ''), emptyAnswerOnClose]);
  } finally {
    readline.close();
    if (output !== stderr) output.destroy();
  }
}

/**
 * Asks for a secret in the terminal that stdin must be, and does not show what is typed.
 * @throws LabError 'cancelled' after Ctrl-C or Ctrl-D; 'input/invalid' if the terminal cannot be written to
 */
export async function askWithoutEcho({ stdin, stderr, signal }: UserStreams, question: string): Promise<string> {
  const { createInterface } = await import('node:readline/promises');
  const output = openOutput(stderr, 'add `--secret NAME=VALUE`');
  // With `terminal`, readline turns the terminal's echo off, and without `output` it has none of its own.
  const readline = createInterface({ input: stdin, terminal: true, historySize: 0, signal });
  try {
    output.write(question);
    return await new Promise<string>((resolve, reject) => {
      readline.once('line', resolve).once('close', () => reject(new LabError('cancelled', 'Nothing was changed.')));
    });
  } finally {
    readline.close();
    output.write('\n');
    if (output !== stderr) output.destroy();
  }
}

/** Returns stderr if that is a terminal, or else opens the terminal of stdin. @throws LabError 'input/invalid' */
function openOutput(stderr: NodeJS.WriteStream, alternative: string): NodeJS.WriteStream {
  const output = stderr.isTTY ? stderr : openTerminal();
  if (output !== null) return output;
  throw new LabError('input/invalid', 'Quorate cannot ask in this terminal, so nothing was changed.', {
    fix: `Do not redirect stderr, or ${alternative}.`,
  });
}
