import xterm from '@xterm/headless';
import { expect, it, onTestFinished, vi } from 'vitest';
import { LabError } from '../../../shared/errors.ts';
import type { EngineCliContext } from '../cli.ts';
import { createDraftWriter } from '../draft-lines.ts';
import { showLabNamesDraft } from './lab-names.ts';

function openTerminal(list: () => Promise<readonly { lab: string }[]>) {
  vi.stubEnv('TERM', 'xterm');
  onTestFinished(() => void vi.unstubAllEnvs());
  const terminal = new xterm.Terminal({ cols: 20, rows: 8, convertEol: true, allowProposedApi: true });
  const screen = () =>
    Array.from({ length: 8 }, (_, row) => terminal.buffer.active.getLine(row)?.translateToString(true)).filter(Boolean);
  const write = vi.fn((bytes: Uint8Array) => terminal.write(bytes));
  const look = vi.fn(async () => ({ state: 'ready' }));
  const stdout = { isTTY: true, rows: 8, columns: 20, write };
  return {
    cli: {
      engine: { getByTarget: async () => ({ health: look }), networks: { list } },
      stdout,
    } as unknown as EngineCliContext,
    screen,
    write,
    look,
  };
}

it('shows each lab once, in the order of the table, which then takes their place', async () => {
  const { cli, screen } = openTerminal(async () => [{ lab: 'pg-10' }, { lab: 'pg-2' }, { lab: 'pg-10' }]);
  await showLabNamesDraft(cli);
  await expect.poll(screen).toEqual(['NAME', 'pg-2', 'pg-10']);
  createDraftWriter(cli.stdout)(['NAME  RECIPE', 'pg-2  postgres']);
  await expect.poll(screen).toEqual(['NAME  RECIPE', 'pg-2  postgres']);
});

it.each([
  ['has no labs', async () => []],
  ['fails', () => Promise.reject(new LabError('engine/unreachable', 'It went away.'))],
  ['hangs', () => new Promise<never>(() => {})],
])('shows nothing and lets the command go on if the engine %s', async (_case, list) => {
  const { cli, write } = openTerminal(list);
  await showLabNamesDraft(cli);
  expect(write).not.toHaveBeenCalled();
});

it('does not wait for a slow search for the engine', async () => {
  const { cli, write, look } = openTerminal(async () => [{ lab: 'a' }]);
  look.mockReturnValue(new Promise(() => {}));
  await showLabNamesDraft(cli);
  expect(write).not.toHaveBeenCalled();
});

it('asks nothing if the output is no terminal', async () => {
  const { cli, look } = openTerminal(async () => [{ lab: 'a' }]);
  cli.stdout.isTTY = false;
  await showLabNamesDraft(cli);
  expect(look).not.toHaveBeenCalled();
});
