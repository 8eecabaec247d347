import { expect, test } from 'vitest';
import { readRecordedFaults } from './recorded-faults.ts';
import type { IncusRecord } from './records.ts';

const links = [{ from: 'node-2', to: 'node-1', network: 'mgmt', loss: 100, delayMs: 0 }];
const node = { id: 'a-node-1.1', name: 'a-node-1', lab: 'a', state: 'running', since: 5 } as const;
const record: IncusRecord = {
  name: 'a-node-1-links',
  kind: 'links',
  facts: { id: node.id, since: '5', image: 'quorate/net:1', links: JSON.stringify(links) },
  labels: {},
  isUsedByInstance: false,
};

test.each([
  ['still runs', {}, true],
  ['is stopped', { state: 'stopped', since: null }, true],
  ['was restarted by hand', { since: 6 }, false],
  ['is another one with that name', { id: 'a-node-1.2' }, false],
] as const)('the faults of a node that %s', (_what, change, count) => {
  expect(readRecordedFaults({ ...node, ...change }, [record])?.faults).toEqual(count ? links : undefined);
});
