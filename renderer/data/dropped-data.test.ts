import { expect, it } from 'vitest';
import { isDataFile } from './dropped-data.ts';

it('takes any file but a lab file as data, and only a database file where the recipe cannot load it', () => {
  const names = ['ovnnb_db.db', 'backup', 'lab.yaml', 'lab.YML', 'lab.json'];
  const takenBy = (recipe: Parameters<typeof isDataFile>[1]) => names.filter((name) => isDataFile({ name }, recipe));
  expect([takenBy({ loadsData: true }), takenBy({})]).toEqual([['ovnnb_db.db', 'backup'], ['ovnnb_db.db']]);
});

it('does not take a dump for a lab file while the recipe is not known', () => {
  expect(isDataFile({ name: 'shop.sql' }, undefined)).toBe(true);
});
