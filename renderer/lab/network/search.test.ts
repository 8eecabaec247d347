import { expect, it } from 'vitest';
import {
  buildTestAcl,
  buildTestNetwork,
  buildMultiTenantNetwork,
  buildTestSwitch,
  workloadSwitchPort,
} from '../../../test/fakes/shared/networks.ts';
import { indexNetwork } from './objects.ts';
import { searchNetwork } from './search.ts';

const network = indexNetwork(buildMultiTenantNetwork(2));

it('finds an exact address before those that begin with it', () => {
  const found = searchNetwork(network, ' 10.1.2.1 ');
  expect(found.slice(0, 2)).toEqual(['lrp r1-net2', 'lsp p1-2-11']);
  expect(searchNetwork(network, 'public')[0]).toBe('ls public');
});

it('ignores case, and finds nothing for an empty text', () => {
  expect(searchNetwork(network, 'UPLINK')).toEqual(['lsp uplink']);
  expect(searchNetwork(network, ' ')).toEqual([]);
});

it('finds a switch by the match of an ACL, and by a port group of its ports', () => {
  const secured = indexNetwork(
    buildTestNetwork({
      switches: [
        buildTestSwitch('web', [workloadSwitchPort('a', '10.0.0.1', null)], { acls: ['acl '] }),
        buildTestSwitch('db'),
      ],
      acls: [buildTestAcl('', 1000, 'drop', { match: 'tcp.dst == 26' })],
      portGroups: [{ id: 'pg', name: 'frontends', ports: ['a'], acls: [] }],
    }),
  );
  expect([searchNetwork(secured, 'tcp.dst'), searchNetwork(secured, 'frontends')]).toEqual([['ls web'], ['ls web']]);
});
