import { readFileSync } from 'node:fs';
import { parseDaemonResponse } from '../../../electron/products/lxd/observe/daemon-request.ts';

/** Returns the lines of a recording in `test/fixtures/lxd/`, without the first line, which contains the command. */
export function readLxdFixtureLines(name: string): readonly string[] {
  return readFileSync(new URL(`../../fixtures/lxd/${name}`, import.meta.url), 'utf8')
    .split('\n')
    .slice(1);
}

/** Returns the `metadata` of a recorded response of an LXD daemon. */
export function readRecordedLxdResponse(name: string): unknown {
  return parseDaemonResponse(readLxdFixtureLines(name).join('\n'));
}

/** Decodes the hexadecimal bytes in the line of a recording that starts with `prefix`. */
export function readRecordedLxdBytes(name: string, prefix: string): Uint8Array {
  const line = readLxdFixtureLines(name).find((one) => one.startsWith(`${prefix} `)) ?? '';
  return Uint8Array.from(Buffer.from(line.slice(prefix.length).replaceAll(' ', ''), 'hex'));
}
