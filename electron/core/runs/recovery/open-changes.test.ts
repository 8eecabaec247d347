import { expect, test } from 'vitest';
import { folderWith } from '../../../../test/fakes/own-recipes.ts';
import type { FoundNode } from '../../../engines/found.ts';
import { OpenChanges } from './open-changes.ts';

const withNodes =
  (...ids: string[]) =>
  () =>
    Promise.resolve({ nodes: ids.map((id) => ({ id, node: id }) as FoundNode) });

test('a change is only open while the lab has the containers of its point of no return', async () => {
  const changes = new OpenChanges(folderWith());
  const change = { title: 'Replace c', containers: ['a', 'b'], rest: { do: 'replace-member', node: 'c' } } as const;
  await changes.note('lab', change);
  expect(await changes.of('lab', withNodes('a', 'b', 'c'))).toBeNull();
  expect(await changes.of('lab', withNodes('b', 'a'))).toEqual(change);
  expect(await changes.of('lab', withNodes('x', 'y'))).toBeNull();
  await changes.forget('lab');
  expect(await changes.of('lab', withNodes('a', 'b'))).toBeNull();
});
