import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { MessageChannel } from 'node:worker_threads';
import { describe, expect, it, onTestFinished } from 'vitest';
import { WebSocket, WebSocketServer } from 'ws';
import { LabError, type WireError } from '../../../shared/errors.ts';
import type { LabEvent } from '../../../shared/model/event.ts';
import { terminalCredit } from '../../../shared/rpc/terminal-stream.ts';
import { RpcClient } from '../../../shared/rpc/rpc-client.ts';
import type { Transport } from '../../../shared/rpc/transport.ts';
import { deferred } from '../deferred.ts';
import type { TerminalSink } from './handlers.ts';
import { createStubHandlers, type HandlerOverrides } from '../../../test/fakes/rpc/handlers.ts';
import { createMemoryTransports } from './memory-transport.ts';
import { createPortTransport } from './port-transport.ts';
import { serveClient } from './rpc-server.ts';
import { createWebSocketTransport } from './websocket-transport.ts';

/** Creates both ends of a transport. */
type MakePipe = () => Promise<readonly [Transport, Transport]>;

const pipes: Record<string, MakePipe> = {
  memory: () => Promise.resolve(createMemoryTransports()),
  WebSocket: async () => {
    const server = new WebSocketServer({ host: '127.0.0.1', port: 0, perMessageDeflate: false });
    await once(server, 'listening');
    onTestFinished(() => void server.close());
    const accepted = once(server, 'connection') as Promise<[WebSocket]>;
    const near = new WebSocket(`ws://127.0.0.1:${(server.address() as AddressInfo).port}`);
    await once(near, 'open');
    const [far] = await accepted;
    return [createWebSocketTransport(near), createWebSocketTransport(far)];
  },
  MessagePort: () => {
    const { port1, port2 } = new MessageChannel();
    return Promise.resolve([createPortTransport(port1), createPortTransport(port2)]);
  },
};

const eventNamed = (action: string): LabEvent => ({
  timestamp: '2026-01-01T00:00:00.000Z',
  type: 'node',
  action,
  actor_id: 'id',
  actor_name: 'node-1',
  attributes: {},
});

describe.each(Object.entries(pipes))('RPC over %s', (_name, makePipe) => {
  async function connect(parts: HandlerOverrides) {
    const [near, far] = await makePipe();
    const refused: string[] = [];
    const defects: string[] = [];
    serveClient(far, createStubHandlers(parts), {
      onProtocolViolation: (reason) => refused.push(reason),
      onHandlerBug: (thrown) => defects.push(String(thrown)),
    });
    return { near, refused, defects };
  }
  async function client(parts: HandlerOverrides) {
    const { near, refused, defects } = await connect(parts);
    const rpc = new RpcClient(near);
    onTestFinished(() => rpc.close());
    return { rpc, refused, defects };
  }

  it('returns the result of each of several simultaneous calls to its caller', async () => {
    const { rpc } = await client({
      calls: { 'lab.script': async (input) => ({ script: 'lab' in input ? `# ${input.lab}` : '' }) },
    });
    const scripts = await Promise.all(['a', 'b', 'c'].map((lab) => rpc.call('lab.script', { lab })));
    expect(scripts).toEqual([{ script: '# a' }, { script: '# b' }, { script: '# c' }]);
  });

  it('responds to a ping with a pong', async () => {
    const { near } = await connect({});
    onTestFinished(() => near.close());
    const response = new Promise((resolve) => near.onFrame(resolve));
    near.send(JSON.stringify({ t: 'ping' }));
    expect(await response).toBe(JSON.stringify({ t: 'pong' }));
  });

  it('passes on all fields of a LabError, and reports any other error as internal', async () => {
    const { rpc, defects } = await client({
      calls: {
        'lab.destroy': async () => {
          throw new LabError('input/unknown', 'No such lab.', { fix: 'quorate list', field: 'lab', detail: 'raw' });
        },
        'run.keep': async () => {
          throw new TypeError('x is undefined');
        },
      },
    });
    await expect(rpc.call('lab.destroy', { lab: 'x' })).rejects.toMatchObject({
      code: 'input/unknown',
      message: 'No such lab.',
      fix: 'quorate list',
      field: 'lab',
      detail: 'raw',
    });
    await expect(rpc.call('run.keep', { runId: 'x' })).rejects.toMatchObject({ code: 'internal' });
    expect(defects).toEqual(['TypeError: x is undefined']);
  });

  it.each([
    ['lab.destroy', { lab: 1 }, 'input/invalid', 'lab'],
    ['lab.destroy', {}, 'input/invalid', 'lab'],
    ['lab.destroy', { lab: 'a', other: 1 }, 'input/invalid', 'other'],
    ['lab.deploy', { recipe: 'microovn', settings: { timer: {} } }, 'input/invalid', 'settings.timer'],
    ['node.act', { lab: 'a', node: 'b', action: 'explode' }, 'input/invalid', 'action'],
    ['terminal.resize', { terminalId: 'a', cols: 1e9, rows: 24 }, 'input/invalid', 'cols'],
    ['terminal.resize', { terminalId: 'a', cols: 80.5, rows: 24 }, 'input/invalid', 'cols'],
    ['lab.destroy', 'text', 'input/invalid', undefined],
    ['lab.destroy', null, 'input/invalid', undefined],
    ['toString', {}, 'input/unknown', undefined],
    ['__proto__', {}, 'input/unknown', undefined],
  ])('refuses %s with the input %j without calling a handler', async (name, input, code, field) => {
    const { rpc } = await client({});
    // Quorate's own pages cannot send this.
    const call = rpc.call(name as 'lab.destroy', input as { lab: string });
    await expect(call).rejects.toMatchObject({ code, field });
  });

  it('cancels a call immediately for the caller, and by signal for the handler', async () => {
    const aborted = deferred<void>();
    const started = deferred<void>();
    const { rpc } = await client({
      calls: {
        'lab.inspect': (_input, signal) =>
          new Promise((_resolve, reject) => {
            started.resolve();
            signal.addEventListener('abort', () => {
              aborted.resolve();
              reject(new LabError('cancelled', 'Cancelled.'));
            });
          }),
      },
    });
    const canceller = new AbortController();
    const call = rpc.call('lab.inspect', { lab: 'a' }, canceller.signal);
    await started.promise;
    canceller.abort();
    await expect(call).rejects.toMatchObject({ code: 'cancelled' });
    await aborted.promise;
  });

  it('pushes the current value at once, then only the last of many, and stops when unsubscribed', async () => {
    let push: (value: readonly []) => void = () => undefined;
    const closed = deferred<void>();
    const { rpc } = await client({
      topics: {
        runs: (_input, onValue) => {
          push = onValue;
          onValue([]);
          return closed.resolve;
        },
        labs: (_input, onValue) => {
          onValue([]);
          for (let at = 1; at <= 1000; at += 1) onValue([{ name: `lab-${at}` }] as unknown as readonly []);
          return () => undefined;
        },
      },
    });
    const names: string[] = [];
    const last = deferred<void>();
    rpc.subscribe('labs', {}, (labs) => {
      names.push(labs[0]?.name ?? 'none');
      if (names.at(-1) === 'lab-1000') last.resolve();
    });
    await last.promise;
    expect(names).toEqual(['none', 'lab-1000']);

    const values: unknown[] = [];
    const first = deferred<void>();
    const undo = rpc.subscribe('runs', {}, (runs) => {
      values.push(runs);
      first.resolve();
    });
    await first.promise;
    undo();
    await closed.promise;
    push([]);
    await delay(50);
    expect(values).toEqual([[]]);
  });

  it('keeps no backlog of old values for a client that is busy, and then sends it the latest', async () => {
    let push: (name: string) => void = () => undefined;
    const subscribed = deferred<void>();
    const { near } = await connect({
      topics: {
        labs: (_input, onValue) => {
          push = (name) => onValue([{ name }] as unknown as readonly []);
          subscribed.resolve();
          return () => undefined;
        },
      },
    });
    // As in a browser, the frames leave the socket at once, and wait for the page.
    const busy = deferred<void>();
    const rpc = new RpcClient({
      send: (frame) => near.send(frame),
      onFrame: (listener) => near.onFrame((frame) => void busy.promise.then(() => listener(frame))),
      onClose: (listener) => near.onClose(listener),
      close: () => near.close(),
    });
    onTestFinished(() => rpc.close());
    const names: (string | undefined)[] = [];
    rpc.subscribe('labs', {}, (labs) => names.push(labs[0]?.name));
    await subscribed.promise;
    for (const name of 'abcdef') {
      push(name);
      await delay(30);
    }
    busy.resolve();
    await expect.poll(() => names).toEqual(['a', 'b', 'f']);
  });

  it('sends all events in order, and the last ones before the end of the topic', async () => {
    const { rpc } = await client({
      topics: {
        events: (_input, push, end) => {
          for (let at = 0; at < 300; at += 1) push([eventNamed(String(at))]);
          end({ code: 'input/unknown', message: 'The lab is gone.' });
          return () => undefined;
        },
      },
    });
    const actions: string[] = [];
    const ended = await new Promise<WireError | null>((resolve) => {
      rpc.subscribe('events', { lab: 'a' }, (events) => actions.push(...events.map((event) => event.action)), resolve);
    });
    expect(ended).toEqual({ code: 'input/unknown', message: 'The lab is gone.' });
    expect(actions).toEqual(Array.from({ length: 300 }, (_, at) => String(at)));
  });

  it('ends a topic with an error if it throws, is unknown or has an invalid input', async () => {
    const { rpc } = await client({
      topics: {
        lab: () => {
          throw new LabError('engine/unreachable', 'No engine.');
        },
      },
    });
    const endOf = (name: 'lab', input: { lab: string }) =>
      new Promise<WireError | null>((resolve) => rpc.subscribe(name, input, () => undefined, resolve));
    expect(await endOf('lab', { lab: 'a' })).toMatchObject({ code: 'engine/unreachable' });
    expect(await endOf('nothing' as 'lab', { lab: 'a' })).toMatchObject({ code: 'input/unknown' });
    expect(await endOf('lab', {} as { lab: string })).toMatchObject({ code: 'input/invalid', field: 'lab' });
  });

  it('passes terminal bytes unchanged in both directions, splits a long paste, and combines credits', async () => {
    const sent: { sink?: TerminalSink } = {};
    const input: Buffer[] = [];
    const acks: number[] = [];
    const complete = deferred<void>();
    const acked = deferred<void>();
    const { rpc } = await client({
      attach: (terminalId, sink) => {
        expect(terminalId).toBe('t-1');
        sent.sink = sink;
        sink.onOutput(Uint8Array.from({ length: 256 }, (_, byte) => byte));
        return {
          write: (bytes) => {
            expect(bytes.length).toBeLessThanOrEqual(256 * 1024);
            input.push(Buffer.from(bytes));
            if (Buffer.concat(input).length === 3_000_000) complete.resolve();
          },
          ack: (byteCount) => {
            acks.push(byteCount);
            acked.resolve();
          },
          detach: () => undefined,
        };
      },
    });
    const output = deferred<Uint8Array>();
    const ended = deferred<WireError | null>();
    const stream = rpc.stream('t-1', output.resolve, ended.resolve);
    expect([...(await output.promise)]).toEqual(Array.from({ length: 256 }, (_, byte) => byte));

    const paste = Buffer.alloc(3_000_000, 'abc\0\xff', 'latin1');
    stream.write(paste);
    await complete.promise;
    expect(Buffer.concat(input).equals(paste)).toBe(true);

    for (let at = 0; at < 8; at += 1) stream.ack(terminalCredit.ackBytes / 8);
    await acked.promise;
    expect(acks).toEqual([terminalCredit.ackBytes]);

    sent.sink?.onEnd(null);
    expect(await ended.promise).toBeNull();
  });

  it('ends all calls, topics and terminals on both sides when the client disconnects', async () => {
    const cleaned: string[] = [];
    const all = deferred<void>();
    const clean = (what: string) => {
      cleaned.push(what);
      if (cleaned.length === 3) all.resolve();
    };
    const { rpc } = await client({
      calls: {
        'engine.look': (_input, signal) => new Promise(() => signal.addEventListener('abort', () => clean('call'))),
      },
      topics: {
        runs: (_input, push) => {
          push([]);
          return () => clean('topic');
        },
      },
      attach: (_id, sink) => {
        sink.onOutput(new Uint8Array(1));
        return { write: () => undefined, ack: () => undefined, detach: () => clean('terminal') };
      },
    });
    const topicOpen = deferred<void>();
    const streamOpen = deferred<void>();
    const topicEnd = deferred<WireError | null>();
    const streamEnd = deferred<WireError | null>();
    const call = rpc.call('engine.look', {});
    rpc.subscribe('runs', {}, () => topicOpen.resolve(), topicEnd.resolve);
    rpc.stream('t', () => streamOpen.resolve(), streamEnd.resolve);
    await Promise.all([topicOpen.promise, streamOpen.promise]);
    rpc.close();
    await expect(call).rejects.toMatchObject({ code: 'door/closed' });
    expect(await topicEnd.promise).toMatchObject({ code: 'door/closed' });
    expect(await streamEnd.promise).toMatchObject({ code: 'door/closed' });
    await all.promise;
    expect(cleaned.sort()).toEqual(['call', 'terminal', 'topic']);
    await expect(rpc.call('engine.look', {})).rejects.toMatchObject({ code: 'door/closed' });
  });

  it.each([
    ['invalid JSON', '{"t":"call"', 'not JSON'],
    ['an unknown type', '{"t":"eval","id":1}', 'not valid'],
    ['a negative id', '{"t":"cancel","id":-1}', 'not valid'],
    ['an unknown key', '{"t":"cancel","id":1,"x":1}', 'not valid'],
    ['an array', '[]', 'not valid'],
    ['an empty text', '', 'not JSON'],
    ['too few bytes', new Uint8Array([0, 1]), 'no stream id'],
  ])('closes the connection after a frame with %s, and says why', async (_what, frame, reason) => {
    const { near, refused } = await connect({});
    const closed = new Promise((resolve) => near.onClose(resolve));
    near.onFrame(() => undefined);
    near.send(frame);
    await closed;
    expect(refused).toEqual([expect.stringContaining(reason)]);
  });

  it('closes the connection after a frame with an id that is already in use', async () => {
    const { near, refused } = await connect({ topics: { runs: () => () => undefined } });
    const closed = new Promise((resolve) => near.onClose(resolve));
    near.onFrame(() => undefined);
    near.send('{"t":"sub","id":7,"name":"runs","input":{}}');
    near.send('{"t":"sub","id":7,"name":"runs","input":{}}');
    await closed;
    expect(refused).toEqual([expect.stringContaining('in use')]);
  });
});
