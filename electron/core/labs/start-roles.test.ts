import { expect, test, vi } from 'vitest';
import { activeBackup } from '../../../test/fakes/shared/replicas.ts';
import type { FoundNode } from '../../engines/found-resources.ts';
import { StartRoles, type ReadRoles } from './start-roles.ts';

const nodes = [
  { id: 'one', node: 'node-1', state: 'stopped', since: 1 },
  { id: 'two', node: 'node-2', state: 'running', since: 1 },
] as unknown as readonly FoundNode[];
const down = activeBackup(['dead', 'active'], 2);

function watching(read: ReadRoles) {
  const onChange = vi.fn();
  const roles = new StartRoles(read, onChange);
  const marks = (database = down) =>
    roles.withStartRoles([database], nodes)[0]?.replicas.map((one) => one.startsLeading);
  return { roles, marks, onChange };
}

test('reads a node once each time that it goes down, and is not settled before', async () => {
  const read = vi.fn<ReadRoles>(() => Promise.resolve([down.id]));
  const { roles, marks, onChange } = watching(read);
  expect([marks(), roles.settled]).toEqual([[undefined, undefined], false]);
  await vi.waitFor(() => expect(onChange).toHaveBeenCalled());
  expect([marks(), roles.settled, read.mock.calls]).toEqual([[true, undefined], true, [['one']]]);
  expect(marks(activeBackup(['backup', 'active'], 2))).toEqual([undefined, undefined]);
  marks();
  expect(read).toHaveBeenCalledTimes(2);
});

test('says nothing about files that cannot be read', async () => {
  const { roles, marks } = watching(() => Promise.resolve(null));
  marks();
  await vi.waitFor(() => expect(roles.settled).toBe(true));
  expect(marks()).toEqual([undefined, undefined]);
});
