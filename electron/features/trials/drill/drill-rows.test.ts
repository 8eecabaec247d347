import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { cluster } from '../../../../test/fakes/shared/replicas.ts';
import { deleteRows, insertMark } from '../../../products/ovn/client/rows.ts';
import { clusterView, finish, openDrill, pairView, pass, rowsOf, viewOf } from '../../../../test/fakes/trials/drill.ts';
import { TestServers } from '../../../../test/fakes/trials/servers.ts';
import { newSeries } from '../../../core/recipes/series.ts';

beforeEach(() => void vi.useFakeTimers({ now: 1_000_000 }));
afterEach(() => void vi.useRealTimers());

test('fails if the writes stop before the fault, and removes its rows', async () => {
  const servers = new TestServers(['node-1', 'node-2', 'node-3'], 'node-1');
  const { drill, task, remove } = openDrill(servers, clusterView('up', 'up', 'up'));
  const baseline = drill.baseline(task);
  await pass(500);
  servers.lead(null);
  await expect(finish(baseline)).rejects.toMatchObject({
    code: 'step/timeout',
    message: expect.stringContaining('No leader'),
  });
  servers.lead('node-2');
  await remove();
  expect(rowsOf(servers, 'node-2')).toEqual([]);
});

test('removes the marks that a slow server has committed after the drill gave up', async () => {
  const servers = new TestServers(['node-1', 'node-2', 'node-3'], 'node-1');
  const { drill, task, remove } = openDrill(servers, clusterView('up', 'up', 'up'));
  servers.of('node-1').hold();
  await expect(finish(drill.baseline(task))).rejects.toThrow('The canary could not start');
  servers.of('node-1').release();
  expect(rowsOf(servers, 'node-1')).not.toEqual([]);
  await remove();
  expect(rowsOf(servers, 'node-1')).toEqual([]);
});

test('removes the rows of an earlier drill and no others, unless that drill still writes', async () => {
  const servers = new TestServers(['node-1', 'node-2', 'node-3'], 'node-1');
  const other = servers.of('node-1').connect();
  const write = (drill: string) =>
    other.write(JSON.stringify({ id: 1, method: 'transact', params: ['', insertMark(drill)] }));
  const dead = newSeries();
  for (const series of [dead, 'orders']) write(series);
  await pass(1);
  const first = openDrill(servers, clusterView('up', 'up', 'up'));
  await finish(first.drill.baseline(first.task));
  await first.remove();
  expect(rowsOf(servers, 'node-1').map((row) => row['quorate-canary'])).toEqual(['orders']);
  const living = newSeries();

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
  await pass(500);
  const second = openDrill(servers, clusterView('up', 'up', 'up'));
  await expect(finish(second.drill.baseline(second.task))).rejects.toMatchObject({ code: 'lab/busy' });
  clearInterval(writer);
  expect(rowsOf(servers, 'node-1').filter((row) => row['quorate-canary'] === living).length).toBeGreaterThan(1);
  expect(second.breakNode).not.toHaveBeenCalled();
  other.write(JSON.stringify({ id: 1, method: 'transact', params: ['', deleteRows(living)] }));
});

test('counts the writes that are lost between two checks', async () => {
  const servers = new TestServers(['node-1', 'node-2', 'node-3'], 'node-1');
  const { drill, task, strike, see } = openDrill(servers, clusterView('up', 'up', 'up'));
  await finish(drill.baseline(task));
  await strike();
  servers.lead('node-2');
  see(viewOf([cluster(['silent', 'up', 'up'])], ['node-1']));
  await finish(drill.measure(task));
  await finish(drill.readBack(task));
  expect(drill.view().writes.lost).toEqual([]);
  // Like an old active server that comes back and overwrites the others.
  for (const server of servers.all) server.rows = server.rows.filter(({ n }) => n !== '2');
  await finish(drill.readBack(task));
  expect(drill.view().writes).toMatchObject({ lost: [{ n: 2 }] });
});

test('does not report rows as lost that somebody else removed', async () => {
  const servers = new TestServers(['node-1', 'node-2', 'node-3'], 'node-1');
  const { drill, task, strike, close, see, notes } = openDrill(servers, clusterView('up', 'up', 'up'), {
    target: 'node-3',
  });
  await finish(drill.baseline(task));
  await strike();
  see(viewOf([cluster(['up', 'up', 'silent'])], ['node-3']));
  await finish(drill.measure(task));
  for (const server of servers.all) server.rows = [];
  await finish(drill.readBack(task));
  expect(drill.view().writes).toMatchObject({ lost: null, unacknowledged: null });
  expect(notes).toContain('Writes not checked: The rows were removed, together with their marks.');
  close();
});

test('notices another drill that started at the same time before it breaks anything', async () => {
  const servers = new TestServers(['node-1', 'node-2', 'node-3'], 'node-1');
  const first = openDrill(servers, clusterView('up', 'up', 'up'));
  const baseline = first.drill.baseline(first.task);
  await pass(400);
  const other = servers.of('node-1').connect();
  other.write(JSON.stringify({ id: 1, method: 'transact', params: ['', insertMark(newSeries())] }));
  await expect(finish(baseline)).rejects.toMatchObject({ code: 'lab/busy' });
  expect(first.breakNode).not.toHaveBeenCalled();
  first.close();
});

test('checks and removes the rows even if a paused copy still seems to lead', async () => {
  const servers = new TestServers(['node-1', 'node-2'], null, 'standalone');
  const [active, backup] = [servers.of('node-1'), servers.of('node-2')];
  backup.readOnly = true;
  const { drill, task, strike, remove, close, see, breakNode } = openDrill(servers, pairView(1), { fault: 'pause' });
  breakNode.mockImplementation(() => Promise.resolve(void (active.silent = true)));
  await finish(drill.baseline(task));
  await strike();
  const measuring = drill.measure(task);
  await pass(300);
  backup.readOnly = false;
  see(pairView(2));
  await finish(measuring);
  await pass(5000);
  await finish(drill.readBack(task));
  expect(drill.view().writes.lost).toEqual([]);
  await remove();
  expect(drill.view().left).toBeNull();
  expect(backup.rows).toEqual([]);
  close();
});
