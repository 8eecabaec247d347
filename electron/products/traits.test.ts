import { expect, it } from 'vitest';
import { replicationOf } from '../../test/fakes/shared/traits.ts';
import { dqlite } from './lxd/traits.ts';
import { corosync, ovsdbRaft, ovsdbSync } from './ovn/traits.ts';
import { streaming } from './postgres/traits.ts';

it('has the traits that the tests of the verdict and the screens assume', () => {
  const real = [corosync, dqlite, ovsdbRaft, ovsdbSync, streaming];
  expect(real.map(({ protocol }) => replicationOf(protocol))).toEqual(real);
});
