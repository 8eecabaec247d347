import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { LabError } from '../../shared/errors.ts';
import type { ClientFrame, ServerFrame } from '../../shared/rpc/frames.ts';
import type { RpcFrame, Transport } from '../../shared/rpc/transport.ts';
import { BackendConnection } from './connection.svelte.ts';

/** A connection that is controlled by the test. */
class Pipe implements Transport {
  readonly sent: ClientFrame[] = [];
  #onFrame: (frame: RpcFrame) => void = () => undefined;
  #onClose: (reason: string) => void = () => undefined;

  send = (frame: RpcFrame) => {
    if (typeof frame === 'string') this.sent.push(JSON.parse(frame) as ClientFrame);
  };
  onFrame = (listener: (frame: RpcFrame) => void) => (this.#onFrame = listener);
  onClose = (listener: (reason: string) => void) => (this.#onClose = listener);
  close = () => undefined;

  answer(frame: ServerFrame): void {
    this.#onFrame(JSON.stringify(frame));
  }
  drop(): void {
    this.#onClose('');
  }
}

const labs = (pipe: Pipe) => pipe.sent.filter((frame) => frame.t === 'sub' && frame.name === 'labs');

beforeEach(() => {
  vi.useFakeTimers();
  // Plain values instead of the rune, because these tests draw nothing.
  vi.stubGlobal('$state', { raw: (value: unknown) => value });
});
afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

test('a call before the first connection waits for it', async () => {
  const pipe = new Pipe();
  const connection = new BackendConnection(() => Promise.resolve(pipe));
  const answer = connection.call('recipe.list', {});
  expect(connection.state).toBe('connecting');
  await vi.waitFor(() => expect(pipe.sent).toHaveLength(1));
  pipe.answer({ t: 'ok', id: 1, value: [] });
  await expect(answer).resolves.toEqual([]);
  expect(connection.state).toBe('open');
});

test('after a lost connection, topics are subscribed again and do not end', async () => {
  const pipes = [new Pipe(), new Pipe()];
  let dialled = 0;
  const connection = new BackendConnection(() => Promise.resolve(pipes[dialled++] ?? new Pipe()));
  const values: unknown[] = [];
  const onEnd = vi.fn();
  connection.subscribe('labs', {}, (value) => values.push(value), onEnd);
  const [first, second] = pipes as [Pipe, Pipe];
  await vi.waitFor(() => expect(labs(first)).toHaveLength(1));
  first.drop();
  expect(connection.state).toBe('away');
  await expect(connection.call('engine.look', {})).rejects.toMatchObject({ code: 'door/closed' });
  await vi.advanceTimersByTimeAsync(300);
  expect(connection.state).toBe('open');
  expect(labs(second)).toHaveLength(1);
  second.answer({ t: 'value', id: 1, value: [] });
  expect([values, onEnd.mock.calls]).toEqual([[[]], []]);
});

test('a topic that was unsubscribed stays closed', async () => {
  const pipe = new Pipe();
  const connection = new BackendConnection(() => Promise.resolve(pipe));
  connection.subscribe('labs', {}, () => undefined)();
  await vi.waitFor(() => expect(connection.state).toBe('open'));
  expect(labs(pipe)).toHaveLength(0);
});

test('pauses longer after each failure, and distinguishes a refusal from an unreachable backend', async () => {
  const errors = [new LabError('door/closed', 'away'), new LabError('auth/refused', 'no')];
  const dial = vi.fn(() => Promise.reject(errors[Math.min(dial.mock.calls.length - 1, 1)] as LabError));
  const connection = new BackendConnection(dial);
  await vi.advanceTimersByTimeAsync(0);
  expect(connection.state).toBe('away');
  await vi.advanceTimersByTimeAsync(250);
  expect([connection.state, dial.mock.calls.length]).toEqual(['refused', 2]);
  await vi.advanceTimersByTimeAsync(499);
  expect(dial).toHaveBeenCalledTimes(2);
  await vi.advanceTimersByTimeAsync(1);
  expect(dial).toHaveBeenCalledTimes(3);
  connection.close();
});

test('tries again after a single refusal', async () => {
  const dial = vi.fn(() =>
    Promise.reject(new LabError(dial.mock.calls.length === 8 ? 'auth/refused' : 'door/closed', 'no')),
  );
  const connection = new BackendConnection(dial);
  await vi.advanceTimersByTimeAsync(60_000);
  expect(dial.mock.calls.length).toBeGreaterThan(20);
  expect(connection.state).toBe('away');
  connection.close();
});

test('stops trying a refused token until the user asks for it', async () => {
  const dial = vi.fn(() => Promise.reject(new LabError('auth/refused', 'no')));
  const connection = new BackendConnection(dial);
  await vi.advanceTimersByTimeAsync(60_000);
  expect([connection.state, dial.mock.calls.length]).toEqual(['refused', 5]);
  connection.reconnectNow();
  await vi.advanceTimersByTimeAsync(60_000);
  expect(dial).toHaveBeenCalledTimes(6);
  connection.close();
});

test('does not connect twice if the user asks for it during an attempt', async () => {
  const dial = vi.fn<() => Promise<Transport>>(() => new Promise(() => undefined));
  dial.mockRejectedValueOnce(new LabError('door/closed', 'away'));
  const connection = new BackendConnection(dial);
  await vi.advanceTimersByTimeAsync(250);
  expect([connection.state, dial.mock.calls.length]).toEqual(['away', 2]);
  connection.reconnectNow();
  expect(dial).toHaveBeenCalledTimes(2);
  connection.close();
});

async function openConnection() {
  const pipe = new Pipe();
  const dial = vi.fn(() => Promise.resolve(pipe));
  const connection = new BackendConnection(dial);
  await vi.advanceTimersByTimeAsync(0);
  return { pipe, dial, connection };
}

test('notices a backend that falls silent, and continues on the same connection when it responds', async () => {
  const { pipe, dial, connection } = await openConnection();
  const answer = connection.call('recipe.list', {});
  await vi.advanceTimersByTimeAsync(7000);
  expect([connection.state, connection.isStale]).toEqual(['silent', true]);
  connection.reconnectNow();
  pipe.answer({ t: 'pong' });
  expect([connection.state, connection.isStale, dial.mock.calls.length]).toEqual(['open', false, 1]);
  pipe.answer({ t: 'ok', id: 1, value: [] });
  await expect(answer).resolves.toEqual([]);
});

test('an idle backend that responds to pings is not silent', async () => {
  const { pipe, connection } = await openConnection();
  for (let round = 0; round < 10; round += 1) {
    await vi.advanceTimersByTimeAsync(6000);
    expect([connection.state, pipe.sent.splice(0)]).toEqual(['open', [{ t: 'ping' }]]);
    pipe.answer({ t: 'pong' });
  }
});

test('time that passes while the timers of the page do not run is not silence', async () => {
  const { connection } = await openConnection();
  await vi.advanceTimersByTimeAsync(2000);
  vi.setSystemTime(Date.now() + 3_600_000);
  await vi.advanceTimersByTimeAsync(1000);
  expect(connection.state).toBe('open');
});

test('the heartbeat of a lost connection stops', async () => {
  const { pipe, dial, connection } = await openConnection();
  dial.mockImplementation(() => new Promise(() => undefined));
  pipe.drop();
  await vi.advanceTimersByTimeAsync(60_000);
  expect(connection.state).toBe('away');
});
