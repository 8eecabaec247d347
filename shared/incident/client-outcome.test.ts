import { expect, it } from 'vitest';
import { buildWritingView } from '../../test/fakes/shared/writing.ts';
import type { ClientOutcome } from '../model/incident.ts';
import type { WritingClient, WritingView } from '../model/writing.ts';
import { describeClientOutcome, updateClientOutcome } from './client-outcome.ts';

const outage = { from: 10_000, to: 59_200 };
const client = (node: string, writes: WritingClient['writes']) => ({ node, writes }) as WritingClient;

function describeAfter(views: readonly Partial<WritingView>[], until = Infinity): string | undefined {
  const outcome = views.reduce<ClientOutcome | null>(
    (previous, view) => updateClientOutcome(previous, buildWritingView(view), { from: 10_000, until }),
    null,
  );
  return (outcome && describeClientOutcome(outcome, () => 19_000))?.replaceAll('\u00A0', ' ');
}

it.each<[string | undefined, readonly Partial<WritingView>[]]>([
  [undefined, [{ lastPause: { from: 1000, to: 5000 } }]],
  ['Writes have stopped for 9 s', [{ lastPause: { from: 10_000, to: null } }]],
  ['Writes stopped for 49.2 s; none lost', [{ lastPause: outage }]],
  ['Writes stopped for 49.2 s', [{ lastPause: outage, lost: null }]],
  ['Writes stopped for 49.2 s', [{ lastPause: outage, unchecked: 7 }]],
  ['Writes stopped for 49.2 s', [{ lastPause: outage, acknowledged: 0 }]],
  ['Writes stopped for 49.2 s; 12 at risk', [{ lastPause: outage, atRisk: 12 }]],
  ['Writes stopped for 49.2 s; 37 lost', [{ lost: 5 }, { lastPause: outage, lost: 42, atRisk: 3 }]],
  ['Writes stopped for at least 49.2 s; none lost', [{ startedAt: 10_001, lastPause: outage }]],
  ['Writes stopped for 49.2 s; 9 at risk', [{ atRisk: 9 }, { lastPause: outage, lost: null, atRisk: null }]],
  ['Writes stopped for 49.2 s; 13 at risk', [{ atRisk: 1 }, { lastPause: outage, lost: null, atRisk: 13 }]],
  [
    'Writes stopped for 49.2 s (30.0 s not observed); none lost',
    [{ state: 'waiting' }, { lastPause: { ...outage, gaps: [{ from: 20_000, to: 50_000 }] } }],
  ],
  [
    'Writes stopped for up to 49.2 s (39.2 s not observed); none lost',
    [{ lastPause: { ...outage, gaps: [{ from: 20_000, to: outage.to }] } }],
  ],
  [
    'Writes have stopped for up to 9 s (4 s not observed)',
    [{ lastPause: { from: 10_000, to: null, gaps: [{ from: 15_000, to: null }] } }],
  ],
  ['Writes went on, but 1 was lost', [{}, { lost: 1 }]],
  [
    'Writes stopped 2 times, the longest for 49.2 s; none lost',
    [{ earlierPauses: [outage], lastPause: { from: 70_000, to: 71_000 } }],
  ],
  [
    'Writes failed on node-3; none lost',
    [{ clients: [client('node-1', 'acknowledged'), client('node-3', 'failed')] }, {}],
  ],
])('says %s', (title, views) => {
  expect(describeAfter(views)).toBe(title);
});

it('counts the losses from before the lab was opened, and those of a client that was switched off and on', () => {
  const spans = [{ lane: 0, kind: 'lost', from: 10_000, to: 15_000 }] as const;
  expect(describeAfter([{ lost: 37, spans }])).toBe('Writes went on, but 37 were lost');
  expect(describeAfter([{}, { lost: 37 }, { startedAt: 90_000 }])).toBe('Writes went on, but 37 were lost');
});

it('counts a loss that is found after the incident, but not one of later writes', () => {
  const lostAt = (from: number) =>
    ({ lastPause: outage, lost: 2, spans: [{ lane: 0, kind: 'lost', from, to: from }] }) as const;
  expect([20_000, 90_000].map((from) => describeAfter([{ lastPause: outage }, lostAt(from)], 80_000))).toEqual([
    'Writes stopped for 49.2 s; 2 lost',
    'Writes stopped for 49.2 s; none lost',
  ]);
});
