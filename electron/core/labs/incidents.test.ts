import { expect, it } from 'vitest';
import type { StoredIncident } from '../../../shared/model/incident.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import type { LinkState } from '../../../shared/model/link.ts';
import type { WritingView } from '../../../shared/model/writing.ts';
import { buildVerdictInput } from '../../../test/fakes/shared/judged.ts';
import { partitionFaults, linkFaultBetween, buildViewWithLinkFaults } from '../../../test/fakes/shared/linked.ts';
import { cluster } from '../../../test/fakes/shared/replicas.ts';
import { buildWritingView } from '../../../test/fakes/shared/writing.ts';
import { IncidentRecorder } from './incidents.ts';

function opened() {
  const kept = new Map<number, StoredIncident>();
  let now = 0;
  let onView: (view: LabView) => void = () => {};
  let showWriting: (view: WritingView) => void = () => {};
  const watch = (_lab: string, listener: typeof onView) => ((onView = listener), () => {});
  const incidents = new IncidentRecorder(
    { watch, isChangedByOtherProcess: () => false },
    async (one) => void kept.set(one.at, one),
    (_, listener) => {
      showWriting = listener;
      return () => undefined;
    },
    () => now,
  );
  let leave = incidents.track('a');
  return {
    /** Shows the lab with its last nodes killed. */
    see(seconds: number, killed: number, runId: string | null = null) {
      const lab = buildVerdictInput([cluster([0, 1, 2].map((index) => (index < 3 - killed ? 'up' : 'silent')))]);
      const dead = { state: 'stopped', ended: 'killed', since: null };
      const nodes = lab.nodes.map((node, index) => ({ ...node, ...(index >= 3 - killed && dead) }));
      now = seconds * 1000;
      onView({ ...lab, name: 'a', networks: [], nodes, warnings: [], runId, at: now } as unknown as LabView);
    },
    /** Shows a lab of five nodes. */
    seeLinks(seconds: number, links: readonly LinkState[], ...warnings: Warning[]) {
      now = seconds * 1000;
      onView(buildViewWithLinkFaults([cluster(['up', 'up', 'up', 'up', 'up'])], links, { warnings }));
    },
    write: (view: Partial<WritingView>) => showWriting(buildWritingView(view)),
    reopen() {
      leave();
      leave = incidents.track('a');
    },
    kept: () => incidents.flush().then(() => [...kept.values()]),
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
      writes: 'stopped',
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

const ring = [...partitionFaults([1], [3, 4]), ...partitionFaults([2], [4, 5]), ...linkFaultBetween(3, 5)];
const threeSides = [...partitionFaults([1, 2], [3, 4, 5]), ...partitionFaults([3, 4], [5])];
const symptom: Warning = { code: 'replica/unreachable', node: 'node-2', message: 'A symptom.' };
const [asRing, asSides] = ['Links were cut to a ring of 5 nodes', 'Partition node-1, node-2 | node-3, node-4 | node-5'];
const told = (all: readonly StoredIncident[]) => all.map(({ faults }) => faults.map(({ happened }) => happened));

it('begins a new incident with a partition that replaces another, and leaves out the steps between them', async () => {
  const lab = opened();
  lab.seeLinks(0, linkFaultBetween(3, 5));
  lab.seeLinks(1, ring);
  lab.seeLinks(20, [...ring, ...linkFaultBetween(4, 5)]);
  lab.seeLinks(21, threeSides);
  lab.seeLinks(60, linkFaultBetween(1, 3));
  lab.seeLinks(61, []);
  const kept = await lab.kept();
  expect(told(kept)).toEqual([[asRing], [asSides]]);
  expect(kept).toMatchObject([
    { until: 20_000, isRepaired: false, isReplaced: true, writes: 'possible' },
    { at: 20_000, isRepaired: true, writes: 'stopped' },
  ]);
});

it('takes the cuts that are left for a new fault if they stay', async () => {
  const lab = opened();
  lab.seeLinks(0, threeSides);
  for (const seconds of [20, 21, 23, 40]) lab.seeLinks(seconds, ring);
  expect(told(await lab.kept())).toEqual([[asSides], [asRing]]);
});

it('files what servers report after a heal under the partition, and not the next fault under that', async () => {
  const lab = opened();
  lab.seeLinks(0, ring);
  lab.seeLinks(20, []);
  lab.seeLinks(24, [], symptom);
  lab.seeLinks(30, threeSides);
  lab.seeLinks(50, []);
  expect(told(await lab.kept())).toEqual([[asRing], [asSides]]);
});

it('stores nothing for the faults of a trial in another process', async () => {
  const lab = opened();
  for (const seconds of [0, 20]) lab.seeLinks(seconds, ring, { code: 'experiment/running', message: 'It runs.' });
  lab.seeLinks(30, []);
  expect(await lab.kept()).toEqual([]);
});

it('stores what the client has suffered, with the writes that turn out to be lost after the repair', async () => {
  const lab = opened();
  const lastPause = { from: 10_000, to: 26_300 };
  lab.see(10, 1);
  lab.write({ lastPause });
  lab.see(30, 0);
  lab.write({ lastPause, lost: 37 });
  expect(await lab.kept()).toMatchObject([{ isRepaired: true, client: { outages: [lastPause], lost: 37 } }]);
});
