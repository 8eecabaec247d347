import { describe, expect, it } from 'vitest';
import { getNodeScreenSize, chooseNodeForm, sizeByForm, pitchByForm, listAllowedForms, sideMargin } from './form.ts';
import { layoutNodes } from './layout.ts';
import { buildNetworkBus } from './wires.ts';

describe('formAt', () => {
  it('draws cards from 75 %, small cards from 45 %, tiles from 25 %, then cells', () => {
    const at = (zoom: number): string => chooseNodeForm(pitchByForm.card, zoom);
    expect([2, 1, 0.76, 0.74, 0.46, 0.44, 0.26, 0.24].map(at)).toEqual([
      'card',
      'card',
      'card',
      'small',
      'small',
      'tile',
      'tile',
      'cell',
    ]);
  });

  it('turns a layout of tiles into small cards when zoomed in far enough for both sides to fit', () => {
    expect(chooseNodeForm(pitchByForm.tile, 1)).toBe('tile');
    expect(chooseNodeForm(pitchByForm.tile, 2)).toBe('tile');
    expect(chooseNodeForm(pitchByForm.tile, 2.4)).toBe('small');
  });
});

describe('boxAt', () => {
  it('never overlaps the neighbour, at any zoom', () => {
    for (const base of ['card', 'small', 'tile'] as const) {
      for (let zoom = 0.2; zoom < 3; zoom += 0.01) {
        const form = chooseNodeForm(pitchByForm[base], zoom);
        if (form === 'cell') continue;
        expect(getNodeScreenSize(form, { baseForm: base, spacePerNode: pitchByForm[base] }, zoom).width).toBeLessThan(
          pitchByForm[base].width * zoom,
        );
      }
    }
  });

  it('stays within the margin of its layout at every zoom that shows the whole layout', () => {
    for (const base of ['card', 'small', 'tile'] as const) {
      for (let zoom = 0.75; zoom <= 1; zoom += 0.01) {
        const { width } = getNodeScreenSize(base, { baseForm: base, spacePerNode: pitchByForm[base] }, zoom);
        expect(width, `${base} at ${String(zoom)}`).toBeLessThanOrEqual(
          (sizeByForm[base].width + 2 * sideMargin) * zoom,
        );
      }
    }
  });

  it('does not cover the trunk between the buses of several rows', () => {
    const layout = layoutNodes(['node-1', 'node-2', 'node-3', 'node-4'], { width: 640, height: 700 }, 92);
    const bus = buildNetworkBus(layout, layout.positions);
    for (let zoom = 0.76; zoom <= 1; zoom += 0.01) {
      const left = -getNodeScreenSize('card', layout, zoom).width / 2 / zoom;
      expect(left, String(zoom)).toBeGreaterThan(bus.topBusLabelPosition.x + 2);
    }
  });

  it('keeps the full size at 100 %', () => {
    const full = (form: 'card' | 'small' | 'tile') =>
      getNodeScreenSize(form, { baseForm: form, spacePerNode: pitchByForm[form] }, 1);
    expect(full('card')).toEqual({ width: 320, height: 112 });
    expect(full('small')).toEqual({ width: 208, height: 84 });
    expect(full('tile')).toEqual({ width: 96, height: 28 });
  });
});

it('allows cards up to 6 nodes, small cards up to 24, tiles up to 80', () => {
  expect([6, 7, 24, 25, 80, 81].map((count) => listAllowedForms(count)[0])).toEqual([
    'card',
    'small',
    'small',
    'tile',
    'tile',
    'cell',
  ]);
});
