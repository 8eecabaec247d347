import { expect, test } from 'vitest';
import type { LabView } from '../../../shared/model/lab.ts';
import { activeBackup } from '../../../test/fakes/shared/replicas.ts';
import { dqlite } from '../../../test/fakes/shared/traits.ts';
import { listCanvasLayers } from './layers.ts';

const view = (roles: readonly string[], database: string, request = {}) =>
  ({
    request,
    databases: [{ id: database, ...dqlite }],
    networks: roles.map((role) => ({ role, title: role })),
    tunnels: [],
  }) as unknown as LabView;
const titles = (of: LabView | null) => listCanvasLayers(of).map(([, title]) => title);

test('offers only the layers that a lab has, with names that fit the lab', () => {
  expect(titles(null)).toEqual(['Management', 'Tunnels', 'Logical']);
  expect(titles(view(['mgmt', 'underlay'], 'nb'))).toEqual(['Replication', 'mgmt', 'Tunnels', 'Logical']);
  expect(titles(view(['mgmt'], 'dqlite'))).toEqual(['Replication', 'mgmt', 'Objects']);
  expect(titles(view(['api', 'mgmt'], 'dqlite'))).toEqual(['Replication', 'Networks', 'Objects']);
  expect(listCanvasLayers(view(['mgmt'], 'nb', { recipeVersion: 'a1' }), { objects: false })).toEqual([
    ['replication', 'Replication'],
    ['management', 'mgmt'],
  ]);
});

test('a lab that only replicates has no layer for the contents of its database', () => {
  const databases = [activeBackup(['active', 'backup'], 1, { id: 'own' })];
  const lab = { ...view(['mgmt'], ''), databases, entities: { replicated: true } } as unknown as LabView;
  expect(titles(lab)).toEqual(['Replication', 'mgmt']);
});
