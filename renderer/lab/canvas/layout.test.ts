import { describe, expect, it } from 'vitest';
import { chooseNodeForm, sizeByForm } from './form.ts';
import { layoutNodes, applyCustomPositions } from './layout.ts';

const names = (count: number): string[] => Array.from({ length: count }, (_, index) => `node-${String(index + 1)}`);
const wide = { width: 1096, height: 430 };
const narrow = { width: 728, height: 300 };

describe('layoutNodes', () => {
  it('puts three nodes side by side as cards on a 1440 px window, as small cards on a 1024 px one', () => {
    expect(layoutNodes(names(3), wide, 110)).toMatchObject({ baseForm: 'card', columns: 3, rowCentresY: [0] });
    expect(layoutNodes(names(3), narrow, 90)).toMatchObject({ baseForm: 'small', columns: 3, rowCentresY: [0] });
  });

  it.each([1, 2, 3, 5, 6, 9, 24, 50, 80, 200])('gives each of %i nodes its own position, row by row', (count) => {
    const layout = layoutNodes(names(count), wide);
    const places = [...layout.positions.values()];
    expect(places).toHaveLength(count);
    expect(new Set(places.map((at) => `${String(at.x)} ${String(at.y)}`)).size).toBe(count);
    expect(new Set(places.map((at) => at.y))).toEqual(new Set(layout.rowCentresY));
    for (const at of places) {
      expect(at.x - sizeByForm[layout.baseForm].width / 2).toBeGreaterThanOrEqual(layout.bounds.x);
      expect(at.x + sizeByForm[layout.baseForm].width / 2).toBeLessThanOrEqual(layout.bounds.x + layout.bounds.width);
    }
  });

  it('shows the planned card size when zoomed to fit', () => {
    for (const count of [3, 9, 24, 50, 80]) {
      const { baseForm, bounds, pitch } = layoutNodes(names(count), wide);
      const zoom = Math.min(1, wide.width / bounds.width, wide.height / bounds.height);
      expect(chooseNodeForm(pitch, zoom)).toBe(baseForm);
    }
  });

  it('lays out an empty lab', () => {
    expect(layoutNodes([], wide).positions.size).toBe(0);
    // Tiles have nothing beneath them, and so leave no room for it.
    expect(layoutNodes(names(9), narrow, 400)).toEqual({ ...layoutNodes(names(9), narrow, 300), baseForm: 'tile' });
  });
});

it('keeps the positions of moved nodes and forgets nodes that are gone', () => {
  const layout = layoutNodes(names(2), wide);
  const places = applyCustomPositions(layout, { 'node-2': { x: 16, y: 320 }, 'node-9': { x: 0, y: 0 } });
  expect([...places]).toEqual([
    ['node-1', { x: 0, y: 0 }],
    ['node-2', { x: 16, y: 320 }],
  ]);
});

it('reserves room for objects below tiles only if the tiles still fit', () => {
  const names = Array.from({ length: 9 }, (_, index) => `node-${String(index + 1)}`);
  const around = { busCount: 1, hasTunnelArcs: false, lowerLayerHeightForTiles: 148 };
  const low = layoutNodes(names, { width: 727, height: 327 }, 100, around);
  expect([low.baseForm, low.hasLowerLayer]).toEqual(['tile', true]);
  expect(low.bounds.height).toBe(
    layoutNodes(names, { width: 727, height: 327 }, 100, { ...around, lowerLayerHeightForTiles: 0 }).bounds.height -
      24 +
      148 +
      8,
  );
  const many = Array.from({ length: 70 }, (_, index) => `node-${String(index + 1)}`);
  const full = layoutNodes(many, { width: 1000, height: 420 }, 100, around);
  expect([full.baseForm, full.hasLowerLayer]).toEqual(['tile', false]);
});
