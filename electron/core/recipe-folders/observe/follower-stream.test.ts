import { expect, it } from 'vitest';
import {
  buildReplicaStatus,
  parseTestRecipeFile,
  StatusLab,
  statusLabAddress,
} from '../../../../test/fakes/recipe-folders/status-lab.ts';

const file = parseTestRecipeFile(
  'databases: { copies: { kind: primary, status: copies, forecast: { handsOverOnStop: false } } }',
);
const second = { address: statusLabAddress(2), mode: 'sync', synchronous: true, lagBytes: 4096 };

async function observe(fieldsByNode: Readonly<Record<number, object>>) {
  const lab = new StatusLab(file);
  lab.says = (_, number) => ({ ...buildReplicaStatus(number), ...fieldsByNode[number] });
  return (await (await lab.start()).readState()).view.databases[0];
}

it('takes the mode and the lag from the primary, and shows no unmeasured lag as 0', async () => {
  const database = await observe({ 1: { followers: [{ address: 'node-3', mode: 'async' }, second] } });
  expect(database?.replicas.slice(1).map(({ sync }) => [sync?.mode, sync?.synchronous, sync?.lag])).toEqual([
    ['sync', true, { bytes: 4096, seconds: null }],
    ['async', undefined, null],
  ]);
});

it.for<[string, Record<number, object>]>([
  ['is not listed', { 1: { index: 7, followers: [] }, 2: { index: 7 } }],
  ['is listed twice', { 1: { followers: [second, second] } }],
  ['has lost its connection', { 1: { followers: [second] }, 2: { connected: false } }],
])('has no lag for a standby that %s', async ([, fields]) => {
  const sync = (await observe(fields))?.replicas[1]?.sync;
  expect([sync?.node, sync?.lag, sync?.mode]).toEqual(['node-1', undefined, undefined]);
});

it('gives the forecasts what the recipe declares, and a timeout on which the servers agree', async () => {
  const agreed = await observe({ 1: { failureTimeoutMs: 3000 }, 2: { failureTimeoutMs: 3000 } });
  expect([agreed?.failureTimeoutMs, agreed?.traits.forecast]).toEqual([3000, { handsOverOnStop: false }]);
  expect(await observe({ 1: { failureTimeoutMs: 3000 }, 2: { failureTimeoutMs: 9000 } })).not.toHaveProperty(
    'failureTimeoutMs',
  );
});
