import { expect, it } from 'vitest';
import { writeStored, positionsSchema, readStored, sizesSchema } from './stored.ts';

function memory(): Storage {
  const map = new Map<string, string>();
  return {
    length: 0,
    clear: () => map.clear(),
    key: () => null,
    getItem: (key) => map.get(key) ?? null,
    removeItem: (key) => map.delete(key),
    setItem: (key, value) => {
      if (value.length > 100) throw new Error('full');
      map.set(key, value);
    },
  };
}

it('stores values separately for each lab', () => {
  const storage = memory();
  writeStored(storage, 'a', 'places', { 'node-1': { x: 16, y: 32 } });
  expect(readStored(storage, 'a', 'places', positionsSchema)).toEqual({ 'node-1': { x: 16, y: 32 } });
  expect(readStored(storage, 'b', 'places', positionsSchema)).toBeNull();
});

it('reads sizes from an older version, which have no width for the steps', () => {
  const storage = memory();
  writeStored(storage, 'a', 'sizes', { side: 300, dock: null, dockShown: true, sideShown: false });
  expect(readStored(storage, 'a', 'sizes', sizesSchema)).toEqual({
    side: 300,
    steps: null,
    dock: null,
    dockShown: true,
  });
});

it('ignores damaged values and survives a full storage', () => {
  const storage = memory();
  storage.setItem('quorate.lab.a.places', '{"node-1": 3}');
  expect(readStored(storage, 'a', 'places', positionsSchema)).toBeNull();
  storage.setItem('quorate.lab.a.places', '{');
  expect(readStored(storage, 'a', 'places', positionsSchema)).toBeNull();
  writeStored(storage, 'a', 'places', 'x'.repeat(200));
});
