import { expect, it } from 'vitest';
import type { LabEvent } from '../../../shared/model/event.ts';
import { eventsAt, marksOf, numbered, stepEvent } from './marks.ts';
import { event, record, start } from '../../../test/fakes/renderer/record.ts';

it('labels the end of a node once, although the engine reports several events', () => {
  expect(marksOf(record)).toEqual([{ at: start + 60_000, words: 'node-1 killed', danger: true }]);
});

it('labels the cause if a node stopped responding shortly before', () => {
  const silent = event(59.9, 'node', 'silent', 'node-1');
  expect(marksOf([silent, ...record])).toEqual([{ at: start + 59_900, words: 'node-1 killed', danger: true }]);
  expect(marksOf([silent])).toMatchObject([{ words: 'node-1 not responding' }]);
});

it('does not label a silence that is noticed late, unless the node was started meanwhile', () => {
  const after = (...actions: string[]) =>
    marksOf(actions.map((action, index) => event(2 * index, 'node', action, 'node-1')));
  expect(after('kill', 'silent').map(({ words }) => words)).toEqual(['node-1 killed']);
  expect(after('kill', 'start', 'silent').at(-1)?.words).toBe('node-1 not responding');
});

it('gives a short silence one label, which is not red', () => {
  const until = (at: number) => marksOf([event(1, 'node', 'silent', 'node-1'), event(at, 'node', 'answers', 'node-1')]);
  expect(until(3)).toMatchObject([
    { words: expect.stringMatching(/^node-1: no response for 2/) as unknown, danger: false },
  ]);
  expect(until(30).map(({ danger }) => danger)).toEqual([true, false]);
});

it('tells a normal stop from a kill, although both begin with a signal', () => {
  const stopped = ['kill', 'die', 'stop', 'start'].map((action, index) => event(index / 10, 'node', action, 'node-1'));
  const killed = ['kill', 'die', 'start'].map((action, index) => event(10 + index / 10, 'node', action, 'node-1'));
  expect(marksOf([...stopped, ...killed]).map((mark) => mark.words)).toEqual([
    'node-1 stopped',
    'node-1 started',
    'node-1 killed',
    'node-1 started',
  ]);
});

it('labels a snapshot and a restore, but not what they do to the nodes', () => {
  const run = (at: number, action: string, kind: string, title: string, more = {}) => ({
    ...event(at, 'run', action, title, { kind, snapshot: 'before-upgrade', ...more }),
    actor_id: kind,
  });
  const take = 'Take snapshot before-upgrade of demo';
  const restore = 'Restore demo to before-upgrade';
  const events = [
    run(0, 'start', 'take-snapshot', take),
    event(0.1, 'node', 'pause', 'node-1'),
    run(1, 'end', 'take-snapshot', take, { state: 'done' }),
    event(1.1, 'node', 'unpause', 'node-1'),
    event(50, 'node', 'kill', 'node-2'),
    run(60, 'start', 'restore-snapshot', restore),
    event(61, 'node', 'destroy', 'node-1'),
  ];
  const named = (of: readonly LabEvent[]) => marksOf(of).map(({ at, words }) => [(at - start) / 1000, words]);
  const before = [
    [1, 'Snapshot before-upgrade'],
    [50, 'node-2 killed'],
  ];
  expect(named(events)).toEqual([...before, [60, 'Restoring to before-upgrade']]);
  const end = run(70, 'end', 'restore-snapshot', restore, { state: 'done' });
  expect(named([...events, end])).toEqual([...before, [70, 'Restored to before-upgrade']]);
  const failed = run(70, 'end', 'restore-snapshot', restore, { state: 'failed' });
  expect(named([...events, failed])).toEqual([...before, [70, `${restore}: failed`]]);

  const ofSteps = [
    run(1, 'end', 'take-snapshot', 'Take snapshot step-2-39e9b7 of a', { state: 'done', snapshot: 'step-2-39e9b7' }),
    run(9, 'end', 'restore-snapshot', 'Restore a to step-2-39e9b7', { state: 'done', snapshot: 'step-2-39e9b7' }),
  ];
  expect(marksOf(ofSteps).map(({ words }) => words)).toEqual(['Step 2', 'Back to step 2']);
});

it('steps through the events and back to live, with simultaneous events as one step', () => {
  const last = stepEvent(record, null, -1);
  expect(last).toBe(start + 61_500);
  expect(stepEvent(record, last, -1)).toBe(start + 60_000);
  expect(stepEvent(record, start + 60_000, -1)).toBe(start + 2000);
  expect(stepEvent(record, start + 60_000, 1)).toBe(start + 61_500);
  expect(stepEvent(record, last, 1)).toBeNull();
});

it('lists the events near the cursor, or the last one before it', () => {
  expect(eventsAt(record, start + 60_250, 300).map((one) => one.action)).toEqual(['kill', 'die', 'no-leader']);
  expect(eventsAt(record, start + 50_000, 300).map((one) => one.action)).toEqual(['leader']);
});

it('labels a command of a terminal with its beginning', () => {
  const entered = event(1, 'terminal', 'command', 'node-2', { command: 'ovn-nbctl --wait=hv ls-add my-switch' });
  expect(marksOf([entered]).map(({ words }) => words)).toEqual(['node-2: ovn-nbctl --wait=hv ls-…']);
});

it('labels a partition once, although its links change one after the other', () => {
  const events = [
    event(1, 'link', 'change', 'node-1 → node-2: cut'),
    event(1.3, 'link', 'change', 'Partition node-1 | node-2'),
    event(9, 'link', 'change', 'node-2 → node-1: cut'),
    event(9.2, 'link', 'heal', 'all links'),
  ];
  expect(marksOf(events)).toEqual([
    { at: start + 1000, words: 'Partition node-1 | node-2', danger: true },
    { at: start + 9200, words: 'Links healed', danger: false },
  ]);
});

it('numbers the label of each fault that lasts, and no other', () => {
  const marks = marksOf([1, 60, 60.2].map((at, index) => event(at, 'node', 'kill', `node-${index === 2 ? 2 : 1}`)));
  const faults = [2, 1].map((node) => ({ kind: 'node', at: start + 60_100, nodes: [`node-${node}`] }) as const);
  expect(numbered(marks, faults).map(({ number }) => number)).toEqual([undefined, 2, 1]);
  expect(numbered(marks, [{ kind: 'warning', at: start + 60_100, nodes: [] }])).toEqual(marks);
});

it('does not call a refused action failed', () => {
  const end = (more: object) => marksOf([event(1, 'run', 'end', 'Promote', { state: 'failed', ...more })])[0]?.words;
  expect([end({ refused: 'true' }), end({})]).toEqual(['Promote: refused', 'Promote: failed']);
});
