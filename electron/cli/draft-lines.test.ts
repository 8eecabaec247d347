import xterm from '@xterm/headless';
import { expect, it, onTestFinished, vi } from 'vitest';
import { draftLines } from './draft-lines.ts';

it('wraps long lines, and replaces all of their rows', async () => {
  vi.stubEnv('TERM', 'xterm');
  onTestFinished(() => void vi.unstubAllEnvs());
  const terminal = new xterm.Terminal({ cols: 10, rows: 6, convertEol: true, allowProposedApi: true });
  const { active } = terminal.buffer;
  const screen = () =>
    Array.from({ length: active.length }, (_, row) => active.getLine(row)?.translateToString(true)).filter(Boolean);
  const write = (bytes: Uint8Array) => terminal.write(bytes);
  const draft = draftLines({ isTTY: true, rows: 6, columns: 10, write } as unknown as NodeJS.WriteStream);
  terminal.write('$ list\n');
  draft(['0123456789abc', '9876543210']);
  await expect.poll(screen).toEqual(['$ list', '0123456789', 'abc', '9876543210']);
  draft(['short']);
  await expect.poll(screen).toEqual(['$ list', 'short']);
});
