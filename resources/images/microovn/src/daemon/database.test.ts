import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { JsonStream } from '../../../../../shared/ovsdb/json-stream.ts';
import type { DatabaseSource } from './database-session.ts';
import { ClusterDatabase } from './database.ts';
import { connectUnix } from './streams.ts';
import { pollUntil } from './until.ts';

interface Request {
  readonly id: number;
  readonly method: string;
  readonly params: readonly unknown[];
}

/** A fake ovsdb-server. Its contents are one generation, and the test controls when it responds to transactions. */
class FakeServer {
  connected = true;
  /** Responses to transactions wait for this. */
  answer: Promise<void> = Promise.resolve();
  transactions = 0;
  /** A change that is sent in the same chunk as the initial contents. */
  next: number | null = null;
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();

  constructor(
    readonly path: string,
    public generation: number,
  ) {
    this.#server = createServer((socket) => {
      this.#sockets.add(socket);
      const parser = new JsonStream();
      socket.setEncoding('utf8').on('data', (text: string) => {
        for (const request of parser.push(text)) void this.#serve(socket, request as Request);
      });
    }).listen(path);
  }

  source(isLocal: boolean): DatabaseSource {
    return { name: isLocal ? 'local' : 'remote', isLocal, open: () => connectUnix(this.path, 1000) };
  }

  close(): void {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  async #serve(socket: Socket, { id, method, params }: Request): Promise<void> {
    if (method === 'transact') {
      this.transactions++;
      await this.answer;
    }
    const row = { name: 'MicroOVN', model: 'clustered', connected: this.connected, leader: true };
    const result =
      method !== 'monitor_cond'
        ? []
        : params[0] === '_Server'
          ? { Database: { d: { initial: row } } }
          : { Cluster: { c: { initial: { generation: this.generation } } } };
    const change = { Cluster: { c: { modify: { generation: this.next } } } };
    const told = { id: null, method: 'update2', params: ['contents', change] };
    const isLate = this.next !== null && method === 'monitor_cond' && params[0] !== '_Server';
    socket.write(JSON.stringify({ id, result, error: null }) + (isLate ? JSON.stringify(told) : ''));
  }
}

let folder = '';
let remote: FakeServer;
let local: FakeServer;
let database: ClusterDatabase;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'database-'));
  remote = new FakeServer(join(folder, 'remote'), 5);
  local = new FakeServer(join(folder, 'local'), 5);
  local.connected = false;
  database = new ClusterDatabase(() => [local.source(true), remote.source(false)]);
});
afterEach(() => {
  database.stop();
  remote.close();
  local.close();
  rmSync(folder, { recursive: true });
});

function usesLocal(): Promise<true> {
  return pollUntil('the near server', 3000, () => Promise.resolve(database.usesLocalServer ? true : null));
}

test('skips a server without a majority, and uses the preferred one once it has one', async () => {
  expect((await database.waitForContents()).generation).toBe(5);
  expect(database.usesLocalServer).toBe(false);
  expect(database.isLeader).toBe(false);
  local.connected = true;
  database.reselectServer();
  await usesLocal();
  expect(database.isLeader).toBe(true);
});

test('does not lose a change that arrives together with the initial contents', async () => {
  remote.next = 6;
  expect((await database.waitForContents()).generation).toBe(6);
});

test('waits for a running transaction before it changes the server', async () => {
  await database.waitForContents();
  let release = (): void => {};
  remote.answer = new Promise((resolve) => (release = resolve));
  const done = database.transact([{ op: 'comment', comment: 'x' }]);
  await pollUntil('the transaction', 2000, () => Promise.resolve(remote.transactions > 0 ? true : null));
  local.connected = true;
  database.reselectServer();
  release();
  await expect(done).resolves.toBeUndefined();
  await usesLocal();
});

test('skips the preferred server while its contents are old', async () => {
  await database.waitForContents();
  local.connected = true;
  local.generation = 4;
  database.reselectServer();
  await pollUntil('the search to end', 5000, () => Promise.resolve(database.contents === null ? true : null));
  expect((await database.waitForContents()).generation).toBe(5);
  expect(database.usesLocalServer).toBe(false);
});

test('fails at the time limit without a server', async () => {
  remote.close();
  local.close();
  await pollUntil('the loss', 2000, () => Promise.resolve(database.contents === null ? true : null));
  await expect(database.waitForContents(50)).rejects.toThrow('context deadline exceeded');
});
