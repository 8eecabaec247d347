import { expect, it, onTestFinished } from 'vitest';
import type { FakeProgram } from '../../../test/fakes/engines/fake-process.ts';
import { ToyLab } from '../../../test/fakes/walkthroughs/toy-lab.ts';
import { waitForRun } from '../../lib/rpc/wait-for-run.ts';
import { Terminals } from './terminals.ts';

it('opens no new shell in a dead node that the engine still lists as running', async () => {
  const { engine, client } = await ToyLab.open();
  const { lab, runId } = await client.call('lab.deploy', { recipe: 'toy', nodes: 1 });
  await waitForRun(client, runId, new AbortController().signal);
  const shells: FakeProgram[] = [];
  engine.onAttach = (program) => void shells.push(program);
  const terminals = new Terminals({ engine });
  onTestFinished(() => terminals.dispose());
  await terminals.open({ lab, node: 'node-1', key: 'a', cols: 80, rows: 24 });
  const asked = new Promise<void>((resolve) => {
    engine.onExec = () => (resolve(), { exitCode: 126, stdout: 'OCI runtime exec failed' });
  });
  shells[0]?.exit(137);
  await asked;
  await new Promise(setImmediate);
  expect(terminals.list(lab)).toMatchObject([{ state: 'waiting' }]);
  expect(shells).toHaveLength(1);
});
