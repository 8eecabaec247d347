import { expect, it } from 'vitest';
import type { WriteSpan } from '../../../shared/model/writing.ts';
import { buildRecorderEvent, sampleRecordingStartedAt } from '../../../test/fakes/renderer/record.ts';
import { buildWriteLanes } from './write-lanes.ts';

const time = (from: number, to: number) => ({
  from: sampleRecordingStartedAt + from * 1000,
  to: sampleRecordingStartedAt + to * 1000,
});
const span = (lane: number, from: number, to: number): WriteSpan => ({ lane, kind: 'failed', ...time(from, to) });
const events = [
  buildRecorderEvent(10, 'link', 'change', 'links', { sides: '2' }),
  buildRecorderEvent(20, 'link', 'change', 'links', { sides: '3' }),
  buildRecorderEvent(30, 'link', 'heal', 'links'),
];
const spans = [span(0, 0, 50), span(1, 8, 29), span(2, 17, 29)];

it('draws a side only while it existed, and marks when the first lane was a side', () => {
  expect(buildWriteLanes(spans, events, time(0, 60))).toMatchObject([
    {
      title: 'Writes (shaded: side A)',
      partitionedPeriods: [time(10, 20), time(20, 30)],
      spans: [time(0, 50), time(8, 10)],
    },
    { title: 'Writes, side B', spans: [time(10, 20), time(20, 29)] },
    { title: 'Writes, side C', spans: [time(20, 29)] },
  ]);
});

it('names no side once the partition has left the window', () => {
  expect(buildWriteLanes(spans, events, time(35, 60)).map(({ title }) => title)).toEqual(['Writes']);
});
