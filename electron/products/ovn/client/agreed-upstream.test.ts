import { expect, test } from 'vitest';
import { findAgreedUpstream } from './agreed-upstream.ts';

const members = [1, 2, 3].map((number) => ({ node: `node-${number}`, address: `10.0.0.${number}` }));
const active = (number: number) =>
  ({ address: `10.0.0.${number}`, state: 'active', source: null, isReplicating: false }) as const;
const backup = (number: number, source: string, isReplicating = true) =>
  ({ address: `10.0.0.${number}`, state: 'backup', source, isReplicating }) as const;
const [first, second, virtual] = ['tcp:10.0.0.1:6641', 'ssl:10.0.0.2:16641', 'tcp:10.0.0.100:6641'];

test("takes the active server's address as its backups have it", () => {
  expect(findAgreedUpstream([backup(1, second), active(2), backup(3, second)], members, 'own-address')).toBe(second);
});

test('takes the shared address that the backups replicate from', () => {
  expect(findAgreedUpstream([active(2), backup(3, virtual)], members, 'shared-address')).toBe(virtual);
});

test.for([
  ['there is no backup', [active(1)], 'own-address'],
  ['no server is active', [backup(2, virtual), backup(3, virtual)], 'shared-address'],
  ['two servers are active', [active(1), active(2), backup(3, first)], 'own-address'],
  ['the backups disagree', [active(1), backup(2, first), backup(3, second)], 'own-address'],
  ['a backup is still connecting', [active(1), backup(2, first, false)], 'own-address'],
  ['a backup still names the former active server', [active(2), backup(3, first)], 'own-address'],
  ['the backups replicate from outside the lab', [active(1), backup(2, virtual)], 'own-address'],
  ['the backups bypass the shared address', [active(1), backup(2, first)], 'shared-address'],
] as const)('finds no address if %s', ([, servers, route]) => {
  expect(findAgreedUpstream(servers, members, route)).toBeNull();
});
