import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { LabError } from '../../shared/errors.ts';
import { FakeEngine } from '../../test/fakes/engines/fake-engine.ts';
import { createFolderWithFiles } from '../../test/fakes/own-recipes.ts';
import { EngineWatch } from '../engines/routing/engine-watch.ts';
import { deferred } from '../lib/deferred.ts';
import { createDirectClient } from '../lib/rpc/direct-client.ts';
import type { RpcHandlers } from '../lib/rpc/handlers.ts';
import { withWorkTracking } from './track-calls.ts';
import { WorkInProgress, type EndedWork } from './work-in-progress.ts';
import { createWorkbench } from './workbench.ts';

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllEnvs();
});

const listTitles = (registry: Pick<WorkInProgress, 'list'>) => registry.list().map(({ title }) => title);
function collectEnded(registry: Pick<WorkInProgress, 'onChange'>): readonly EndedWork[] {
  const all: EndedWork[] = [];
  registry.onChange(({ ended }) => ended !== null && all.push(ended));
  return all;
}

describe("the app's backend", () => {
  /** Opens a backend whose deploys never end, because the fake nodes form no cluster. */
  async function open() {
    vi.stubEnv('XDG_STATE_HOME', createFolderWithFiles());
    vi.stubEnv('QUORATE_MAKE_IMAGES', 'no');
    const engine = new FakeEngine();
    engine.imageTags.add('quorate/base:trixie');
    const detect = async () => ({ health: await engine.health(), engine, close: async () => {} });
    const workbench = createWorkbench({ engineWatch: new EngineWatch(detect), isApp: true });
    onTestFinished(() => workbench.close());
    const client = createDirectClient(() => workbench.handlers);
    await client.call('engine.look', {});
    const deploy = () => client.call('lab.deploy', { recipe: 'ovn-raft', name: 'a' });
    return { engine, workbench, deploy, ended: collectEnded(workbench.work) };
  }

  it('lists a run, and undoes it before it closes', async () => {
    const { engine, workbench, deploy, ended } = await open();
    await deploy();
    await vi.waitFor(async () => expect((await engine.list('a')).nodes).toHaveLength(3), { timeout: 30_000 });
    expect(workbench.work.list()).toMatchObject([{ title: 'Deploy a', lab: 'a', effect: 'creates-lab' }]);
    await workbench.close();
    expect(await engine.list('a')).toMatchObject({ nodes: [], networks: [] });
    expect(ended).toMatchObject([{ outcome: { state: 'cancelled' }, isLabStillBusy: false }]);
  });

  it('also undoes a run that is still being planned', async () => {
    const { engine, workbench, deploy, ended } = await open();
    const planning = deferred();
    workbench.work.onChange(() => planning.resolve());
    const started = deploy();
    await planning.promise;
    expect(listTitles(workbench.work)).toEqual(['Prepare a change of a']);
    await workbench.rollBack();
    expect(ended).toMatchObject([{ work: { runId: (await started).runId }, outcome: { state: 'cancelled' } }]);
    expect(await engine.list('a')).toMatchObject({ nodes: [], networks: [] });
  });
});

it('names the work that does not end after it was cancelled', async () => {
  const registry = new WorkInProgress();
  registry.begin({ lab: 'a', title: 'Upgrade a' });
  await expect(registry.cancelAll(1)).rejects.toThrow('"Upgrade a" did not end');
});

describe('calls', () => {
  function track(calls: Partial<RpcHandlers['calls']>) {
    const registry = new WorkInProgress();
    const handlers = withWorkTracking({ calls } as RpcHandlers, registry);
    return { registry, client: createDirectClient(() => handlers), ended: collectEnded(registry) };
  }
  const save = { lab: 'a', inputs: [], bytes: 0, add: false };

  it('lists a walkthrough step while it is being solved, and reports its failure', async () => {
    const solving = deferred();
    const { registry, client, ended } = track({ 'walkthrough.solve': () => solving.promise });
    const call = client.call('walkthrough.solve', { lab: 'a' });
    expect(listTitles(registry)).toEqual(['Solve a walkthrough step in a']);
    solving.reject(new LabError('step/timeout', 'The check is not done.'));
    await expect(call).rejects.toThrow('The check is not done.');
    expect(listTitles(registry)).toEqual([]);
    expect(ended).toMatchObject([{ outcome: { state: 'failed', message: 'The check is not done.' } }]);
  });

  it('lists a transfer between its calls, but not once its page has stopped calling', async () => {
    vi.useFakeTimers();
    const { registry, client } = track({
      'data.open': async () => ({ id: 'one' }),
      'data.read': async () => ({ base64: '' }),
    });
    await client.call('data.read', await client.call('data.open', save));
    await vi.advanceTimersByTimeAsync(1000);
    expect(listTitles(registry)).toEqual(['Save the data of a']);
    await vi.advanceTimersByTimeAsync(60_000);
    expect(listTitles(registry)).toEqual([]);
  });

  it('closes a transfer when it is cancelled, and waits until its files are removed', async () => {
    const [reading, closing] = [deferred<never>(), deferred()];
    const { registry, client } = track({
      'data.open': async () => ({ id: 'one' }),
      'data.read': () => reading.promise,
      'data.close': () => (reading.reject(new LabError('cancelled', 'Cancelled.')), closing.promise),
    });
    const read = client.call('data.read', await client.call('data.open', save));
    const cancelled = registry.cancelAll();
    await expect(read).rejects.toThrow('Cancelled.');
    expect(listTitles(registry)).toEqual(['Save the data of a']);
    closing.resolve();
    await cancelled;
    expect(listTitles(registry)).toEqual([]);
  });
});
