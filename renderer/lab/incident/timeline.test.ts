import { expect, it } from 'vitest';
import type { IncidentFault } from '../../../shared/incident/faults.ts';
import type { LabEvent } from '../../../shared/model/event.ts';
import { buildRecorderEvent, nb, sampleRecordingStartedAt } from '../../../test/fakes/renderer/record.ts';
import { activeBackup } from '../../../test/fakes/shared/replicas.ts';
import { buildIncidentTimeline } from './timeline.ts';

const lab = { databases: [activeBackup(['active', 'active'])], at: sampleRecordingStartedAt + 100_000 };
const fault = (kind: IncidentFault['kind'], happened: string, seconds: number, ...nodes: string[]): IncidentFault => {
  return {
    key: happened,
    kind,
    nodes,
    stateText: '',
    eventText: happened,
    at: sampleRecordingStartedAt + seconds * 1000,
    warnings: [],
  };
};
const told = (events: readonly LabEvent[], ...faults: IncidentFault[]) =>
  buildIncidentTimeline(lab, faults, events).map(({ faultNumber, text }) => `${faultNumber ?? '-'} ${text}`);
const node = (seconds: number, action: string) => buildRecorderEvent(seconds, 'node', action, 'node-1');
const active = (seconds: number, name: string) => buildRecorderEvent(seconds, 'database', 'active', nb, { node: name });
const split = (seconds: number) => buildRecorderEvent(seconds, 'database', 'split', nb);
const partition = (seconds: number) => buildRecorderEvent(seconds, 'link', 'change', 'Partition a | b', { is: 'cut' });
const heal = (seconds: number) => buildRecorderEvent(seconds, 'link', 'heal', 'all links', { is: '' });

it('keeps the partition that has led to a split, but nothing from before the lab was last well', () => {
  const before = [active(0, 'node-1'), node(1, 'kill'), node(1.1, 'die'), node(5, 'start')];
  const events = [...before, partition(20), split(30), heal(40), partition(200)];
  expect(told(events, fault('warning', 'A second primary', 30))).toEqual([
    '- Partition a | b',
    '1 A second primary',
    '- Links healed',
  ]);
});

it('has the promotion after a kill, and no fault twice', () => {
  const events = [active(0, 'node-1'), node(10, 'kill'), node(10.1, 'die'), active(20, 'node-2'), partition(30)];
  expect(told(events, fault('node', 'node-1 was killed', 10.1, 'node-1'), fault('links', 'Cut', 30))).toEqual([
    '1 node-1 was killed',
    '- node-2 became the active server',
    '2 Cut',
  ]);
});
