import fc from 'fast-check';
import { expect, test } from 'vitest';
import { chooseRenderedRegion, type RenderedRegion } from './rendered-region.ts';
import { getTextScale } from './figures.ts';
import { isWithinRect, screenToWorldRect } from './viewports.ts';

const screen = { x: 0, y: 0, width: 1100, height: 600 };
const at = (x: number, zoom = 0.3) => ({ x, y: 0, zoom });

test('the screen is always drawn, and at rest with the texts for its zoom', () => {
  const place = fc.integer({ min: -3000, max: 3000 });
  const viewport = fc.record({ x: place, y: place, zoom: fc.double({ min: 0.01, max: 3, noNaN: true }) });
  fc.assert(
    fc.property(fc.array(fc.tuple(viewport, fc.boolean())), (moves) => {
      let part: RenderedRegion | null = null;
      for (const [to, isMoving] of moves) {
        part = chooseRenderedRegion(part, screen, to, isMoving);
        expect(isWithinRect(screenToWorldRect(screen, to), part.bounds)).toBe(true);
        if (!isMoving) expect(getTextScale(part.zoom)).toBe(getTextScale(to.zoom));
      }
    }),
  );
});

test('dragging back, and a short zoom, draw nothing anew', () => {
  const there = chooseRenderedRegion(chooseRenderedRegion(null, screen, at(0), false), screen, at(-900), true);
  expect(chooseRenderedRegion(there, screen, at(0), true)).toBe(there);
  expect(chooseRenderedRegion(there, screen, at(0, 0.6), true)).toBe(there);
});

test('what is far away is not kept', () => {
  const far = chooseRenderedRegion(chooseRenderedRegion(null, screen, at(0), false), screen, at(-20_000), true);
  expect(far).toEqual(chooseRenderedRegion(null, screen, at(-20_000), false));
});
