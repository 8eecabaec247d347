import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { SeriesWriter } from './writer.ts';
import { advanceFakeTime } from '../../../../test/fakes/trials/drill.ts';
import { TestServers } from '../../../../test/fakes/trials/servers.ts';
import { deferred } from '../../../lib/deferred.ts';
import type { TestClient } from '../../../core/recipes/test-client.ts';

let servers: TestServers;
let writer: SeriesWriter;
const dialled: string[] = [];

function openWriter(options = {}): SeriesWriter {
  const { addresses, connect } = servers.client();
  const opened = new SeriesWriter({
    node: 'node-2',
    series: 'd1',
    channel: servers.channels.createWatch('node-2'),
    writeIntervalMs: 200,
    client: {
      addresses,
      connect: (remote, events) => {
        dialled.push(remote.address);
        return connect(remote, events);
      },
    },

    onChange: () => {},
    onServerEvent: () => {},
    ...options,
  });
  opened.open();
  return opened;
}

/** Writes to a cluster of three nodes for a second. node-1 leads. */
beforeEach(async () => {
  vi.useFakeTimers();
  servers = new TestServers(['node-1', 'node-2', 'node-3'], 'node-1');
  writer = openWriter();
  await advanceFakeTime(200);
  await writer.query((connection) => connection.registerSeries('d1'));
  writer.startWriting();
  await advanceFakeTime(1000);
  dialled.length = 0;
});

afterEach(() => {
  writer.close();
  vi.useRealTimers();
});

test('opens few new connections during a long election, because they would slow down the nodes', async () => {
  servers.get('node-1').die();
  const others = [servers.get('node-2'), servers.get('node-3')];
  for (const server of others) server.hold();
  await advanceFakeTime(16_000);
  expect(dialled.filter((name) => name === 'node-2').length).toBeLessThanOrEqual(16);

  for (const server of others) server.release();
  servers.setLeader('node-2');
  const elected = Date.now();
  await advanceFakeTime(400);
  const first = writer.history.listAcknowledged(elected)[0];
  expect((first?.endedAt ?? Infinity) - elected).toBeLessThanOrEqual(200);
});

test('without reads, finds a new leader that has given up its connection during a partition', async () => {
  writer.close();
  writer = openWriter({ reads: false });
  writer.startWriting();
  await advanceFakeTime(1000);
  servers.get('node-3').forgetClients();
  servers.setLeader(null);
  await advanceFakeTime(400);
  servers.setLeader('node-3');
  const elected = Date.now();
  await advanceFakeTime(2000);
  expect(writer.history.listAcknowledged(elected)).not.toEqual([]);
});

test('keeps its one connection to a forwarder that waits for a leader', async () => {
  writer.close();
  const never = () => new Promise<never>(() => {});
  const connect = vi.fn<TestClient['connect']>((_remote, events) => {
    queueMicrotask(() => events.onRole('forwarder'));
    return {
      registerSeries: never,
      write: never,
      hasWrite: never,
      readAllRows: never,
      cleanUp: never,
      close: () => {},
    };
  });
  const client = { addresses: [{ address: 'unix:/a', node: 'node-2' }], connect };
  writer = new SeriesWriter({
    channel: servers.channels.createWatch('node-2'),
    node: 'node-2',
    series: 'd1',
    writeIntervalMs: 200,
    client,
    onChange: () => {},
    onServerEvent: () => {},
  });
  writer.open();
  writer.startWriting();
  await advanceFakeTime(5000);
  expect(connect).toHaveBeenCalledOnce();
});

test('does not give up the writes of a slow leader for a newer connection', async () => {
  servers.get('node-1').hold();
  await advanceFakeTime(1000);
  servers.get('node-1').release();
  await advanceFakeTime(200);
  expect(writer.history.failedWrites).toEqual([]);
  expect(writer.history.writes.length).toBeGreaterThan(10);
});

test('after a promotion, a server that is slow for a moment keeps its writes, and none goes to the frozen one', async () => {
  writer.close();
  servers = new TestServers(['node-1', 'node-2'], null, 'standalone');
  const [frozen, promoted] = [servers.get('node-1'), servers.get('node-2')];
  promoted.readOnly = true;
  writer = openWriter();
  await advanceFakeTime(200);
  await writer.query((connection) => connection.registerSeries('d1'));
  writer.startWriting();
  await advanceFakeTime(1000);
  frozen.silent = true;
  promoted.readOnly = false;
  await advanceFakeTime(3000);
  const since = Date.now();
  promoted.hold();
  await advanceFakeTime(1200);
  promoted.release();
  await advanceFakeTime(3000);
  expect(writer.history.failedWrites.filter(({ sentAt }) => sentAt >= since)).toEqual([]);
});

test('tells a write that a server may still commit from one that no server has taken', async () => {
  servers.get('node-1').hold();
  await advanceFakeTime(2300);
  expect(writer.history.failedWrites[0]?.result).toBe('unknown');
  servers.get('node-1').die();
  await advanceFakeTime(400);
  expect(writer.history.failedWrites.at(-1)).toMatchObject({
    result: 'refused',
    failureReason: 'No leader among node-2, node-3.',
  });
});

test('does not call servers silent that end each connection, as they do for a wrong password', async () => {
  const { addresses } = servers.client();
  const connect: TestClient['connect'] = (_, events) => {
    setTimeout(events.onEnded);
    return { close: () => {} } as never;
  };
  writer.close();
  writer = openWriter({ client: { addresses, connect } });
  await advanceFakeTime(500);
  await expect(writer.query((connection) => connection.registerSeries('d1'))).rejects.toThrow(
    'cannot connect to any server',
  );
});

test('does not take the late response of a frozen server for a current read', async () => {
  const client = servers.client();
  const resumed = deferred();
  const connect: TestClient['connect'] = (remote, events) => {
    const connection = client.connect(remote, events);
    return remote.node === 'node-3' ? { ...connection, hasWrite: () => resumed.promise.then(() => true) } : connection;
  };
  writer.close();
  writer = openWriter({ client: { ...client, connect } });
  writer.startWriting();
  await advanceFakeTime(6000);
  writer.stopWriting();
  resumed.resolve();
  await advanceFakeTime(200);
  expect(writer.readStates).toContainEqual({ node: 'node-3', state: 'silent' });
});
