import xterm from '@xterm/headless';
import { expect, it, onTestFinished, vi } from 'vitest';
import { createDraftWriter } from './draft-lines.ts';

function openTerminal() {
  vi.stubEnv('TERM', 'xterm');
  onTestFinished(() => void vi.unstubAllEnvs());
  const terminal = new xterm.Terminal({ cols: 10, rows: 6, convertEol: true, allowProposedApi: true });
  const { active } = terminal.buffer;
  const screen = () =>
    Array.from({ length: active.length }, (_, row) => active.getLine(row)?.translateToString(true)).filter(Boolean);
  const write = (bytes: Uint8Array | string) => terminal.write(bytes);
  const stdout = { isTTY: true, rows: 6, columns: 10, write };
  const narrow = (columns: number) => terminal.resize((stdout.columns = columns), stdout.rows);
  return { screen, write, narrow, draft: createDraftWriter(stdout as unknown as NodeJS.WriteStream) };
}

it('wraps long lines, and replaces all of their rows', async () => {
  const { screen, write, draft } = openTerminal();
  write('$ list\n');
  draft(['0123456789abc', '9876543210']);
  await expect.poll(screen).toEqual(['$ list', '0123456789', 'abc', '9876543210']);
  draft(['short']);
  await expect.poll(screen).toEqual(['$ list', 'short']);
});

it.each([
  ['top', ''],
  ['bottom', '\n'.repeat(8)],
])('leaves no row if the user presses Enter, at the %s of the screen', async (_place, before) => {
  const { screen, write, draft } = openTerminal();
  write(`${before}$ list\n`);
  draft(['NAME', 'a …']);
  write('\n\n\n');
  draft(['NAME', 'a well']);
  write('\n');
  draft([]);
  write('result\n');
  await expect.poll(screen).toEqual(['$ list', 'result']);
});

it('erases nothing after Ctrl+Z, since the shell has written below the draft', async () => {
  const kill = vi.spyOn(process, 'kill').mockReturnValue(true);
  onTestFinished(() => kill.mockRestore());
  const { screen, write, draft } = openTerminal();
  draft(['a …']);
  process.emit('SIGTSTP');
  write('$ fg\n');
  draft(['a well']);
  draft([]);
  write('result\n');
  await expect.poll(screen).toEqual(['a …', '$ fg', 'result']);
  expect(kill).toHaveBeenCalledWith(process.pid, 'SIGTSTP');
});

it.each([
  [9, ['done']],
  [4, ['aaaa', 'aaaa', 'bbbb', 'bbbb', 'done']],
])('erases all of a draft or nothing if the window narrows to %i columns', async (columns, left) => {
  const { screen, write, narrow, draft } = openTerminal();
  draft(['aaaaaaaa', 'bbbbbbbb']);
  await expect.poll(screen).toHaveLength(2);
  narrow(columns);
  draft([]);
  write('done\n');
  await expect.poll(screen).toEqual(left);
});
