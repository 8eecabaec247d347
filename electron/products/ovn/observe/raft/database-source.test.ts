import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { usualTiming } from '../../../../../test/fakes/engines/fake-sockets.ts';
import type { NodeSocket, NodeSockets } from '../../../../engines/nodes/node-sockets.ts';
import { ovsdbRaft } from '../../traits.ts';
import { DatabaseSource } from './database-source.ts';

const database = {
  id: 'nb',
  title: 'OVN Northbound',
  short: 'OVN NB',
  ...ovsdbRaft,
  name: 'OVN_Northbound',
  socket: '/run/nb.sock',
  controlSocket: '/run/nb.ctl',
} as const;

interface Question {
  readonly method: string;
  answer(result: unknown, error?: string): void;
}

/** A server that gives the answers of a test, one by one. */
class Server {
  readonly questions: Question[] = [];
  #closes: ((reason: string) => void)[] = [];

  readonly sockets = { open: () => this.#open(), ...usualTiming } as unknown as NodeSockets;

  #open(): NodeSocket {
    let text: (piece: string) => void = () => {};
    return {
      write: (line) => {
        const { id, method } = JSON.parse(line) as { id: number; method: string };
        this.questions.push({
          method,
          answer: (result, error) => text(JSON.stringify({ id, result, error: error ?? null })),
        });
      },
      onText: (listener) => (text = listener),
      onListening: () => {},
      onAbsent: () => {},
      onClose: (listener) => this.#closes.push(listener),
      close: () => {},
    };
  }

  /** Its process ends, and a new one starts. */
  restart(): void {
    this.questions.length = 0;
    for (const close of this.#closes.splice(0)) close('end of file');
  }

  /** Waits for a request, and answers it. */
  async answer(method: string, result: unknown, error?: string): Promise<void> {
    for (let turn = 0; !this.questions.some((one) => one.method === method); turn++) {
      if (turn === 100) throw new Error(`no request ${method}`);
      await vi.advanceTimersByTimeAsync(10);
    }
    const at = this.questions.findIndex((one) => one.method === method);
    this.questions.splice(at, 1)[0]?.answer(result, error);
    await vi.advanceTimersByTimeAsync(0);
  }
}

const row = (leader: boolean) => ({
  Database: { u1: { initial: { name: database.name, model: 'clustered', connected: true, leader, index: 7 } } },
});
const status = (leads: boolean, term: number) =>
  `bbbb\nName: ${database.name}\nCluster ID: aaaa (aaaa)\nServer ID: bbbb (bbbb)\nStatus: cluster member\nRole: ${leads ? 'leader' : 'follower'}\nTerm: ${term}\nLeader: ${leads ? 'self' : 'cccc'}\nVote: unknown\n`;

let server: Server;
let source: DatabaseSource;
let changes: string[];

beforeEach(async () => {
  vi.useFakeTimers();
  server = new Server();
  changes = [];
  const now = () => Date.now();
  const onChange = (what: string) => changes.push(what);
  source = new DatabaseSource({ sockets: server.sockets, node: 'node-1', database, now, onChange });
  await server.answer('set_db_change_aware', {});
  await server.answer('monitor_cond', row(true));
  await server.answer('cluster/status', status(true, 3));
});
afterEach(() => {
  source.close();
  vi.useRealTimers();
});

test('reports a role together with the status that belongs to it', () => {
  expect([source.answers, source.freshnessRank, source.status?.term]).toEqual([true, 2, 3]);
  expect(changes.at(-1)).toBe('row');
});

test('a server whose first row waits for its status is still being asked', async () => {
  source.close();
  server = new Server();
  source = new DatabaseSource({ sockets: server.sockets, node: 'node-1', database, now: Date.now, onChange: vi.fn() });
  await server.answer('set_db_change_aware', {});
  await server.answer('monitor_cond', row(true));
  expect([source.answers, source.asking]).toEqual([false, true]);
  await server.answer('cluster/status', status(true, 3));
  expect([source.answers, source.asking]).toEqual([true, false]);
});

test('a restarted server does not count as responding before it has sent its role; until then the old role is the last known one', async () => {
  const lastAnswerAt = source.lastAnswerAt;
  await vi.advanceTimersByTimeAsync(100);
  server.restart();
  expect([source.answers, source.row?.leads]).toEqual([false, true]);
  await server.answer('set_db_change_aware', {});
  expect([source.answers, source.monitors, source.row?.leads, source.lastAnswerAt]).toEqual([
    false,
    null,
    true,
    lastAnswerAt,
  ]);
  await server.answer('monitor_cond', row(false));
  await vi.advanceTimersByTimeAsync(200);
  expect([source.answers, source.row?.leads]).toEqual([true, false]);
  await server.answer('cluster/status', status(false, 4));
  expect([source.status?.role, source.status?.term]).toEqual(['follower', 4]);
});

test('a role without its status is not taken for an answer of the next process', async () => {
  server.restart();
  await server.answer('set_db_change_aware', {});
  await server.answer('monitor_cond', row(false));
  server.restart();
  await vi.advanceTimersByTimeAsync(200);
  expect([source.answers, source.row?.leads]).toEqual([false, false]);
  await server.answer('set_db_change_aware', {});
  await vi.advanceTimersByTimeAsync(200);
  expect(source.answers).toBe(false);
  await server.answer('monitor_cond', row(true));
  await vi.advanceTimersByTimeAsync(200);
  expect([source.answers, source.row?.leads]).toEqual([true, true]);
});

test('a server that has left its cluster responds, and nobody waits for its row', async () => {
  server.restart();
  await server.answer('set_db_change_aware', {});
  await server.answer('monitor_cond', {});
  await server.answer('cluster/status', null, 'unknown cluster');
  await vi.advanceTimersByTimeAsync(200);
  expect([source.answers, source.hasLeftCluster, source.settled, source.monitors]).toEqual([true, true, true, null]);
});
