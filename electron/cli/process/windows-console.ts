import { open } from 'node:fs/promises';
import { LabError } from '../../../shared/errors.ts';

/**
 * Whether a person typed the desktop app's `quorate` in a console of Windows. `Quorate.exe` is a GUI program, so its
 * stdin is no terminal even then. `resources/desktop/quorate.cmd` finds it out.
 */
export const isInWindowsConsole = (): boolean => process.env['QUORATE_CONSOLE'] === 'yes';

/**
 * Asks through the console itself, and returns the line that was typed; an empty one after Ctrl+C.
 * @throws LabError 'input/invalid' if the console cannot be used. Somebody is there, so that must not count as a yes
 */
export async function askInWindowsConsole(
  question: string,
  devices = { input: '\\\\.\\CONIN$', output: '\\\\.\\CONOUT$' },
): Promise<string> {
  try {
    const output = await open(devices.output, 'r+');
    await output.write(question).finally(() => output.close());
    const input = await open(devices.input, 'r+');
    const { buffer, bytesRead } = await input.read(Buffer.alloc(256), 0, 256).finally(() => input.close());
    return buffer.toString('utf8', 0, bytesRead);
  } catch (cause) {
    const fix = 'Add `--yes` to go on without a question.';
    throw new LabError('input/invalid', 'Quorate cannot ask in this console, so nothing was changed.', { cause, fix });
  }
}
