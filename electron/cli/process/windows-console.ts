import { open } from 'node:fs/promises';
import { LabError } from '../../../shared/errors.ts';

/**
 * Whether the desktop app's `quorate` was started interactively in a Windows console. `Quorate.exe` is a GUI program,
 * so its stdin is not a terminal even then. Instead, `resources/desktop/quorate.cmd` detects the console and sets
 * `QUORATE_CONSOLE`.
 */
export const isInWindowsConsole = (): boolean => process.env['QUORATE_CONSOLE'] === 'yes';

/**
 * Prompts through the Windows console devices. Returns the typed line, or `''` after Ctrl+C.
 * @throws LabError 'input/invalid' if the console cannot be used, so that nothing continues without the user's
 *   confirmation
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
    const fix = 'Add `--yes` to continue without confirmation.';
    throw new LabError('input/invalid', 'Quorate cannot ask in this console, so nothing was changed.', { cause, fix });
  }
}
