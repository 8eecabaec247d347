import { expect, test } from 'vitest';
import { activeBackup } from '../../test/fakes/shared/replicas.ts';
import type { DatabaseView, Replica } from '../model/database.ts';
import { promotionForecast, type AskedPromotion } from './promotion-forecast.ts';

const working = activeBackup(['active', 'backup', 'backup']);

const changed = (...facts: readonly Partial<Replica>[]): DatabaseView => ({
  ...working,
  replicas: working.replicas.map((one, at) => ({ ...one, ...facts[at] })),
});

const forecast = (database: DatabaseView, more: Partial<AskedPromotion> = {}) =>
  promotionForecast([database], {
    node: 'node-2',
    promotes: { ends: ['responding', 'hung'] },
    settings: {},
    far: [],
    ...more,
  });

test('beside a working primary, says who follows, and compares with that primary', () => {
  expect(forecast(working)).toMatchObject({
    effects: ['node-1 stops taking writes first, and will follow node-2.', 'node-3 will follow node-2.'],
    split: null,
    compared: ['node-1'],
  });
});

test('a primary beyond a partition splits the lab, and its writes are no reason to refuse', () => {
  expect(forecast(working, { far: ['node-1'] })).toMatchObject({
    split: expect.stringMatching(
      /^node-1 is beyond the partition .* the lab will be split\. Writes that node-1 has not/,
    ),
    compared: ['node-3'],
  });
});

test('a primary that is left alone splits the lab', () => {
  expect(forecast(working, { settings: { others: false } })).toMatchObject({
    split: expect.stringMatching(/^node-1 stays the active server/),
    compared: [],
  });
  expect(forecast(working, { promotes: { ends: [] } })?.split).toMatch(/Unless the steps of the recipe demote it/);
});

test('a primary that is down or paused causes no split now', () => {
  expect(forecast(activeBackup(['dead', 'backup']))).toMatchObject({
    effects: [expect.stringMatching(/^node-1, which was the active server, is down/)],
    split: null,
    compared: [],
  });
  const paused = changed({ kind: 'frozen', answers: false });
  expect(forecast(paused)?.effects[0]).toMatch(/keeps its role/);
  expect(forecast(paused, { promotes: { ends: ['paused'] } })?.effects[0]).toMatch(/is killed first/);
});

test('announces no promotion that cannot begin', () => {
  const alone = changed({ cutFrom: ['node-2'] }, { cutFrom: ['node-1', 'node-3'] }, { cutFrom: ['node-2'] });
  expect(forecast(alone, { far: ['node-1', 'node-3'] })).toMatchObject({
    lead: expect.stringMatching(/will be refused/),
    split: null,
  });
  expect(forecast(working, { node: 'node-1' })?.lead).toBe('node-1 is already the active server.');
});
