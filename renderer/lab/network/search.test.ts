import { expect, it } from 'vitest';
import { aclOf, networkOf, projectsOf, switchOf, workload } from '../../../test/fakes/shared/networks.ts';
import { indexed } from './objects.ts';
import { search } from './search.ts';

const network = indexed(projectsOf(2));

it('finds an exact address before those that begin with it', () => {
  const found = search(network, ' 10.1.2.1 ');
  expect(found.slice(0, 2)).toEqual(['lrp r1-net2', 'lsp p1-2-11']);
  expect(search(network, 'public')[0]).toBe('ls public');
});

it('ignores case, and finds nothing for an empty text', () => {
  expect(search(network, 'UPLINK')).toEqual(['lsp uplink']);
  expect(search(network, ' ')).toEqual([]);
});

it('finds a switch by the match of an ACL, and by a port group of its ports', () => {
  const secured = indexed(
    networkOf({
      switches: [switchOf('web', [workload('a', '10.0.0.1', null)], { acls: ['acl '] }), switchOf('db')],
      acls: [aclOf('', 1000, 'drop', { match: 'tcp.dst == 26' })],
      portGroups: [{ id: 'pg', name: 'frontends', ports: ['a'], acls: [] }],
    }),
  );
  expect([search(secured, 'tcp.dst'), search(secured, 'frontends')]).toEqual([['ls web'], ['ls web']]);
});
