import { expect, test } from 'vitest';
import { createFolderWithFiles } from '../../../../test/fakes/own-recipes.ts';
import type { FoundNode } from '../../../engines/found-resources.ts';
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
