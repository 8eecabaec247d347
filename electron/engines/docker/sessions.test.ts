import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { PassThrough } from 'node:stream';
import { setImmediate } from 'node:timers/promises';
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { LabError } from '../../../shared/errors.ts';
import { DockerApi, type DockerRequest } from './api.ts';
import { EngineTimeoutError } from './errors.ts';
import type { PauseCoordinator } from './pause-coordinator.ts';
import { createDockerSessions } from './sessions.ts';

let server: Server;
beforeEach(async () => {
  server = createServer();
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
});
afterEach(() => {
  vi.useRealTimers();
  server.close();
});

/** Starts a command on an engine that behaves like one on a Windows named pipe: it never closes the connection. */
async function startOnNamedPipe() {
  const exec = { status: true as boolean | Error, polls: 0 };
  const json = async ({ path }: DockerRequest) => {
    if (!path.endsWith('/json')) return { Id: 'exec' };
    exec.polls++;
    if (exec.status instanceof Error) throw exec.status;
    return { Running: exec.status, ExitCode: 0 };
  };
  const events = new PassThrough();
  const api = Object.assign(new DockerApi({ socketPath: '//./pipe/unused' }), {
    json,
    stream: async () => events,
    hijack: async () => connect((server.address() as AddressInfo).port, '127.0.0.1'),
  });
  const pauses = { start: (_id: string, start: () => unknown) => start() } as PauseCoordinator;
  const accepted = once(server, 'connection') as Promise<[Socket]>;
  const { stream } = await createDockerSessions(api, pauses).start('node', ['ls'], { tty: true, stdin: false });
  const [engine] = await accepted;
  onTestFinished(() => [engine, stream].forEach((socket) => socket.destroy()));
  return { stream, engine, exec, events };
}

const useFakeTimeouts = () => vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });

it('ends the output of a command on a named pipe, after what arrives once the command has exited', async () => {
  const { stream, engine, exec } = await startOnNamedPipe();
  let printed = '';
  stream.on('data', (bytes: Buffer) => {
    printed += bytes.toString();
    if (printed === 'first ') setTimeout(() => engine.write('last'), 10);
  });
  engine.write('first ');
  exec.status = false;
  await once(stream, 'close');
  expect(printed).toBe('first last');
});

it('keeps the stream while the engine is stalled, and ends it if the node was removed', async () => {
  const { stream, exec } = await startOnNamedPipe();
  exec.status = new EngineTimeoutError('poll', 30_000);
  await expect.poll(() => exec.polls, { timeout: 30_000 }).toBeGreaterThan(3);
  expect(stream.destroyed).toBe(false);
  exec.status = new LabError('engine/not-found', 'No such exec instance.');
  await once(stream, 'close');
});

it.each([
  ['Docker', { ID: 'node', Attributes: { execID: 'exec' } }],
  ['Podman', { ID: 'node' }],
])('polls rarely, and learns of the exit from an event of %s', async (_engine, actor) => {
  useFakeTimeouts();
  const { stream, exec, events } = await startOnNamedPipe();
  await vi.advanceTimersByTimeAsync(60_000);
  exec.polls = 0;
  await vi.advanceTimersByTimeAsync(60_000);
  events.write(`${JSON.stringify({ Actor: { ID: 'node', Attributes: { execID: 'another' } } })}\n`);
  await setImmediate();
  expect(exec.polls).toBe(6);

  exec.status = false;
  events.write(`${JSON.stringify({ Actor: actor })}\n`);
  await once(stream, 'close');
  expect(events.destroyed).toBe(true);
});
