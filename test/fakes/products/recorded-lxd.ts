import { readFileSync } from 'node:fs';
import { readAnswer } from '../../../electron/products/lxd/observe/ask-daemon.ts';

/** The lines of a recorded output, without the first one, which contains the command. */
export function recorded(name: string): readonly string[] {
  return readFileSync(new URL(`../../fixtures/lxd/${name}`, import.meta.url), 'utf8')
    .split('\n')
    .slice(1);
}

/** The `metadata` in a recorded response of a daemon. */
export function recordedAnswer(name: string): unknown {
  return readAnswer(recorded(name).join('\n'));
}

/** The bytes in the line that starts with this word. They are recorded in hexadecimal. */
export function recordedBytes(name: string, word: string): Uint8Array {
  const line = recorded(name).find((one) => one.startsWith(`${word} `)) ?? '';
  return Uint8Array.from(Buffer.from(line.slice(word.length).replaceAll(' ', ''), 'hex'));
}
