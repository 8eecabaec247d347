import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { cluster } from '../../../../test/fakes/shared/replicas.ts';
import { deleteSeriesRows, insertSeriesMarker } from '../../../products/ovn/client/canary-rows.ts';
import {
  clusterView,
  advanceUntilSettled,
  openDrill,
  pairView,
  advanceFakeTime,
  getServerRows,
  buildDrillView,
} from '../../../../test/fakes/trials/drill.ts';
import { TestServers } from '../../../../test/fakes/trials/servers.ts';
import { createSeriesPrefix } from '../../../core/recipes/series.ts';

beforeEach(() => void vi.useFakeTimers({ now: 1_000_000 }));
afterEach(() => void vi.useRealTimers());

test('fails if the writes stop before the fault, and removes its rows', async () => {
  const servers = new TestServers(['node-1', 'node-2', 'node-3'], 'node-1');
  const { drill, task, remove } = openDrill(servers, clusterView('up', 'up', 'up'));
  const baseline = drill.establishBaseline(task);
  await advanceFakeTime(500);
  servers.setLeader(null);
  await expect(advanceUntilSettled(baseline)).rejects.toMatchObject({
    code: 'step/timeout',
    message: expect.stringContaining('No leader'),
  });
  servers.setLeader('node-2');
  await remove();
  expect(getServerRows(servers, 'node-2')).toEqual([]);
});

test('removes the marks that a slow server has committed after the drill gave up', async () => {
  const servers = new TestServers(['node-1', 'node-2', 'node-3'], 'node-1');
  const { drill, task, remove } = openDrill(servers, clusterView('up', 'up', 'up'));
  servers.get('node-1').hold();
  await expect(advanceUntilSettled(drill.establishBaseline(task))).rejects.toThrow('The canary could not start');
  servers.get('node-1').release();
  expect(getServerRows(servers, 'node-1')).not.toEqual([]);
  await remove();
  expect(getServerRows(servers, 'node-1')).toEqual([]);
});

test('removes the rows of an earlier drill and no others, unless that drill still writes', async () => {
  const servers = new TestServers(['node-1', 'node-2', 'node-3'], 'node-1');
  const other = servers.get('node-1').connect();
  const write = (drill: string) =>
    other.write(JSON.stringify({ id: 1, method: 'transact', params: ['', insertSeriesMarker(drill)] }));
  const dead = createSeriesPrefix();
  for (const series of [dead, 'orders']) write(series);
  await advanceFakeTime(1);
  const first = openDrill(servers, clusterView('up', 'up', 'up'));
  await advanceUntilSettled(first.drill.establishBaseline(first.task));
  await first.remove();
  expect(getServerRows(servers, 'node-1').map((row) => row['quorate-canary'])).toEqual(['orders']);
  const living = createSeriesPrefix();

  let n = 0;
  const writer = setInterval(
    () =>
      other.write(
        JSON.stringify({
          id: 1,
          method: 'transact',
          params: [
            '',
            {
              op: 'insert',
              row: {
                external_ids: [
                  'map',
                  [
                    ['quorate-canary', living],
                    ['n', String(++n)],
                  ],
                ],
              },
            },
          ],
        }),
      ),
    200,
  );
  await advanceFakeTime(500);
  const second = openDrill(servers, clusterView('up', 'up', 'up'));
  await expect(advanceUntilSettled(second.drill.establishBaseline(second.task))).rejects.toMatchObject({
    code: 'lab/busy',
  });
  clearInterval(writer);
  expect(getServerRows(servers, 'node-1').filter((row) => row['quorate-canary'] === living).length).toBeGreaterThan(1);
  expect(second.breakNode).not.toHaveBeenCalled();
  other.write(JSON.stringify({ id: 1, method: 'transact', params: ['', deleteSeriesRows(living)] }));
});

test('counts the writes that are lost between two checks', async () => {
  const servers = new TestServers(['node-1', 'node-2', 'node-3'], 'node-1');
  const { drill, task, strike, see } = openDrill(servers, clusterView('up', 'up', 'up'));
  await advanceUntilSettled(drill.establishBaseline(task));
  await strike();
  servers.setLeader('node-2');
  see(buildDrillView([cluster(['silent', 'up', 'up'])], ['node-1']));
  await advanceUntilSettled(drill.measure(task));
  await advanceUntilSettled(drill.readBack(task));
  expect(drill.view().writes.lost).toEqual([]);
  // Like an old active server that comes back and overwrites the others.
  for (const server of servers.all) server.rows = server.rows.filter(({ n }) => n !== '2');
  await advanceUntilSettled(drill.readBack(task));
  expect(drill.view().writes).toMatchObject({ lost: [{ n: 2 }] });
});

test('does not report rows as lost that somebody else removed', async () => {
  const servers = new TestServers(['node-1', 'node-2', 'node-3'], 'node-1');
  const { drill, task, strike, close, see, notes } = openDrill(servers, clusterView('up', 'up', 'up'), {
    target: 'node-3',
  });
  await advanceUntilSettled(drill.establishBaseline(task));
  await strike();
  see(buildDrillView([cluster(['up', 'up', 'silent'])], ['node-3']));
  await advanceUntilSettled(drill.measure(task));
  for (const server of servers.all) server.rows = [];
  await advanceUntilSettled(drill.readBack(task));
  expect(drill.view().writes).toMatchObject({ lost: null, unacknowledged: null });
  expect(notes).toContain('Writes not checked: The rows were removed, together with their marks.');
  close();
});

test('notices another drill that started at the same time before it breaks anything', async () => {
  const servers = new TestServers(['node-1', 'node-2', 'node-3'], 'node-1');
  const first = openDrill(servers, clusterView('up', 'up', 'up'));
  const baseline = first.drill.establishBaseline(first.task);
  await advanceFakeTime(400);
  const other = servers.get('node-1').connect();
  other.write(JSON.stringify({ id: 1, method: 'transact', params: ['', insertSeriesMarker(createSeriesPrefix())] }));
  await expect(advanceUntilSettled(baseline)).rejects.toMatchObject({ code: 'lab/busy' });
  expect(first.breakNode).not.toHaveBeenCalled();
  first.close();
});

test('checks and removes the rows even if a paused copy still seems to lead', async () => {
  const servers = new TestServers(['node-1', 'node-2'], null, 'standalone');
  const [active, backup] = [servers.get('node-1'), servers.get('node-2')];
  backup.readOnly = true;
  const { drill, task, strike, remove, close, see, breakNode } = openDrill(servers, pairView(1), { fault: 'pause' });
  breakNode.mockImplementation(() => Promise.resolve(void (active.silent = true)));
  await advanceUntilSettled(drill.establishBaseline(task));
  await strike();
  const measuring = drill.measure(task);
  await advanceFakeTime(300);
  backup.readOnly = false;
  see(pairView(2));
  await advanceUntilSettled(measuring);
  await advanceFakeTime(5000);
  await advanceUntilSettled(drill.readBack(task));
  expect(drill.view().writes.lost).toEqual([]);
  await remove();
  expect(drill.view().left).toBeNull();
  expect(backup.rows).toEqual([]);
  close();
});
