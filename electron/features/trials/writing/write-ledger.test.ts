import { expect, it } from 'vitest';
import { WriteHistory } from '../write-history.ts';
import { WriteLedger, createWriteCounts } from './write-ledger.ts';

/**
 * Five writes a second for an hour, of which every tenth fails. Each is found on these copies.
 * @returns the most that the ledger has kept
 */
function hourWith(on: readonly string[]) {
  const [ledger, score] = [new WriteLedger(300), createWriteCounts()];
  const most = { watched: 0, spans: 0 };
  for (let n = 1; n <= 18_000; n++) {
    const at = n * 200;
    if (n % 10 === 0) ledger.recordFailed(score, 0, at);
    else
      ledger.recordAcknowledged({
        series: 's',
        n,
        acknowledgedAt: at,
        lane: 0,
        clientCounts: score,
        stream: '',
        replicaNodes: new Set(on),
      });
    if (n % 25 !== 0) continue;
    for (const write of ledger.trackedWrites) write.wasFoundInLastCheck = true;
    ledger.forgetSafeWrites(['a', 'b', 'c'], at);
    most.watched = Math.max(most.watched, ledger.trackedWrites.length);
    most.spans = Math.max(most.spans, ledger.spans.length);
  }
  expect(ledger.total).toEqual({ acknowledged: 16_200, failed: 1800, lost: 0 });
  return most;
}

it('keeps the writes of half a minute if all copies have them', () => {
  expect(hourWith(['a', 'b', 'c'])).toEqual({ watched: 135, spans: 200 });
});

it('keeps more for a copy that is behind, but never all that it may', () => {
  expect(hourWith(['a', 'b']).watched).toBe(270);
});

it('counts writes that were never found as unchecked, not as lost', () => {
  const ledger = new WriteLedger();
  ledger.recordAcknowledged({
    series: 's',
    n: 1,
    acknowledgedAt: 0,
    lane: 0,
    clientCounts: createWriteCounts(),
    stream: '',
    replicaNodes: new Set(),
  });
  ledger.forgetAllWrites();
  expect([ledger.uncheckedCount, ledger.total.lost]).toEqual([1, 0]);
});

it('joins two pauses between which writes did not work for long', () => {
  const { pauses } = new WriteLedger();
  for (const at of [1000, -1200, 3000, -3200, 4000, 9000, -9200, 9400])
    if (at > 0) pauses.recordAcknowledged(at);
    else pauses.recordFailed(-at);
  expect([pauses.latestPause, pauses.longestPauseMs]).toEqual([{ from: 9000, to: 9400 }, 3000]);
  expect(pauses.earlierPauses).toEqual([{ from: 1000, to: 4000 }]);
});

it('shows a pause as ended while its first acknowledged write waits for the results of earlier ones', () => {
  const { pauses } = new WriteLedger();
  pauses.recordAcknowledged(1000);
  pauses.recordFailed(1200);
  expect(pauses.shownPause).toEqual({ from: 1000, to: null });
  pauses.heldBackAcknowledgementAt = 3200;
  expect(pauses.shownPause).toEqual({ from: 1000, to: 3200 });
});

it('a history that forgets still gives each result to its write', () => {
  const history = new WriteHistory();
  const ends = [1, 2, 3].map((n) => history.recordSend(n, 0));
  history.forgetUpTo(2);
  for (const end of ends.toReversed()) end('acknowledged', 5);
  expect([history.sentCount, history.writes]).toMatchObject([3, [{ n: 3, result: 'acknowledged' }]]);
});
