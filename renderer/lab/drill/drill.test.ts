import { expect, test } from 'vitest';
import { toStoredDrill, type DrillView, type StoredDrill, type DrillSample } from '../../../shared/model/drill.ts';
import {
  listDrillEventRows,
  buildDrillFacts,
  formatFaultOffset,
  getDrillStopwatch,
  getTickTime,
  describeDrillWrites,
} from './drill-text.ts';
import { labWords } from '../words.ts';
import { buildDrillBars, describeDrillVariant } from '../../results/drill/result-bars.ts';

const at = 1_000_000;
const tick = (ms: number, ok: boolean | null): DrillSample => ({ ms, ok, took: ok === null ? null : 5 });
const drill = (facts: Partial<DrillView> = {}): DrillView => ({
  lab: 'a',
  recipe: 'ovn-raft',
  fault: 'kill',
  target: { asked: 'leader', node: 'node-1', led: true },
  database: 'OVN Northbound',
  at,
  outcome: null,
  laps: [{ id: 'last-write', title: 'Last good write', ms: -20 }],
  writes: { attempted: 3, acknowledged: 1, failed: 1, lost: null, unacknowledged: null, longestGap: null, why: null },
  reads: [],
  canary: { from: 'node-2', every: 200, ticks: [tick(-20, true), tick(180, false), tick(380, null)] },
  path: null,
  left: null,
  restored: false,
  remedy: [],
  ...facts,
});

test('the stopwatch runs from the fault, then shows the result', () => {
  expect(getDrillStopwatch(drill({ at: null }), at)).toEqual({
    time: '0.00 s',
    note: labWords.drill.writingBeforeFault,
  });
  expect(getDrillStopwatch(drill(), at + 940)).toEqual({ time: '0.94 s', note: 'since node-1 was killed' });
  const { writes } = drill();
  const over = drill({ outcome: 'recovered', writes: { ...writes, longestGap: 1310 } });
  expect(getDrillStopwatch(over, at + 99_000)).toEqual({ time: '1.31 s', note: 'without an acknowledged write' });
  const laps = [...over.laps, { id: 'first-write', title: 'First good write', ms: 1290 }];
  expect(getDrillStopwatch({ ...over, laps }, 0).note).toBe('without an acknowledged write, from -0.02 s to 1.29 s');
  const limit = drill({ outcome: 'limit', canary: { ...drill().canary, ticks: [tick(60_000, false)] } });
  expect(getDrillStopwatch(limit, 0)).toMatchObject({ time: '1 min 0 s' });
  const cancelled = drill({ stoppedAt: at + 2500 });
  expect(getDrillStopwatch(cancelled, at + 99_000)).toEqual({
    time: '2.50 s',
    note: labWords.drill.cancelledAfterFault,
  });
});

test('the list has all events, then the expected ones until the drill ends', () => {
  expect(listDrillEventRows(drill()).map(({ id, mark, time }) => `${id} ${mark} ${time}`)).toEqual([
    'last-write ok -0.02 s',
    'expected leader run …',
    'expected first-write todo –',
  ]);
  const led = drill({ laps: [{ id: 'leader', title: 'node-2 leads', ms: 1300 }] });
  expect(listDrillEventRows(led).map(({ id, mark }) => `${id} ${mark}`)).toEqual([
    'leader ok',
    'expected first-write run',
  ]);
  const calm = drill({
    target: { asked: 'node-3', node: 'node-3', led: false },
    canary: { ...drill().canary, ticks: [tick(100, true)] },
  });
  expect(listDrillEventRows(calm).at(-1)).toMatchObject({ id: 'expected calm', mark: 'run' });
  expect(listDrillEventRows(drill({ outcome: 'recovered' }))).toHaveLength(1);
  expect(listDrillEventRows(drill({ stoppedAt: at }))).toHaveLength(1);
  expect(listDrillEventRows(drill({ at: null, laps: [] }))).toEqual([]);
});

/** The values by their name, each with its time if it has one. */
const results = (facts: Partial<DrillView>) =>
  Object.fromEntries(
    buildDrillFacts(drill(facts)).facts.map(({ name, value, dimmedNote }) => [
      name,
      dimmedNote ? `${value} ${dimmedNote}` : value,
    ]),
  );

test('the results say which servers respond to reads, since when writes fail, and how many were lost', () => {
  expect(results({})).toMatchObject({ Reads: 'not checked yet', Lost: labWords.drill.lossesNotChecked });
  const reads = [
    { node: 'node-1', state: 'silent' },
    { node: 'node-2', state: 'current' },
    { node: 'node-3', state: 'stale' },
  ] as const;
  const { readStates } = labWords.drill;
  expect(results({ reads })['Reads']).toBe(
    [readStates.current(['node-2']), readStates.stale(['node-3']), readStates.silent(['node-1'])].join('; '),
  );
  expect(describeDrillWrites(drill())).toMatchObject({
    isFailing: true,
    text: expect.stringMatching(/^failing since \d\d:\d\d:\d\d$/),
  });
  const recovered = { canary: { ...drill().canary, ticks: [tick(180, false), tick(380, true), tick(580, null)] } };
  expect(describeDrillWrites(drill(recovered))).toEqual({ isFailing: false, text: '1 of 3 acknowledged' });
  const lost = [{ n: 1, ms: -20 }];
  expect(results({ writes: { ...drill().writes, lost, checkedAt: at + 4100 } })['Lost']).toBe(
    '1 acknowledged write at 4.10 s',
  );
});

test('results of a drill that has ended say until when they were measured', () => {
  expect(buildDrillFacts(drill())).toMatchObject({ title: 'What still works', note: 'now' });
  expect(buildDrillFacts(drill({ outcome: 'recovered' }))).toMatchObject({
    title: 'What still worked',
    note: 'until 0.38 s after the fault',
  });
});

const earlier = (facts: Partial<StoredDrill> = {}): StoredDrill => ({
  lab: 'a',
  recipe: 'ovn-raft',
  fault: 'kill',
  node: 'node-1',
  led: true,
  at,
  outcome: 'recovered',
  leader: 1300,
  write: 1340,
  lost: 0,
  ...facts,
});

test('the result of a drill is stored once it has ended', () => {
  expect(toStoredDrill(drill())).toBeNull();
  const ended = drill({
    outcome: 'recovered',
    laps: [
      { id: 'leader', title: '', ms: 1300 },
      { id: 'first-write', title: '', ms: 1340 },
    ],
  });
  expect(toStoredDrill(ended)).toEqual(earlier({ gap: null, lost: null }));
  expect(toStoredDrill({ ...ended, way: 'haproxy' })).toEqual(earlier({ gap: null, lost: null, way: 'haproxy' }));
});

test('results show whether clients use a moving address or a load balancer', () => {
  const recipe = 'ovn-pacemaker';
  expect(describeDrillVariant({ lab: 'ha', recipe, way: 'vip' })).toBe('ovn-pacemaker, vip');
  expect(describeDrillVariant({ lab: 'ovn-pacemaker-2', recipe, way: 'haproxy' })).toBe('haproxy');
  expect(describeDrillVariant({ lab: 'ovn-raft-1', recipe: 'ovn-raft' })).toBe('');
});

test('all bars share one axis, and the longest reaches its end', () => {
  const { axisLengthMs, bars } = buildDrillBars([
    earlier(),
    earlier({ leader: 5000, write: 6700 }),
    earlier({ leader: null, write: null, outcome: 'uninterrupted' }),
  ]);
  expect(axisLengthMs).toBe(6700);
  expect(
    bars.map(({ electionFraction, firstWriteFraction }) =>
      [electionFraction, firstWriteFraction].map((part) => Math.round(part * 6700)),
    ),
  ).toEqual([
    [1300, 40],
    [5000, 1700],
    [0, 0],
  ]);
  expect(buildDrillBars([]).bars).toEqual([]);
});

test('a time that rounds to zero has no sign', () => {
  expect([-20, -4, 0, 4].map(formatFaultOffset)).toEqual(['-0.02 s', '0.00 s', '0.00 s', '0.00 s']);
});

test('a slow write is drawn when it was acknowledged, and a failed one when it was sent', () => {
  expect([true, false].map((ok) => getTickTime({ ms: 200, took: 4490, ok }))).toEqual([4690, 200]);
});
