import { expect, it } from 'vitest';
import type { WriteSpan } from '../../../shared/model/writing.ts';
import { event, start } from '../../../test/fakes/renderer/record.ts';
import { writeLanes } from './write-lanes.ts';

const time = (from: number, to: number) => ({ from: start + from * 1000, to: start + to * 1000 });
const span = (lane: number, from: number, to: number): WriteSpan => ({ lane, kind: 'failed', ...time(from, to) });
const events = [
  event(10, 'link', 'change', 'links', { sides: '2' }),
  event(20, 'link', 'change', 'links', { sides: '3' }),
  event(30, 'link', 'heal', 'links'),
];
const spans = [span(0, 0, 50), span(1, 8, 29), span(2, 17, 29)];

it('draws a side only while it existed, and marks when the first lane was a side', () => {
  expect(writeLanes(spans, events, time(0, 60))).toMatchObject([
    { title: 'Writes (shaded: side A)', asSide: [time(10, 20), time(20, 30)], spans: [time(0, 50), time(8, 10)] },
    { title: 'Writes, side B', spans: [time(10, 20), time(20, 29)] },
    { title: 'Writes, side C', spans: [time(20, 29)] },
  ]);
});

it('names no side once the partition has left the window', () => {
  expect(writeLanes(spans, events, time(35, 60)).map(({ title }) => title)).toEqual(['Writes']);
});
