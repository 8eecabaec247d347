import { expect, test } from 'vitest';
import { LabError } from '../../../../../shared/errors.ts';
import type { Json } from '../../../../../shared/ovsdb/session.ts';
import { markForeignReplicas } from '../../../../../shared/verdict/foreign.ts';
import { threeVoters } from '../../../../../test/fakes/shared/states.ts';
import { ClusterOrigins } from './origins.ts';

const contents = (uuid: string, ...switches: readonly string[]): Json => [
  { rows: [{ _uuid: ['uuid', uuid] }] },
  { rows: switches.map((name) => ({ name })) },
];

test.each<[string, Json | LabError, true | undefined]>([
  ['was created from the schema', contents('b', 'own'), true],
  ['has no rows', [{ rows: [] }, { rows: [] }], true],
  ['was created from the old file', contents('a'), undefined],
  ['was restored from a backup', contents('b', 'ls0'), undefined],
  ['refuses the query', [{ error: 'unknown table' }, null], undefined],
  ['does not respond', new LabError('source/silent', 'No response.'), undefined],
])('tells whether a cluster that %s has started empty', async (_what, response, startedEmpty) => {
  const view = markForeignReplicas(threeVoters(), ['node-3']);
  const sources = Object.entries({ 'node-1': contents('a', 'ls0'), 'node-3': response }).map(([node, result]) => ({
    node,
    row: null,
    answers: true,
    transact: () => (result instanceof LabError ? Promise.reject(result) : Promise.resolve(result)),
  }));
  const origins = new ClusterOrigins('nb', () => {});
  origins.markEmptyStarts(view, sources);
  await expect.poll(() => origins.isReading).toBe(false);
  expect(origins.markEmptyStarts(view, sources).replicas[2]?.startedEmpty).toBe(startedEmpty);
});
