import { expect, it } from 'vitest';
import { getFakeReplication } from '../../test/fakes/shared/traits.ts';
import { dqliteReplication } from './lxd/traits.ts';
import { corosync, ovsdbRaft, ovsdbSync } from './ovn/traits.ts';
import { streamingReplication } from './postgres/traits.ts';

it('has the traits that the tests of the verdict and the screens assume', () => {
  const real = [corosync, dqliteReplication, ovsdbRaft, ovsdbSync, streamingReplication];
  expect(real.map(({ protocol }) => getFakeReplication(protocol))).toEqual(real);
});
