import { expect, it } from 'vitest';
import type { StoredIncident } from '../../../shared/model/incident.ts';
import { incidentText } from './text.ts';

const fault = (happened: string, kind: 'node' | 'warning' = 'node') => ({ happened, kind, at: 0, quote: null });
const [first, second, third] = [fault('node-1 was killed'), fault('node-2 was paused'), fault('node-3 was killed')];
const headlines = [{ text: 'Can lose any 2 nodes', ground: 'warn', ms: 8200 } as const];
const incident = { lab: 'a', at: 0, until: 8200, isRepaired: true, faults: [first], headlines };

it.each<[Partial<StoredIncident>, string]>([
  [{ writes: 'possible' }, 'node-1 was killed: no outage was seen'],
  [{ writes: 'election' }, 'node-1 was killed: writes waited for an election'],
  [{ writes: 'split', faults: [first, fault('Split', 'warning')] }, 'node-1 was killed: the database was split'],
  [
    { writes: 'stopped', faults: [first, second] },
    'node-1 was killed, then node-2 was paused: clients could not write',
  ],
  [{ writes: 'unknown', faults: [first, second, third] }, 'node-1 was killed, then 2 more faults: effect unknown'],
  [{}, 'node-1 was killed'],
])('says what happened, and what it meant for writes, without a time: %o', (more, title) => {
  expect(incidentText.getOutcome({ ...incident, ...more }).title).toBe(title);
});
