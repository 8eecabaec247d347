import { expect, it } from 'vitest';
import type { LabEvent } from '../../../shared/model/event.ts';
import { listEventsNear, buildRecorderMarks, addFaultNumbers, findAdjacentEventTime } from './marks.ts';
import {
  buildRecorderEvent,
  failoverRecording,
  sampleRecordingStartedAt,
} from '../../../test/fakes/renderer/record.ts';

it('labels the end of a node once, although the engine reports several events', () => {
  expect(buildRecorderMarks(failoverRecording)).toEqual([
    { at: sampleRecordingStartedAt + 60_000, label: 'node-1 killed', isDanger: true },
  ]);
});

it('labels a restart of the engine calmly, and not the exits that it has caused', () => {
  const marks = buildRecorderMarks([
    buildRecorderEvent(1, 'node', 'kill', 'node-1'),
    buildRecorderEvent(19, 'node', 'kill', 'node-2'),
    buildRecorderEvent(20, 'recorder', 'stop', 'a', { cause: 'engine/away', reason: 'away' }),
    buildRecorderEvent(22, 'node', 'die', 'node-3'),
    buildRecorderEvent(60, 'recorder', 'stop', 'a', { cause: 'engine/restarted', reason: 'restarted' }),
  ]);
  expect(marks.map(({ label, isDanger }) => [label, isDanger])).toEqual([
    ['node-1 killed', true],
    ['away', false],
    ['restarted', false],
  ]);
});

it('labels the cause if a node stopped responding shortly before', () => {
  const silent = buildRecorderEvent(59.9, 'node', 'silent', 'node-1');
  expect(buildRecorderMarks([silent, ...failoverRecording])).toEqual([
    { at: sampleRecordingStartedAt + 59_900, label: 'node-1 killed', isDanger: true },
  ]);
  expect(buildRecorderMarks([silent])).toMatchObject([{ label: 'node-1 not responding' }]);
});

it('labels an exit as a kill that the engine reports after it', () => {
  const events = ['die', 'kill'].map((action) => buildRecorderEvent(1, 'node', action, 'node-1'));
  expect(buildRecorderMarks(events).map(({ label }) => label)).toEqual(['node-1 killed']);
});

it('does not label a silence that is noticed late, unless the node was started meanwhile', () => {
  const after = (...actions: string[]) =>
    buildRecorderMarks(actions.map((action, index) => buildRecorderEvent(2 * index, 'node', action, 'node-1')));
  expect(after('kill', 'silent').map(({ label }) => label)).toEqual(['node-1 killed']);
  expect(after('kill', 'start', 'silent').at(-1)?.label).toBe('node-1 not responding');
});

it('gives a short silence one label, which is not red', () => {
  const until = (at: number) =>
    buildRecorderMarks([
      buildRecorderEvent(1, 'node', 'silent', 'node-1'),
      buildRecorderEvent(at, 'node', 'answers', 'node-1'),
    ]);
  expect(until(3)).toMatchObject([
    { label: expect.stringMatching(/^node-1: no response for 2/) as unknown, isDanger: false },
  ]);
  expect(until(30).map(({ isDanger }) => isDanger)).toEqual([true, false]);
});

it('tells a normal stop from a kill, although both begin with a signal', () => {
  const stopped = ['kill', 'die', 'stop', 'start'].map((action, index) =>
    buildRecorderEvent(index / 10, 'node', action, 'node-1'),
  );
  const killed = ['kill', 'die', 'start'].map((action, index) =>
    buildRecorderEvent(10 + index / 10, 'node', action, 'node-1'),
  );
  expect(buildRecorderMarks([...stopped, ...killed]).map((mark) => mark.label)).toEqual([
    'node-1 stopped',
    'node-1 started',
    'node-1 killed',
    'node-1 started',
  ]);
});

it('labels a snapshot and a restore, but not what they do to the nodes', () => {
  const run = (at: number, action: string, kind: string, title: string, more = {}) => ({
    ...buildRecorderEvent(at, 'run', action, title, { kind, snapshot: 'before-upgrade', ...more }),
    actor_id: kind,
  });
  const take = 'Take snapshot before-upgrade of demo';
  const restore = 'Restore demo to before-upgrade';
  const events = [
    run(0, 'start', 'take-snapshot', take),
    buildRecorderEvent(0.1, 'node', 'pause', 'node-1'),
    run(1, 'end', 'take-snapshot', take, { state: 'done' }),
    buildRecorderEvent(1.1, 'node', 'unpause', 'node-1'),
    buildRecorderEvent(50, 'node', 'kill', 'node-2'),
    run(60, 'start', 'restore-snapshot', restore),
    buildRecorderEvent(61, 'node', 'destroy', 'node-1'),
  ];
  const named = (of: readonly LabEvent[]) =>
    buildRecorderMarks(of).map(({ at, label }) => [(at - sampleRecordingStartedAt) / 1000, label]);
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
  expect(buildRecorderMarks(ofSteps).map(({ label }) => label)).toEqual(['Step 2', 'Back to step 2']);
});

it('steps through the events and back to live, with simultaneous events as one step', () => {
  const last = findAdjacentEventTime(failoverRecording, null, -1);
  expect(last).toBe(sampleRecordingStartedAt + 61_500);
  expect(findAdjacentEventTime(failoverRecording, last, -1)).toBe(sampleRecordingStartedAt + 60_000);
  expect(findAdjacentEventTime(failoverRecording, sampleRecordingStartedAt + 60_000, -1)).toBe(
    sampleRecordingStartedAt + 2000,
  );
  expect(findAdjacentEventTime(failoverRecording, sampleRecordingStartedAt + 60_000, 1)).toBe(
    sampleRecordingStartedAt + 61_500,
  );
  expect(findAdjacentEventTime(failoverRecording, last, 1)).toBeNull();
});

it('lists the events near the cursor, or the last one before it', () => {
  expect(listEventsNear(failoverRecording, sampleRecordingStartedAt + 60_250, 300).map((one) => one.action)).toEqual([
    'kill',
    'die',
    'no-leader',
  ]);
  expect(listEventsNear(failoverRecording, sampleRecordingStartedAt + 50_000, 300).map((one) => one.action)).toEqual([
    'leader',
  ]);
});

it('labels a command of a terminal with its beginning', () => {
  const entered = buildRecorderEvent(1, 'terminal', 'command', 'node-2', {
    command: 'ovn-nbctl --wait=hv ls-add my-switch',
  });
  expect(buildRecorderMarks([entered]).map(({ label }) => label)).toEqual(['node-2: ovn-nbctl --wait=hv ls-…']);
});

it('labels a partition once, although its links change one after the other', () => {
  const events = [
    buildRecorderEvent(1, 'link', 'change', 'node-1 → node-2: cut'),
    buildRecorderEvent(1.3, 'link', 'change', 'Partition node-1 | node-2'),
    buildRecorderEvent(9, 'link', 'change', 'node-2 → node-1: cut'),
    buildRecorderEvent(9.2, 'link', 'heal', 'all links'),
  ];
  expect(buildRecorderMarks(events)).toEqual([
    { at: sampleRecordingStartedAt + 1000, label: 'Partition node-1 | node-2', isDanger: true },
    { at: sampleRecordingStartedAt + 9200, label: 'Links healed', isDanger: false },
  ]);
});

it('numbers the label of each fault that lasts, and no other', () => {
  const marks = buildRecorderMarks(
    [1, 60, 60.2].map((at, index) => buildRecorderEvent(at, 'node', 'kill', `node-${index === 2 ? 2 : 1}`)),
  );
  const faults = [2, 1].map(
    (node) => ({ kind: 'node', at: sampleRecordingStartedAt + 60_100, nodes: [`node-${node}`] }) as const,
  );
  expect(addFaultNumbers(marks, faults).map(({ faultNumber }) => faultNumber)).toEqual([undefined, 2, 1]);
  expect(addFaultNumbers(marks, [{ kind: 'warning', at: sampleRecordingStartedAt + 60_100, nodes: [] }])).toEqual(
    marks,
  );
});

it('does not call a refused action failed', () => {
  const end = (more: object) =>
    buildRecorderMarks([buildRecorderEvent(1, 'run', 'end', 'Promote', { state: 'failed', ...more })])[0]?.label;
  expect([end({ refused: 'true' }), end({})]).toEqual(['Promote: refused', 'Promote: failed']);
});

it('calls the exit of a fenced node a fencing', () => {
  const events = [buildRecorderEvent(1, 'node', 'die', 'node-1'), buildRecorderEvent(4, 'node', 'fenced', 'node-1')];
  expect(buildRecorderMarks(events).map(({ label }) => label)).toEqual(['node-1 fenced']);
});

it('does not call a node removed whose container is replaced', () => {
  const listLabels = (createdAt: number) =>
    buildRecorderMarks([
      buildRecorderEvent(1, 'node', 'destroy', 'node-1'),
      buildRecorderEvent(createdAt, 'node', 'create', 'node-1'),
    ]).map(({ label, isDanger }) => [label, isDanger]);
  expect(listLabels(2)).toEqual([['node-1 recreated', false]]);
  expect(listLabels(60)).toEqual([
    ['node-1 removed', true],
    ['node-1 created', false],
  ]);
});
