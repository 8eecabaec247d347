import { constants, openSync } from 'node:fs';
import { WriteStream } from 'node:tty';

/**
 * The devices that write to the terminal of stdin. `/dev/tty` alone would not do, because a process can have another
 * controlling terminal, or none. After `su`, however, it is the only one that the new user may open.
 */
const devices = process.platform === 'win32' ? ['\\\\.\\CONOUT$'] : ['/dev/stdin', '/dev/tty'];

/**
 * Opens the terminal that is stdin for writing, so that a question reaches the user although stderr is redirected. The
 * caller destroys the stream.
 * @returns {WriteStream | null} null if the terminal cannot be written to
 */
export function openTerminal() {
  for (const device of devices) {
    try {
      return new WriteStream(openSync(device, constants.O_RDWR | constants.O_NOCTTY));
    } catch {
      continue;
    }
  }
  return null;
}
