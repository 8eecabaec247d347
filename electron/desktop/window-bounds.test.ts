import { expect, it } from 'vitest';
import { chooseWindowBounds } from './window-bounds.ts';

const laptop = { x: 0, y: 0, width: 1280, height: 672 };
const monitor = { x: -2560, y: 25, width: 2560, height: 1415 };
const onMonitor = { x: -2000, y: 100, width: 1200, height: 1000 };

it.each([
  ['fits a small display', null, [laptop], laptop],
  ['is centred on a large display', null, [monitor, laptop], { x: -2000, y: 283, width: 1440, height: 900 }],
  ['returns to its place on a second display', onMonitor, [laptop, monitor], onMonitor],
  ['moves to the primary display if its own is gone', onMonitor, [laptop], { x: 40, y: 0, width: 1200, height: 672 }],
  ['is moved back from beyond an edge', { ...laptop, x: 900, y: -30, width: 1100 }, [laptop], { x: 180, y: 0 }],
  ['has a minimum that fits the display', null, [{ ...laptop, width: 800 }], { width: 800, minWidth: 800 }],
] as const)('the window %s', (_title, remembered, workAreas, expected) => {
  expect(chooseWindowBounds(remembered, workAreas)).toMatchObject(expected);
});
