import type { LabEvent } from '../../../shared/model/event.ts';

export const start = Date.parse('2026-01-01T12:00:00.000Z');
export const nb = 'OVN Northbound';

/** @param seconds after `start` */
export const event = (
  seconds: number,
  type: LabEvent['type'],
  action: string,
  name: string,
  attributes = {},
): LabEvent => ({
  timestamp: new Date(start + seconds * 1000).toISOString(),
  type,
  action,
  actor_id: type === 'database' ? 'nb' : name,
  actor_name: name,
  attributes,
});

/** The leader is killed after a minute, and another one is elected. */
export const record = [
  event(0, 'recorder', 'start', 'recorder'),
  event(1, 'database', 'leader', nb, { node: 'node-1', term: '3' }),
  event(2, 'database', 'leader', nb, { node: 'node-1', term: '3' }),
  event(60, 'node', 'kill', 'node-1'),
  event(60.2, 'node', 'die', 'node-1'),
  event(60.3, 'database', 'no-leader', nb, { term: '3' }),
  event(61.5, 'database', 'leader', nb, { node: 'node-2', term: '4' }),
];
