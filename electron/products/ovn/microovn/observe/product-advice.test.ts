import { expect, test } from 'vitest';
import type { DatabaseView } from '../../../../../shared/model/database.ts';
import type { Warning } from '../../../../../shared/model/warning.ts';
import { cluster, database, replica } from '../../../../../test/fakes/shared/replicas.ts';
import { adaptWarning, type AdviceContext } from './product-advice.ts';

const remedies = [{ do: 'replace-member', node: 'node-3' }] as const;
const kicked: Warning = { code: 'replica/kicked', message: '', node: 'node-3', database: 'nb', remedies };

function adapt(warning: Warning, databases: readonly DatabaseView[], nodes: AdviceContext['nodes'] = []) {
  const services = new Map([['node-3', ['central']]]);
  return adaptWarning(warning, { lab: 'lab', nodes, observations: { databases, services } });
}

test('a kicked server is told to start without its file', () => {
  expect(adapt(kicked, [cluster(['up', 'up', 'cut'])]).fix).toMatch(/snap stop .* rm -f \S+ovnnb_db.db && snap start/);
});

test('the file stays if there is no leader to join, or if the older image would not join', () => {
  expect(adapt(kicked, [cluster(['up', 'silent', 'cut'], /* hasLeader */ false)])).toBe(kicked);
  expect(adapt(kicked, [cluster(['up', 'up', 'cut'])], [{ name: 'node-3', hasOlderImage: true }])).toBe(kicked);
});

test('a second MicroOVN cluster is replaced unless it is seen to share the OVN databases', () => {
  const foreign: Warning = { ...kicked, code: 'replica/foreign', database: 'cluster' };
  const withForeignReplica = (id: string) => database([replica(1), replica(3, { foreign: true })], { id });
  expect(adapt(foreign, [withForeignReplica('cluster'), database([replica(3)])]).remedies).toBeUndefined();
  expect(adapt(foreign, [withForeignReplica('cluster'), database([replica(1)])])).toBe(foreign);
  expect(adapt(foreign, [withForeignReplica('cluster'), withForeignReplica('nb')])).toBe(foreign);
});

test('two voters get `microovn enable central` on a member without servers as their repair', () => {
  const even: Warning = { code: 'database/even-voters', message: '', database: 'nb' };
  const { replicas } = cluster(['up', 'up']);
  const databases = [database([...replicas, replica(4, { kind: 'none', votes: false })])];
  const adaptWith = (...services: string[]) =>
    adaptWarning(even, {
      lab: 'lab',
      nodes: [],
      observations: { databases, services: new Map([['node-4', services]]) },
    });
  expect(adaptWith('chassis').remedies).toEqual([{ do: 'type', node: 'node-4', command: 'microovn enable central' }]);
  // A node without services is no member.
  expect(adaptWith()).toBe(even);
});
