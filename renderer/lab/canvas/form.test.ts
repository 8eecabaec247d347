import { expect, it } from 'vitest';
import { chooseNodeForm, sizeByForm, listAllowedForms } from './form.ts';

it('changes to a simpler form before text becomes unreadable, and to a richer one when that fits', () => {
  expect([2, 0.9, 0.8, 0.5, 0.2].map((zoom) => chooseNodeForm(sizeByForm.card, zoom))).toEqual([
    'card',
    'card',
    'small',
    'tile',
    'cell',
  ]);
  expect([1, 2, 3].map((zoom) => chooseNodeForm(sizeByForm.tile, zoom))).toEqual(['tile', 'tile', 'small']);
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
