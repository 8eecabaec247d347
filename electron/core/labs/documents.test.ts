import { expect, it } from 'vitest';
import type { FoundResources } from '../../engines/found-resources.ts';
import { labelKeys } from '../../engines/labels.ts';
import { getLabDocuments } from './documents.ts';
import { recipes } from '../../products/index.ts';
import { readRequest } from '../requests/request.ts';

/** A lab with one node, described only by its labels. */
function found(kind: string, networks: readonly string[] = ['mgmt', 'underlay']): FoundResources {
  const request = readRequest({ recipe: kind, name: 'a', nodes: 1 }, { recipes, takenNames: [] });
  const labels = { [labelKeys.request]: JSON.stringify(request) };
  return {
    listingErrors: [],
    nodes: [
      {
        id: '1',
        lab: 'a',
        name: 'a-node-1',
        node: 'node-1',
        state: 'stopped',
        labels,
        attachedNetworks: [],
        since: null,
        exitCode: null,
        createdAt: 1,
        memoryMiB: 256,
      },
    ],
    networks: networks.map((role, at) => ({
      id: role,
      lab: 'a',
      name: `a-${role}`,
      subnet: `172.28.${at}.0/24`,
      labels: { ...labels, [labelKeys.role]: role },
    })),
  };
}
const ask = (lab: FoundResources) =>
  getLabDocuments({ labs: { requireResources: () => Promise.resolve(lab) }, recipes }, 'a');

it('derives the preseeds of a lab from its labels, even if the lab is stopped', async () => {
  const { request, documents } = await ask(found('lxd'));
  expect(request).toMatchObject({ name: 'a', nodes: 1, settings: { join: 'token' } });
  expect(documents.map(({ name }) => name)).toEqual(['bootstrap.yaml', 'join.yaml', 'bootstrap-node-1.yaml']);
  expect(documents[2]?.text).toContain('core.https_address: 172.28.0.11:8443');
});

it('fails if the recipe uses no files, or if the networks are gone', async () => {
  await expect(ask(found('microovn'))).rejects.toMatchObject({
    code: 'input/invalid',
    fix: '"Show as script" in the app, in the menu of the lab, shows them, and so does `quorate script a`.',
  });
  await expect(ask(found('lxd', []))).rejects.toMatchObject({ code: 'engine/not-found', fix: 'Finish or destroy a.' });
});
