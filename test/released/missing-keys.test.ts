import { expect, it } from 'vitest';
import { missingKeys } from './missing-keys.ts';

it('finds keys that are gone, other types and other words, but not added keys', () => {
  const released = { name: 'a', at: 1, runId: null, databases: [{ id: 'nb', title: 'A', term: 1 }] };
  const now = { name: 'b', at: '1', runId: 'run', added: true, databases: [{ id: 'north', title: 'B' }] };
  expect(missingKeys([released], now)).toEqual([
    'at: number',
    'databases[].id: "nb"',
    'databases[].term',
    'databases[].term: number',
  ]);
});
