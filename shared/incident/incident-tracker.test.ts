import { expect, it } from 'vitest';
import { buildViewWithLinkFaults, partitionFaults } from '../../test/fakes/shared/linked.ts';
import { activeBackup, cluster } from '../../test/fakes/shared/replicas.ts';
import { withUnobserved } from '../../test/fakes/shared/unobserved.ts';
import type { LabView } from '../model/lab.ts';
import { IncidentTracker } from './incident-tracker.ts';

function track(...views: LabView[]) {
  const tracker = new IncidentTracker();
  views.forEach((view, index) => tracker.observe(view, index * 1000));
  return tracker.incident;
}

/** A lab with node-1 and node-2 in the zone east, and with some nodes killed. */
function withKilled(numbers: readonly number[], database = cluster(['up', 'up', 'up'])): LabView {
  const view = buildViewWithLinkFaults([database], []);
  const nodes = view.nodes.map((node, index) => ({
    ...node,
    zone: index < 2 ? 'east' : 'west',
    ...(numbers.includes(index + 1) && ({ state: 'stopped', ended: 'killed', since: index } as const)),
  }));
  return { ...view, nodes };
}

it('records a zone once, although its nodes go down and come back one by one', () => {
  expect(track(withKilled([1]), withKilled([1, 2]), withKilled([2]))?.faults).toMatchObject([
    { happened: 'east was killed' },
  ]);
});

it('records a promotion as a reaction', () => {
  const incident = track(
    withKilled([], activeBackup(['active', 'backup'])),
    withKilled([1], activeBackup(['dead', 'active'])),
  );
  expect(incident?.reactions).toEqual([{ happened: 'node-2 became the active server', at: 1000 }]);
});

it('records that the side without the leader could not write', () => {
  const view = buildViewWithLinkFaults([cluster(['up', 'up', 'up'])], partitionFaults([1, 2], [3]));
  expect(track(view)).toMatchObject({ writes: 'some', hadSideWithoutWrites: true });
});

it('no longer counts an exit as a fault once it turns out to be a fencing', () => {
  const fencing = { favouredNode: null, fencedNodes: [{ node: 'node-3', by: 'node-1' }], awaitedNodes: [] };
  const cut = buildViewWithLinkFaults([cluster(['up', 'up', 'up'])], partitionFaults([1, 2], [3]));
  const exited = { ...cut, nodes: withKilled([3]).nodes };
  const fenced = { ...exited, databases: cut.databases.map((database) => ({ ...database, fencing })) };
  expect(track(cut, exited, fenced)).toMatchObject({
    faults: [{ kind: 'links' }],
    reactions: [{ happened: 'node-1 fenced node-3' }],
  });
});

const unobserved = withKilled([], withUnobserved(cluster(['up', 'up', 'up']), 'node-2', 'node-3'));
const engineAway: LabView = { ...withKilled([]), warnings: [{ code: 'engine/away', message: 'It is away.' }] };

it.each([unobserved, engineAway])('lets an incident span a gap, and records the gap (%#)', (gap) => {
  const start = [withKilled([1]), gap, gap, gap];
  expect(track(...start)).toMatchObject({ isRepaired: false });
  const spanned = { at: 0, until: 4000, gaps: [{ from: 1000, to: 4000 }] };
  expect(track(...start, withKilled([1]))).toMatchObject({ ...spanned, isRepaired: false });
  expect(track(...start, withKilled([]))).toMatchObject({ ...spanned, isRepaired: true });
});
