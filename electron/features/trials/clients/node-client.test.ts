import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { createInMemoryClients, advanceFakeTime } from '../../../../test/fakes/trials/drill.ts';
import { TestServers } from '../../../../test/fakes/trials/servers.ts';
import type { TrialClients } from './trial-clients.ts';

let servers: TestServers;
let clients: TrialClients;
const resultsOn = (index: number) => clients.nodeClients[index]?.getHistory(0).writes.map(({ result }) => result) ?? [];

/** node-1 is active, and node-2 its backup. */
beforeEach(async () => {
  vi.useFakeTimers({ now: 0 });
  servers = new TestServers(['node-1', 'node-2'], null, 'standalone');
  servers.get('node-2').readOnly = true;
  clients = createInMemoryClients(servers, ['node-1', 'node-2']);
  for (const client of clients.nodeClients) client.start({ withReads: true });
  await advanceFakeTime(900);
});
afterEach(() => {
  clients.close();
  vi.useRealTimers();
});

test('stays with its own server, even if that refuses writes, and reads the rows of all clients there', () => {
  expect([resultsOn(0), resultsOn(1)]).toEqual([Array(5).fill('acknowledged'), Array(5).fill('refused')]);
  expect(clients.nodeClients[1]?.getHistory(0).reads.at(-1)?.has).toEqual({
    'node-1': [[1, expect.any(Number)]],
    'node-2': [],
  });
});

test('calls a write without an answer unknown, and does not send it again', async () => {
  servers.get('node-1').hold();
  await advanceFakeTime(2200);
  servers.get('node-1').release();
  await advanceFakeTime(200);
  expect(resultsOn(0).slice(5)).toEqual(['unknown', 'acknowledged']);
  expect(servers.get('node-1').rows.map(({ n }) => n)).toEqual(['mark', '1', '2', '3', '4', '5', '6', '7']);
});

test('calls a write refused if it could not be sent', async () => {
  servers.get('node-1').die();
  await advanceFakeTime(1000);
  expect(resultsOn(0).slice(5)).toEqual(['refused', 'refused']);
  expect(clients.nodeClients[0]?.history.lastError).toBe('No connection to node-1.');
});

test('does not write its mark again after it was stopped', async () => {
  servers.get('node-1').hold();
  await advanceFakeTime(200);
  clients.stop();
  expect(clients.hasPendingWrites).toBe(true);
  servers.get('node-1').rows = [];
  servers.get('node-1').release();
  await advanceFakeTime(1000);
  expect([servers.get('node-1').rows, clients.hasPendingWrites]).toEqual([[], false]);
});
