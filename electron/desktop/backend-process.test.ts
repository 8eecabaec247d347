import { ChildProcess } from 'node:child_process';
import { join } from 'node:path';
import { afterEach, expect, it, onTestFinished, vi } from 'vitest';
import { createFolderWithFiles } from '../../test/fakes/own-recipes.ts';
import { deferred } from '../lib/deferred.ts';
import { BackendProcess } from './backend-process.ts';

afterEach(() => vi.useRealTimers());

/** Starts a backend that reports this work, and then ignores every message. Timers are fake from then on. */
async function startDeafBackend(inProgress: readonly object[]) {
  const report = { kind: 'message', data: { kind: 'work', change: { inProgress, ended: null } } };
  const folder = createFolderWithFiles({
    'backend.cjs': `process.on('message', () => {}); process.send(${JSON.stringify(report)});`,
  });
  const reported = deferred();
  const backend = new BackendProcess(join(folder, 'backend.cjs'), {
    onOutput: () => undefined,
    onWorkChange: () => reported.resolve(),
  });
  await reported.promise;
  const kill = vi.spyOn(ChildProcess.prototype, 'kill');
  onTestFinished(() => kill.mockRestore());
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  void backend.end();
  return { backend, kill };
}

it('kills a backend without work that does not respond', async () => {
  const { backend } = await startDeafBackend([]);
  await vi.advanceTimersByTimeAsync(30_000);
  expect(await backend.exited).toMatchObject({ signal: 'SIGKILL' });
});

it('gives a backend with work ten minutes for its rollback', async () => {
  const { backend, kill } = await startDeafBackend([{ lab: 'a', title: 'Upgrade a' }]);
  await vi.advanceTimersByTimeAsync(10 * 60_000);
  expect(kill).not.toHaveBeenCalled();
  await vi.advanceTimersByTimeAsync(2 * 60_000);
  expect(await backend.exited).toMatchObject({ signal: 'SIGKILL', interruptedWork: [{ title: 'Upgrade a' }] });
});
