import { expect, it, onTestFinished, vi } from 'vitest';
import { LabError } from '../../../shared/errors.ts';
import type { FakeProcess, FakeProgram } from '../../../test/fakes/engines/fake-process.ts';
import { ToyLab } from '../../../test/fakes/walkthroughs/toy-lab.ts';
import { waitForRun } from '../../lib/rpc/wait-for-run.ts';
import { Terminals } from './terminals.ts';

async function deploy() {
  const { engine, client } = await ToyLab.open();
  const { lab, runId } = await client.call('lab.deploy', { recipe: 'toy', nodes: 1 });
  await waitForRun(client, runId, new AbortController().signal);
  const shells: FakeProgram[] = [];
  engine.onAttach = (program) => void shells.push(program);
  const terminals = new Terminals({ engine });
  onTestFinished(() => terminals.dispose());
  const open = (cols = 80) => terminals.open({ lab, node: 'node-1', key: 'a', cols, rows: 24 });
  return { engine, lab, shells, terminals, open };
}

it('opens the shell of a node that was paused, although the engine has lost the event of its resume', async () => {
  const { engine, lab, terminals, open } = await deploy();
  const id = (await engine.list(lab)).nodes[0]?.id ?? '';
  vi.spyOn(engine, 'events').mockResolvedValue();
  await engine.nodes.pause(id);
  vi.useFakeTimers({ toFake: ['setTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const { terminalId, state } = await open();
  expect(state).toBe('waiting');
  terminals.attach(terminalId, { onOutput: () => {}, onEnd: () => {} });
  await engine.nodes.unpause(id);
  await vi.advanceTimersByTimeAsync(3000);
  await vi.waitFor(() => expect(terminals.list(lab)).toMatchObject([{ state: 'open' }]));
});

it('returns a living shell to a reloaded page although its resize times out, and resizes it again', async () => {
  const { shells, open } = await deploy();
  await open();
  const resize = vi.spyOn(shells[0] as FakeProcess, 'resize');
  resize.mockRejectedValueOnce(new LabError('engine/unreachable', 'No response.'));
  expect(await open(100)).toMatchObject({ state: 'open' });
  await vi.waitFor(() => expect(resize).toHaveBeenNthCalledWith(2, 100, 24));
});

it('opens no new shell in a dead node that the engine still lists as running', async () => {
  const { engine, lab, shells, terminals, open } = await deploy();
  await open();
  const asked = new Promise<void>((resolve) => {
    engine.onExec = () => (resolve(), { exitCode: 126, stdout: 'OCI runtime exec failed' });
  });
  shells[0]?.exit(137);
  await asked;
  await new Promise(setImmediate);
  expect(terminals.list(lab)).toMatchObject([{ state: 'waiting' }]);
  expect(shells).toHaveLength(1);
});
