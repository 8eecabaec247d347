import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { LabError } from '../../../shared/errors.ts';
import type { LabLayer } from '../../../shared/model/layer.ts';
import { createFolder, fakePackage, fromBase } from '../../../test/fakes/layers.ts';
import type { FoundNetwork } from '../../engines/found-resources.ts';
import { labelKeys } from '../../engines/labels.ts';
import { withOwnerLabels } from '../../engines/owner.ts';
import type { NodeSpec } from '../../engines/specs.ts';
import { readLayer } from '../layers/read-layer.ts';
import { RecipeStore } from './recipe-store.ts';
import { assertStepsApproved } from '../runs/approval.ts';

function setUp() {
  const stateFolder = createFolder({});
  const folder = createFolder({
    'image/Dockerfile': fromBase,
    'image/run': '#!/bin/sh\n\x1b[2K',
    'a.deb': fakePackage,
  });
  // Each call opens the store anew, as a command does.
  const open = () => new RecipeStore({ builtIn: new Map(), shippedFolder: null, stateFolder, resultsFile: '' });
  const findRefusal = (layer: LabLayer, networkLabels?: object) => {
    const labels = { [labelKeys.request]: JSON.stringify({ recipe: 'toy', ...layer }) };
    return assertStepsApproved(
      { recipes: open() },
      [{ kind: 'nodes', id: 'nodes', title: '', timeout: 1, nodes: [{ labels, needs: [] } as unknown as NodeSpec] }],
      () => Promise.resolve({ networks: networkLabels ? [{ labels: networkLabels } as FoundNetwork] : [] }),
    ).then(
      () => null,
      (error: LabError) => error,
    );
  };
  return { open, findRefusal, layer: join(folder, 'image'), file: join(folder, 'a.deb') };
}

it('needs no approval for the names of packages', async () => {
  expect(await setUp().findRefusal(readLayer({ packages: ['tree'] }))).toBeNull();
});

it('names what is not approved, and remembers each part by its content', async () => {
  const { open, findRefusal, layer, file } = setUp();
  const both = readLayer({ packages: [file], layer });
  expect(await findRefusal(both)).toMatchObject({
    code: 'input/unapproved',
    message: `You have not approved ${file} and ${layer}.`,
    layerToApprove: both,
  });
  await open().layers.approve(readLayer({ packages: [file] }));
  expect((await findRefusal(both))?.message).toBe(`You have not approved ${layer}.`);
  await open().layers.approve(both);
  expect(await findRefusal(readLayer({ packages: ['tree', file], layer }))).toBeNull();
  writeFileSync(join(layer, 'run'), 'other');
  expect((await findRefusal(readLayer({ packages: [file], layer })))?.message).toBe(`You have not approved ${layer}.`);
});

it('refuses a layer at every check of one process, until the user has approved all its parts', async () => {
  const { open, layer, file } = setUp();
  const { layers } = open();
  const both = readLayer({ packages: [file], layer });
  const check = () => layers.assertApproved(both);
  expect(check).toThrow(`You have not approved ${file} and ${layer}.`);
  expect(check).toThrow(`You have not approved ${file} and ${layer}.`);
  await layers.approve(readLayer({ layer }));
  expect(check).toThrow(`You have not approved ${file}.`);
  await layers.approve(both);
  expect(check).not.toThrow();
});

it('does not approve files that have changed since their review', async () => {
  const { open, findRefusal, layer } = setUp();
  const reviewed = readLayer({ layer });
  writeFileSync(join(layer, 'run'), 'other');
  await open().layers.approve(reviewed);
  expect(await findRefusal(readLayer({ layer }))).not.toBeNull();
});

it('shows the files without their control characters', () => {
  const { open, layer } = setUp();
  expect(
    open()
      .layers.review({ layer })
      .parts[0]?.files.map(({ text }) => text),
  ).toEqual([fromBase, '#!/bin/sh\n\\u001b[2K']);
});

it("needs no files in the user's own lab, and an approval in that of somebody else", async () => {
  const { open, findRefusal, layer } = setUp();
  const deployed = readLayer({ layer });
  const foreign = { [labelKeys.owner]: 'somebody@else' };
  rmSync(layer, { recursive: true });
  expect(await findRefusal(deployed, withOwnerLabels({}))).toBeNull();
  expect(await findRefusal(deployed, foreign)).toMatchObject({ layerToApprove: deployed });
  expect(open().layers.review(deployed)).toMatchObject({ partial: true, approved: false });
  await open().layers.approve(deployed);
  expect(await findRefusal(deployed, foreign)).toBeNull();
});
