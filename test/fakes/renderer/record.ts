import type { LabEvent } from '../../../shared/model/event.ts';

/** The time at which the sample flight recording starts. */
export const sampleRecordingStartedAt = Date.parse('2026-01-01T12:00:00.000Z');
/** The title of the database in the sample recording. */
export const nb = 'OVN Northbound';

/**
 * Builds an event of the flight recorder.
 * @param seconds the event's time, in seconds after the start of the recording
 */
export const buildRecorderEvent = (
  seconds: number,
  type: LabEvent['type'],
  action: string,
  name: string,
  attributes = {},
): LabEvent => ({
  timestamp: new Date(sampleRecordingStartedAt + seconds * 1000).toISOString(),
  type,
  action,
  actor_id: type === 'database' ? 'nb' : name,
  actor_name: name,
  attributes,
});

/** A sample flight recording: the leader, node-1, is killed after a minute, and node-2 is elected. */
export const failoverRecording = [
  buildRecorderEvent(0, 'recorder', 'start', 'recorder'),
  buildRecorderEvent(1, 'database', 'leader', nb, { node: 'node-1', term: '3' }),
  buildRecorderEvent(2, 'database', 'leader', nb, { node: 'node-1', term: '3' }),
  buildRecorderEvent(60, 'node', 'kill', 'node-1'),
  buildRecorderEvent(60.2, 'node', 'die', 'node-1'),
  buildRecorderEvent(60.3, 'database', 'no-leader', nb, { term: '3' }),
  buildRecorderEvent(61.5, 'database', 'leader', nb, { node: 'node-2', term: '4' }),
];
