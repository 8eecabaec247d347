import { expect, it } from 'vitest';
import { isOwnSeries, createSeriesName } from './series.ts';

it('knows its own series, and none that only looks like one', () => {
  const own = createSeriesName();
  expect([own, `${own}.2`, `${own}.look`].filter(isOwnSeries)).toHaveLength(3);
  expect(['', 'orders', '20261231', '202612310800', 'deadbeefcafe', `${own}0`].filter(isOwnSeries)).toEqual([]);
});
