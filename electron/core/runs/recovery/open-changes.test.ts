import { expect, test } from 'vitest';
import { createFolderWithFiles } from '../../../../test/fakes/own-recipes.ts';
import type { FoundNode } from '../../../engines/found-resources.ts';
import { labelKeys } from '../../../engines/labels.ts';
import { OpenChanges } from './open-changes.ts';

const withNodes =
  (...ids: string[]) =>
  () =>
    Promise.resolve({ nodes: ids.map((id) => ({ id, node: id }) as FoundNode) });

test('a change is only open while the lab has the containers of its point of no return', async () => {
  const changes = new OpenChanges(createFolderWithFiles());
  const change = { title: 'Replace c', containers: ['a', 'b'], rest: { do: 'replace-member', node: 'c' } } as const;
  await changes.store('lab', change);
  expect(await changes.findApplicable('lab', withNodes('a', 'b', 'c'))).toBeNull();
  expect(await changes.findApplicable('lab', withNodes('b', 'a'))).toEqual(change);
  expect(await changes.findApplicable('lab', withNodes('x', 'y'))).toBeNull();
  await changes.remove('lab');
  expect(await changes.findApplicable('lab', withNodes('a', 'b'))).toBeNull();
});

test('data stays due through other changes, but only for a lab that was deployed with it', async () => {
  const changes = new OpenChanges(createFolderWithFiles());
  const deployedWith = (...data: string[]) => {
    const labels: FoundNode['labels'] = { [labelKeys.request]: JSON.stringify({ data }) };
    return () => Promise.resolve({ nodes: [{ id: 'a', node: 'a', labels } as FoundNode] });
  };
  const findTitle = async (path: string) => (await changes.findApplicable('lab', deployedWith(path)))?.title;
  expect(await findTitle('/shop.sql')).toBeUndefined();
  await changes.storeDueData('lab', { paths: ['/shop.sql'] });
  await changes.store('lab', { title: 'Other', containers: ['a'], rest: { do: 'load-data' } });
  expect(await findTitle('/shop.sql')).toBe('Other');
  await changes.remove('lab');
  expect([await findTitle('/shop.sql'), await findTitle('/other.sql')]).toEqual(['Load shop.sql into lab', undefined]);
  await changes.removeDueData('lab');
  expect(await findTitle('/shop.sql')).toBeUndefined();
});
