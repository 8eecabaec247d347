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
  const output = stderr.isTTY ? stderr : openTerminal();
  if (output === null)
    throw new LabError('input/invalid', 'Quorate cannot ask in this terminal, so nothing was changed.', {
      fix: 'Do not redirect stderr, or add `--yes` to continue without confirmation.',
    });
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
