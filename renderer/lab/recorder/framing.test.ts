import { expect, it } from 'vitest';
import { buildRecorderEvent, sampleRecordingStartedAt } from '../../../test/fakes/renderer/record.ts';
import { findFrameStart, fitBarLabel } from './framing.ts';

const at = (seconds: number) => sampleRecordingStartedAt + seconds * 1000;

it('begins shortly before the incident, and not before the lab was opened, which a reload does not change', () => {
  const events = [0, 10, 200, 250, 252].map((seconds, index) =>
    buildRecorderEvent(seconds, 'recorder', index % 2 === 0 ? 'start' : 'stop', 'a'),
  );
  expect([null, at(350), at(50)].map((incidentAt) => findFrameStart(events, incidentAt, at(400)))).toEqual([
    at(200),
    at(340),
    at(200),
  ]);
});

it('shortens or omits a label instead of cutting it', () => {
  expect([200, 60, 30].map((width) => fitBarLabel('node-1 · term 3', width))).toEqual([
    'node-1 · term 3',
    'node-1',
    '',
  ]);
});
