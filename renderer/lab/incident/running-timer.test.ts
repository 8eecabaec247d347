import { expect, it } from 'vitest';
import type { AttributedFault } from '../../../shared/incident/acts.ts';
import { buildRecorderEvent, nb, sampleRecordingStartedAt } from '../../../test/fakes/renderer/record.ts';
import { buildViewWithLinkFaults } from '../../../test/fakes/shared/linked.ts';
import { activeBackup } from '../../../test/fakes/shared/replicas.ts';
import { KnownTimeouts, listFailoverWaits } from './running-timer.ts';

const at = sampleRecordingStartedAt + 10_000;
const kill: AttributedFault = {
  key: '',
  kind: 'node',
  nodes: ['node-1'],
  stateText: '',
  eventText: '',
  at,
  warnings: [],
};
const events = [buildRecorderEvent(1, 'database', 'active', nb, { node: 'node-1' })];

it.each([
  [{ promotedBy: 'Patroni' }, [{ timer: { name: expect.stringMatching(/of Patroni$/), startedAt: at, ms: 20_000 } }]],
  [{}, []],
])('names the timer that only the lost primary has reported, if a manager takes over: %o', (manager, waits) => {
  const timeouts = new KnownTimeouts();
  const view = (states: Parameters<typeof activeBackup>[0], more = {}) =>
    timeouts.complete(
      buildViewWithLinkFaults([{ ...activeBackup(states), electionTimer: null, ...manager, ...more }], []),
    );
  view(['active', 'backup'], { failureTimeoutMs: 20_000 });
  expect(listFailoverWaits(view(['dead', 'backup']), [kill], events, 'nb')).toMatchObject(waits);
});
