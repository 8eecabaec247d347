import { expect, it } from 'vitest';
import type { StoredIncident } from '../../shared/model/incident.ts';
import type { LabView } from '../../shared/model/lab.ts';
import { labOf } from '../../test/fakes/shared/judged.ts';
import { cluster } from '../../test/fakes/shared/replicas.ts';
import { Incidents } from './incidents.ts';

function opened() {
  const kept = new Map<number, StoredIncident>();
  let now = 0;
  let onView: (view: LabView) => void = () => {};
  const watch = (_lab: string, listener: typeof onView) => ((onView = listener), () => {});
  const incidents = new Incidents(
    { watch },
    async (one) => void kept.set(one.at, one),
    () => now,
  );
  let leave = incidents.follow('a');
  return {
    /** Shows the lab with its last nodes killed. */
    see(seconds: number, killed: number, runId: string | null = null) {
      const lab = labOf([cluster([0, 1, 2].map((index) => (index < 3 - killed ? 'up' : 'silent')))]);
      const dead = { state: 'stopped', ended: 'killed', since: null };
      const nodes = lab.nodes.map((node, index) => ({ ...node, ...(index >= 3 - killed && dead) }));
      now = seconds * 1000;
      onView({ ...lab, name: 'a', nodes, warnings: [], runId, at: now } as unknown as LabView);
    },
    reopen() {
      leave();
      leave = incidents.follow('a');
    },
    kept: () => incidents.written().then(() => [...kept.values()]),
  };
}

it('stores the faults of an incident, and for how long each headline was shown', async () => {
  const lab = opened();
  for (const [seconds, killed] of [
    [0, 0],
    [10, 1],
    [15, 2],
    [35, 1],
    [36, 0],
    [90, 0],
  ] as const)
    lab.see(seconds, killed);
  expect(await lab.kept()).toMatchObject([
    {
      at: 10_000,
      until: 36_000,
      isRepaired: true,
      faults: [
        { happened: 'node-3 was killed', at: 10_000 },
        { happened: 'node-2 was killed', at: 15_000 },
      ],
      headlines: [
        { ground: 'warn', ms: 6000 },
        { ground: 'danger', ms: 20_000 },
      ],
    },
  ]);
});

it('stores nothing for a moment of trouble, or for the faults of a trial', async () => {
  const lab = opened();
  lab.see(1, 1);
  lab.see(2, 0);
  lab.see(10, 1, 'run-1');
  lab.see(20, 1, 'run-1');
  lab.see(30, 0);
  expect(await lab.kept()).toEqual([]);
});

it('does not count the time in which the lab was closed, and does not guess when it was repaired', async () => {
  const lab = opened();
  lab.see(0, 1);
  lab.see(5, 1);
  lab.reopen();
  lab.see(100, 1);
  lab.see(103, 1);
  lab.reopen();
  lab.see(200, 0);
  expect(await lab.kept()).toMatchObject([{ until: 103_000, isRepaired: false, headlines: [{ ms: 8000 }] }]);
});
