import { afterEach, describe, expect, it, vi } from 'vitest';
import type { EngineHealth } from '../../../shared/model/engine.ts';
import { FakeEngine } from '../../../test/fakes/engines/fake-engine.ts';
import { ConnectedEngine } from './connected-engine.ts';
import type { DetectedEngine } from '../target.ts';
import { EngineWatch } from './engine-watch.ts';

const missing: EngineHealth = {
  state: 'missing',
  engine: null,
  version: null,
  apiVersion: null,
  cores: null,
  memoryMiB: null,
  tried: ['/var/run/docker.sock: no such file'],
  message: 'No container engine found.',
  fix: 'sudo systemctl start docker',
};

/** A machine whose engine can appear and disappear. */
function machine() {
  const state = { engine: null as FakeEngine | null, looks: 0, closed: 0 };
  const detect = async (): Promise<DetectedEngine> => {
    state.looks += 1;
    const { engine } = state;
    const close = () => Promise.resolve(void (state.closed += 1));
    if (engine === null || (await engine.health()).state !== 'ready') return { engine: null, health: missing, close };
    return { engine, health: await engine.health(), close };
  };
  return { state, watch: new EngineWatch(detect) };
}

const changeTo = (watch: EngineWatch, wanted: EngineHealth['state']) =>
  new Promise<void>((resolve) => {
    const undo = watch.onChange(({ state }) => {
      if (state !== wanted) return;
      undo();
      resolve();
    });
  });

describe('EngineWatch', () => {
  it('does not search before the initial poll, and shares one search between calls', async () => {
    const { state, watch } = machine();
    expect([watch.getHealth().state, state.looks]).toEqual(['looking', 0]);
    await Promise.all([watch.check(), watch.check()]);
    expect([watch.getHealth(), state.looks]).toEqual([missing, 1]);
    expect(() => watch.requireEngine()).toThrowError(
      expect.objectContaining({ code: 'engine/unreachable', fix: '`sudo systemctl start docker`' }) as Error,
    );
  });

  it('finds an engine that was started later when it looks again', async () => {
    const { state, watch } = machine();
    await watch.check();
    state.engine = new FakeEngine();
    const seen: string[] = [];
    const undo = watch.onChange((health) => seen.push(health.state));
    await watch.check();
    undo();
    expect([seen, watch.requireEngine()]).toEqual([['ready'], state.engine]);
    await watch.close();
    expect(state.closed).toBe(1);
  });

  it('notices that the engine is gone, and uses it again when it is back', async () => {
    const { state, watch } = machine();
    state.engine = new FakeEngine();
    await watch.check();
    const gone = changeTo(watch, 'missing');
    state.engine.goAway();
    await gone;
    const back = changeTo(watch, 'ready');
    state.engine.comeBack();
    await back;
    expect(watch.requireEngine()).toBe(state.engine);
    await watch.close();
  });
});

describe('the search for an engine', () => {
  afterEach(() => vi.useRealTimers());
  const hourMs = 3_600_000;

  it.for(['was never found', 'was lost'])('goes on for hours if the engine %s, until it is closed', async (past) => {
    vi.useFakeTimers();
    const { state, watch } = machine();
    const engine = new FakeEngine();
    if (past === 'was lost') state.engine = engine;
    await watch.check();
    engine.goAway();
    await vi.advanceTimersByTimeAsync(2 * hourMs);
    expect(watch.getHealth().state).toBe('missing');
    state.engine = engine;
    engine.comeBack();
    await vi.advanceTimersByTimeAsync(5000);
    expect(watch.requireEngine()).toBe(engine);
    engine.goAway();
    await vi.advanceTimersByTimeAsync(1000);
    await watch.close();
    const { looks } = state;
    await vi.advanceTimersByTimeAsync(hourMs);
    expect(state.looks).toBe(looks);
  });

  it('notices the loss of an engine that came back at once from an earlier restart', async () => {
    vi.useFakeTimers();
    const { state, watch } = machine();
    state.engine = new FakeEngine();
    await watch.check();
    state.engine.goAway();
    state.engine.comeBack();
    await vi.advanceTimersByTimeAsync(5000);
    state.engine.goAway();
    await vi.advanceTimersByTimeAsync(5000);
    expect(watch.getHealth().state).toBe('missing');
    await watch.close();
  });

  it('tries an engine that denies access only once a minute', async () => {
    vi.useFakeTimers();
    const denied = { engine: null, health: { ...missing, state: 'denied' as const }, close: () => Promise.resolve() };
    const detect = vi.fn(() => Promise.resolve(denied));
    const watch = new EngineWatch(detect);
    await watch.check();
    await vi.advanceTimersByTimeAsync(hourMs);
    detect.mockClear();
    await vi.advanceTimersByTimeAsync(hourMs);
    expect(detect).toHaveBeenCalledTimes(60);
    await watch.close();
  });
});

describe('a connected engine', () => {
  it('without an engine, reports it as missing in list and throws from other calls', async () => {
    const { watch } = machine();
    await watch.check();
    const engine = new ConnectedEngine(watch).engine;
    expect(await engine.list()).toEqual({ nodes: [], networks: [], listingErrors: ['No container engine found.'] });
    await expect(engine.nodes.start('x')).rejects.toMatchObject({ code: 'engine/unreachable' });
    expect(() => engine.traits).toThrow('No container engine found.');
  });

  it('follows events as soon as there is an engine', async () => {
    const { state, watch } = machine();
    const engine = new ConnectedEngine(watch).engine;
    const seen: string[] = [];
    const stop = new AbortController();
    const following = engine.events(
      (event) => seen.push(event.action),
      () => undefined,
      stop.signal,
    );
    state.engine = new FakeEngine();
    await watch.check();
    await following;
    const { signal } = new AbortController();
    const network = { name: 'a-mgmt', lab: 'a', role: 'mgmt', subnet: '10.0.0.0/24', internal: false, labels: {} };
    await engine.networks.create(network, signal);
    expect(seen).toEqual(['create']);
    stop.abort();
    await watch.close();
  });

  it('reports the engine as missing in list after it was closed', async () => {
    const { state, watch } = machine();
    state.engine = new FakeEngine();
    await watch.check();
    const engine = new ConnectedEngine(watch).engine;
    expect((await engine.list()).listingErrors).toEqual([]);
    await watch.close();
    expect((await engine.list()).listingErrors).toHaveLength(1);
  });

  it('stops waiting for events when the signal fires', async () => {
    const { watch } = machine();
    const stop = new AbortController();
    const following = new ConnectedEngine(watch).engine.events(
      () => undefined,
      () => undefined,
      stop.signal,
    );
    stop.abort();
    await expect(following).rejects.toMatchObject({ code: 'cancelled' });
  });
});

it('starts at most ten nodes at the same time', async () => {
  const { state, watch } = machine();
  state.engine = new FakeEngine();
  const counts: number[] = [];
  let starting = 0;
  state.engine.nodes.start = async () => {
    counts.push(++starting);
    await new Promise(setImmediate);
    starting--;
  };
  await watch.check();
  const engine = new ConnectedEngine(watch).engine;
  await Promise.all(Array.from({ length: 50 }, (_, index) => engine.nodes.start(String(index))));
  expect([counts.length, Math.max(...counts)]).toEqual([50, 10]);
  await watch.close();
});
