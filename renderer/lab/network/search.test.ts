import { expect, it } from 'vitest';
import { projectsOf } from '../../../test/fakes/shared/networks.ts';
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
