import { expect, it, vi } from 'vitest';
import { scriptedDocker } from '../../../test/fakes/engines/scripted-docker.ts';
import { deferred } from '../../lib/deferred.ts';
import { PauseCoordinator } from './pause-coordinator.ts';

const created = { Running: false, ExitCode: null, Pid: 0 };
const starting = { ...created, Running: true };
const running = { ...starting, Pid: 7 };

/** A node with one command. Each look at the command uses up one of its states, except the last. */
function nodeWith(states: object[], limits = {}): PauseCoordinator {
  const json = ({ path }: { readonly path: string }) => {
    if (path.startsWith('/containers')) return Promise.resolve({ ExecIDs: ['one'] });
    return Promise.resolve(states.length > 1 ? states.shift() : states[0]);
  };
  return new PauseCoordinator(scriptedDocker(json), { all: 30_000, unstarted: 30_000, pollInterval: 1, ...limits });
}

it('pauses a node only after the command of another program has started', async () => {
  const states = [created, starting, starting, running, running];
  const pause = vi.fn(async () => expect(states).toEqual([running]));
  await nodeWith(states).pause('node', pause);
  expect(pause).toHaveBeenCalledOnce();
});

it('pauses a node with a command that its client never started', async () => {
  const pause = vi.fn(async () => {});
  await nodeWith([created], { unstarted: 5 }).pause('node', pause);
  expect(pause).toHaveBeenCalledOnce();
});

it('refuses to pause a node while the start of a command hangs', async () => {
  const pause = vi.fn(async () => {});
  await expect(nodeWith([starting], { all: 20 }).pause('node', pause)).rejects.toThrow('still being started');
  expect(pause).not.toHaveBeenCalled();
});

it('starts commands before or after a pause of their node, and at once on other nodes', async () => {
  const pauses = nodeWith([running]);
  const order: string[] = [];
  const note = (what: string) => async () => void order.push(what);
  const slow = deferred<void>();
  const all = Promise.all([
    pauses.start('node', () => slow.promise.then(note('before'))),
    pauses.pause('node', note('pause')),
    pauses.start('node', note('after')),
    pauses.start('other', note('other')),
  ]);
  setImmediate(() => slow.resolve());
  await all;
  expect(order).toEqual(['other', 'before', 'pause', 'after']);
});
