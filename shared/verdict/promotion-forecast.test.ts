import { expect, test } from 'vitest';
import { partitionFaults, linkFaultBetween, buildViewWithLinkFaults } from '../../test/fakes/shared/linked.ts';
import { activeBackup } from '../../test/fakes/shared/replicas.ts';
import { byPacemaker, hanging, noReplica, threeVoters, twoBackups } from '../../test/fakes/shared/states.ts';
import type { DatabaseView } from '../model/database.ts';
import type { Replica } from '../model/replica.ts';
import type { LinkState } from '../model/link.ts';
import { isCutOffAlone, forecastPromotion, type PromotionRequest } from './promotion-forecast.ts';

const working = activeBackup(['active', 'backup', 'backup']);

const changed = (...facts: readonly Partial<Replica>[]): DatabaseView => ({
  ...working,
  replicas: working.replicas.map((one, at) => ({ ...one, ...facts[at] })),
});

const forecast = (database: DatabaseView, more: Partial<PromotionRequest> = {}) =>
  forecastPromotion([database], {
    node: 'node-2',
    promotes: { ends: ['responding', 'hung'] },
    settings: {},
    nodesBeyondPartition: [],
    ...more,
  });

test('beside a working primary, says who follows, and compares with that primary', () => {
  expect(forecast(working)).toMatchObject({
    effects: ['node-1 stops taking writes first, and will follow node-2.', 'node-3 will follow node-2.'],
    splitBrainWarning: null,
    comparedNodes: ['node-1'],
  });
});

test('a primary beyond a partition splits the lab, and its writes are no reason to refuse', () => {
  expect(forecast(working, { nodesBeyondPartition: ['node-1'] })).toMatchObject({
    splitBrainWarning: expect.stringMatching(
      /^node-1 is beyond the partition .* the lab will be split\. Writes that node-1 has not/,
    ),
    comparedNodes: ['node-3'],
  });
});

test('a primary that is left alone splits the lab', () => {
  expect(forecast(working, { settings: { others: false } })).toMatchObject({
    splitBrainWarning: expect.stringMatching(/^node-1 stays the active server/),
    comparedNodes: [],
  });
  expect(forecast(working, { promotes: { ends: [] } })?.splitBrainWarning).toMatch(
    /Unless the steps of the recipe demote it/,
  );
});

test('a primary that is down or paused causes no split now', () => {
  expect(forecast(activeBackup(['dead', 'backup']))).toMatchObject({
    effects: [expect.stringMatching(/^node-1, which was the active server, is down/)],
    splitBrainWarning: null,
    comparedNodes: [],
  });
  const paused = changed({ kind: 'frozen', answers: false });
  expect(forecast(paused)?.effects[0]).toMatch(/keeps its role/);
  expect(forecast(paused, { promotes: { ends: ['paused'] } })?.effects[0]).toMatch(/is killed first/);
});

test('announces no promotion that cannot begin', () => {
  const alone = changed({ cutFrom: ['node-2'] }, { cutFrom: ['node-1', 'node-3'] }, { cutFrom: ['node-2'] });
  expect(forecast(alone, { nodesBeyondPartition: ['node-1', 'node-3'] })).toMatchObject({
    lead: expect.stringMatching(/will be refused/),
    splitBrainWarning: null,
  });
  expect(forecast(working, { node: 'node-1' })?.lead).toBe('node-1 is already the active server.');
});

test('has no forecast where voters or a manager choose', () => {
  expect([forecast(threeVoters()), forecast(twoBackups(byPacemaker))]).toEqual([null, null]);
});

test('announces no effects for a node without a server that responds', () => {
  const lead = 'node-2 has no server that responds, so it cannot be promoted.';
  for (const view of [changed({}, hanging), changed({}, noReplica), activeBackup(['active'])])
    expect(forecast(view)).toEqual({
      lead,
      effects: [],
      splitBrainWarning: null,
      leftBehindSentences: [],
      comparedNodes: [],
    });
});

test('covers all databases unless one is named, and says each effect once', () => {
  const both = (settings: PromotionRequest['settings']) =>
    forecastPromotion([working, twoBackups({ id: 'sb', short: 'OVN SB' })], {
      node: 'node-2',
      promotes: { ends: ['responding'] },
      settings,
      nodesBeyondPartition: [],
    });
  expect(both({})).toEqual({ ...forecast(working), lead: 'node-2 becomes the active server of OVN NB and OVN SB.' });
  expect(both({ database: 'sb' })?.lead).toBe('node-2 becomes the active server of OVN SB.');
});

test('warns of the writes on a primary that hangs, even if only its backups name it', () => {
  expect(forecast(working)?.leftBehindSentences).toEqual([]);
  expect(forecast(changed({ ...hanging, leads: null }))).toMatchObject({
    effects: [expect.stringContaining('node-1 does not respond, and is killed first'), 'node-3 will follow node-2.'],
    leftBehindSentences: [expect.stringContaining('Writes that node-1 has not replicated')],
    comparedNodes: ['node-3'],
  });
});

test.for<Partial<Replica>>([{ cut: true }, { cutFrom: ['node-2'] }])(
  'does not promise that a server with %j follows',
  (cut) => {
    expect(forecast(changed(cut))?.effects[0]).toBe('node-1 stops taking writes first, but has no link to node-2.');
    expect(forecast(changed({}, {}, cut))?.effects.slice(1)).toEqual(['node-3 has no link to node-2.']);
  },
);

test('promises no follower if the action leaves the other servers alone', () => {
  expect(forecast(working, { settings: { others: false } })?.effects).toEqual(['node-3 will not follow node-2.']);
  expect(forecast(working, { promotes: { ends: [] } })?.effects).toEqual([]);
});

test('only takes a node as cut off alone while others still work together', () => {
  const isAlone = (view: DatabaseView, links: readonly LinkState[]) =>
    buildViewWithLinkFaults([view], links).databases.some((one) => isCutOffAlone(one, 'node-2'));
  expect(isAlone(working, partitionFaults([2], [1, 3]))).toBe(true);
  expect(isAlone(working, [...partitionFaults([2], [1, 3]), ...linkFaultBetween(1, 3)])).toBe(false);
  expect(isAlone(changed({}, {}, hanging), partitionFaults([2], [1, 3]))).toBe(false);
});
