import { expect, it } from 'vitest';
import type { LabRequest } from '../../../shared/model/request.ts';
import { createNeedyRecipes } from '../../../test/fakes/runs/needy-recipe.ts';
import { labelKeys } from '../../engines/labels.ts';
import type { NodeSpec } from '../../engines/specs.ts';
import { assertStepsApproved } from './approval.ts';

it.each<[string, Partial<LabRequest>, Partial<NodeSpec>, boolean]>([
  ['a container', {}, {}, false],
  ['a container on an Incus cluster', { on: 'incus:a' }, {}, false],
  ['a node without the need', {}, { needs: ['root'] }, true],
  ['a local virtual machine', { on: 'vm' }, {}, true],
  ['a virtual machine on an Incus cluster', { on: 'incus:a', vm: true }, { vm: true }, true],
])('decides whether %s can be created without consent', async (_title, request, spec, isAccepted) => {
  const labels = { [labelKeys.request]: JSON.stringify({ recipe: 'toy', ...request }) };
  const nodes = [{ needs: ['containers'], labels, ...spec } as NodeSpec];
  const code = await assertStepsApproved(
    { recipes: createNeedyRecipes() },
    [{ kind: 'nodes', id: 'nodes', title: '', timeout: 1, nodes }],
    () => Promise.resolve({ networks: [] }),
  ).catch((error: { code: string }) => error.code);
  expect(code).toBe(isAccepted ? undefined : 'input/unapproved');
});
