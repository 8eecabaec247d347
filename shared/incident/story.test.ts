import { expect, it } from 'vitest';
import { buildViewWithLinkFaults, partitionFaults } from '../../test/fakes/shared/linked.ts';
import { cluster } from '../../test/fakes/shared/replicas.ts';
import { withUnobserved } from '../../test/fakes/shared/unobserved.ts';
import { buildWritingView } from '../../test/fakes/shared/writing.ts';
import type { LabView } from '../model/lab.ts';
import type { Warning } from '../model/warning.ts';
import type { WritingView } from '../model/writing.ts';
import { computeVerdict } from '../verdict/verdict.ts';
import { attributeFaults, type UserAct } from './acts.ts';
import { analyseFaults, formatFaultsTitle } from './faults.ts';
import { advanceStory, isLongEnoughToStore, type Story } from './story.ts';

const healthy = { ...buildViewWithLinkFaults([cluster(['up', 'up', 'up'])], []), createdAt: 0 };
const degraded = { ...healthy, databases: [cluster(['up', 'up', 'silent'])] };
const down = (...names: string[]): LabView => ({
  ...degraded,
  nodes: healthy.nodes.map((node, index) => ({
    ...node,
    zone: index === 0 ? 'west' : 'east',
    ...(names.includes(node.name) && ({ state: 'stopped', ended: 'killed', since: 1000 } as const)),
  })),
});
const stopped: Warning = { code: 'replica/stopped', node: 'node-3', message: 'It is stopped.' };
const failed = { ...degraded, warnings: [stopped] };
const catchingUp: LabView = {
  ...degraded,
  warnings: [{ ...stopped, recoversFrom: 'start' }],
  recovering: [{ node: 'node-3', from: 'start', since: 0, until: 60_000 }],
};

/** Returns the phase and the faults after each view. The views are `stepMs` apart. */
function play(
  views: readonly LabView[],
  { stepMs = 3000, acts = [] as readonly UserAct[], writing = [] as readonly WritingView[] } = {},
) {
  let story: Story | null = null;
  return views.map((shown, index) => {
    const view = { ...shown, at: (index + 1) * stepMs };
    const pastActs = acts.filter(({ at }) => at <= view.at);
    const faults = attributeFaults(view, analyseFaults(view, []).faults, pastActs, []);
    const verdict = computeVerdict(view, view.at);
    story = advanceStory(story, {
      view,
      faults,
      acts: pastActs,
      verdict,
      writing: writing[index] ?? null,
      now: view.at,
    });
    return story && `${story.phase}: ${story.faults.map((one) => one.pastText ?? one.eventText).join(', ')}`;
  });
}

it('keeps a fault through its repair until the lab has stayed healthy, and replaces it by the next', () => {
  expect(play([healthy, down('node-3'), degraded, catchingUp, healthy, healthy, healthy, down('node-1')])).toEqual([
    null,
    'fault: node-3 was killed',
    ...Array<string>(3).fill('recovering: node-3 was killed'),
    ...Array<string>(2).fill('recovered: node-3 was killed'),
    'fault: node-1 was killed',
  ]);
});

it('does not call a healthy lab recovered while its client still fails', () => {
  const writing = [null, null, null, null, 13_000, 13_000, 13_000].map((to) =>
    buildWritingView({ lastPause: { from: 3000, to } }),
  );
  const phases = play([down('node-3'), ...Array<LabView>(6).fill(healthy)], { writing }).map(
    (one) => one?.split(':')[0],
  );
  expect(phases).toEqual(['fault', ...Array<string>(5).fill('recovering'), 'recovered']);
});

it('does not promise that Results has a fault of one second', () => {
  const story = { startedAt: 0, faults: [], phase: 'recovered', healthyAt: 5000, client: null, gaps: [] } as const;
  expect([1000, 2000].map((repairedAt) => isLongEnoughToStore({ ...story, repairedAt }))).toEqual([false, true]);
});

it('adds what else breaks during the recovery', () => {
  expect(play([down('node-3'), catchingUp, failed]).at(-1)).toBe('fault: node-3 was killed, It is stopped');
});

it('gives up waiting for a lab that stays unhealthy', () => {
  expect(play([down('node-3'), degraded, degraded, degraded], { stepMs: 40_000 }).slice(2)).toEqual([
    'recovering: node-3 was killed',
    'fault: node-3 was killed',
  ]);
});

it('keeps a zone as one fault while its nodes go down and come back one by one', () => {
  expect(play([down('node-2'), down('node-2', 'node-3'), down('node-3'), degraded]).slice(1)).toEqual([
    'fault: east was killed',
    'fault: east was killed',
    'recovering: east was killed',
  ]);
});

it('keeps a partition as it was made while its links heal one by one', () => {
  const links = partitionFaults([3], [1, 2]);
  const views = [links, links.slice(1), []].map((left) => ({
    ...buildViewWithLinkFaults(healthy.databases, left),
    createdAt: 0,
  }));
  const act = (verb: UserAct['verb'], at: number): UserAct => ({ verb, nodes: [], title: '', at, endedAt: at });
  expect(play(views, { acts: [act('partition', 0), act('heal', 5000)] })).toEqual([
    'fault: node-3 was cut off',
    'fault: node-3 was cut off',
    'recovering: node-3 was cut off',
  ]);
});

it('forgets a warning that was gone at once, and tells no fault of a run', () => {
  expect(play([failed, healthy], { stepMs: 500 })).toEqual(['fault: It is stopped', null]);
  expect(play([{ ...down('node-3'), runId: 'run-1' }, healthy])).toEqual([null, null]);
});

it('forgets the story of a lab that was restored', () => {
  expect(play([down('node-3'), { ...healthy, createdAt: 4000 }]).at(-1)).toBeNull();
});

it('counts what is wrong with a stopped node as a part of its fault', () => {
  const { nodes } = down('node-1', 'node-2', 'node-3');
  const warnings = nodes.map(({ name }): Warning => ({
    code: 'replica/stale-membership',
    node: name,
    message: 'Stale.',
  }));
  const lab = { ...degraded, nodes: nodes.map((node) => ({ ...node, zone: node.name })), warnings };
  const { faults } = analyseFaults(lab, []);
  expect([formatFaultsTitle(faults, nodes), faults.flatMap((fault) => fault.warnings)]).toEqual([
    'node-1, node-2 and node-3 are down',
    warnings,
  ]);
});

it('forgets the bare headline once its cause is known', () => {
  const unexplained: LabView = { ...degraded, warnings: [{ code: 'lab/at-risk', message: 'Cannot lose a node.' }] };
  expect(play([unexplained, unexplained, unexplained, failed]).at(-1)).not.toContain('Cannot lose');
});

it('tells a wipe once, although its node is first down, and its server then lacks the data', () => {
  const wipe: UserAct = { verb: 'wipe', nodes: ['node-3'], title: '', at: 500, endedAt: 4000 };
  expect(play([down('node-3'), failed], { acts: [wipe] }).at(-1)).toBe('fault: It is stopped');
  expect(play([down('node-3'), degraded, failed], { acts: [wipe] }).at(-1)).toBe('fault: It is stopped');
});

it('neither begins nor ends a story while replicas are unobserved', () => {
  const unobserved = { ...healthy, databases: [withUnobserved(cluster(['up', 'up', 'up']), 'node-3')] };
  const [before, during, inGap] = play([unobserved, failed, unobserved]);
  expect([before, inGap]).toEqual([null, during]);
});
