import { expect, test } from 'vitest';
import { createFolderWithFiles } from '../../../../test/fakes/own-recipes.ts';
import type { FoundNetwork, FoundNode } from '../../../engines/found-resources.ts';
import { labelKeys } from '../../../engines/labels.ts';
import { OpenChanges } from './open-changes.ts';

const withNodes =
  (...ids: string[]) =>
  () =>
    Promise.resolve({ nodes: ids.map((id) => ({ id, node: id }) as FoundNode), networks: [] });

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

test('data stays due through other changes, but only for the lab that was deployed with it', async () => {
  const changes = new OpenChanges(createFolderWithFiles());
  const findTitle = async (labId: string) => {
    const labels: FoundNetwork['labels'] = { [labelKeys.labId]: labId };
    const objects = { ...(await withNodes('a')()), networks: [{ labels } as FoundNetwork] };
    return (await changes.findApplicable('lab', async () => objects))?.title;
  };
  await changes.storeDueData('lab', 'old', { paths: ['/shop.sql'] });
  await changes.storeDueData('lab', 'new', { paths: ['/more.sql'] });
  await changes.store('lab', { title: 'Other', containers: ['a'], rest: { do: 'load-data' } });
  expect(await findTitle('old')).toBe('Other');
  await changes.remove('lab');
  await changes.removeDueData('lab', 'new');
  expect([await findTitle('old'), await findTitle('new')]).toEqual(['Load shop.sql into lab', undefined]);
  await changes.removeDueData('lab');
  expect(await findTitle('old')).toBeUndefined();
});
