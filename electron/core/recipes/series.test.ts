import { expect, it } from 'vitest';
import { isQuorateSeries, createSeriesPrefix } from './series.ts';

it('knows its own series, and none that only looks like one', () => {
  const own = createSeriesPrefix();
  expect([own, `${own}.2`, `${own}.look`].filter(isQuorateSeries)).toHaveLength(3);
  expect(['', 'orders', '20261231', '202612310800', 'deadbeefcafe', `${own}0`].filter(isQuorateSeries)).toEqual([]);
});
