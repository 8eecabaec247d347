import { expect, it } from 'vitest';
import { attributeFaults, listUserActs } from '../../../shared/incident/acts.ts';
import { analyseFaults } from '../../../shared/incident/faults.ts';
import type { LabEvent } from '../../../shared/model/event.ts';
import type { HistoryAct, HistoryEntry } from '../../../shared/model/history.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { NodeView } from '../../../shared/model/node.ts';
import type { WritePause } from '../../../shared/model/writing.ts';
import { buildRecorderEvent, nb, sampleRecordingStartedAt } from '../../../test/fakes/renderer/record.ts';
import { buildViewWithLinkFaults, partitionFaults } from '../../../test/fakes/shared/linked.ts';
import { activeBackup, cluster } from '../../../test/fakes/shared/replicas.ts';
import { hasKeptLeader } from './leadership.ts';
import { buildIncidentTimeline } from './timeline.ts';

const at = (seconds: number) => sampleRecordingStartedAt + seconds * 1000;
const did = (seconds: number, verb: HistoryAct['verb'], ...nodes: string[]): HistoryEntry => {
  const times = { startedAt: at(seconds), endedAt: at(seconds + 0.2) };
  return { id: verb, kind: 'action', title: 'Promote', state: 'done', rows: [], act: { verb, nodes }, ...times };
};
const database = (seconds: number, action: string, attributes = {}) =>
  buildRecorderEvent(seconds, 'database', action, nb, attributes);
const leads = (seconds: number, node: string) => database(seconds, 'leader', { node });
const opened = (seconds: number) => buildRecorderEvent(seconds, 'recorder', 'start', 'a');
const killed = (seconds: number) => ({ state: 'stopped', ended: 'killed', since: at(seconds) }) as const;
const before = [opened(0), leads(1, 'node-1')];
const failover = (seconds: number) => [...before, database(10.1, 'no-leader'), leads(10 + seconds, 'node-2')];
const kill = did(10, 'kill', 'node-1');
const raft = { ...cluster(['up', 'up', 'up']), electionTimer: 16_000 };

function buildLab(nodes: readonly Partial<NodeView>[], more: Partial<LabView> = {}): LabView {
  const view = { ...buildViewWithLinkFaults([raft], []), ...more };
  return { ...view, nodes: view.nodes.map((node, index) => ({ ...node, ...nodes[index] })), at: at(1000) };
}

function build(lab: LabView, events: LabEvent[], history: HistoryEntry[] = [], ...writePauses: WritePause[]) {
  const acts = listUserActs(history, lab.at);
  const faults = attributeFaults(lab, analyseFaults(lab, events).faults, acts, events);
  return buildIncidentTimeline({ lab, events, acts, faults, writePauses, writtenDatabase: 'nb' });
}

const tell = (...input: Parameters<typeof build>) =>
  build(...input).map(({ icon, afterMs, text, warnings }) => {
    const offset = afterMs === undefined ? '-' : `+${afterMs / 1000}`;
    return `${typeof icon === 'number' ? icon : offset} ${warnings?.[0]?.message ?? text}`;
  });

it('tells a kill, the outage and the takeover, with the timer that explains the wait', () => {
  expect(build(buildLab([killed(10)]), failover(16), [kill], { from: at(9.9), to: at(27) })).toMatchObject([
    { icon: 1, text: 'You killed node-1', details: ['It was the leader.'] },
    { text: 'Writes stopped', afterMs: 0, areWritesFailing: true },
    { text: 'OVN NB lost its leader', afterMs: 200 },
    { text: 'node-2 became the leader' },
    {
      text: 'Writes resumed',
      afterMs: 17_100,
      areWritesFailing: false,
      explanation: { ms: 17_100, text: expect.stringMatching(/timer of OVN NB is 16\ss/) },
    },
  ]);
});

it.each([
  ['nb', ['It was the leader of OVN NB.']],
  ['other', []],
])('names only the roles that a past fault of the database %s has affected', (id, details) => {
  const lab = buildLab([], { databases: [raft, { ...raft, id: 'other', short: 'Other' }] });
  const warnings = [{ code: 'replica/blocked', node: 'node-1', database: id, message: 'Blocked.' } as const];
  const faults = analyseFaults({ ...lab, warnings }, []).faults.map((one) => ({ ...one, at: at(9), endedAt: at(20) }));
  const input = { lab, events: before, acts: [], faults, writePauses: [], writtenDatabase: 'nb' };
  expect(buildIncidentTimeline(input)[0]?.details).toEqual(details);
});

it.each([
  ['is kept', before, true],
  ['has changed', [opened(0), leads(1, 'node-2'), leads(12, 'node-1')], false],
  ['was not observed at the fault', [opened(11), leads(12, 'node-1')], false],
])('knows whether a repair can follow a failover if the leader %s', (_words, events, isKept) => {
  const { faults } = analyseFaults(buildLab([{}, killed(10)]), events);
  expect(hasKeptLeader(raft, events, faults)).toBe(isKept);
});

const listExplainedMs = (...input: Parameters<typeof build>) =>
  build(...input).flatMap(({ explanation }) => explanation?.ms ?? []);

it('gives no reason for an outage that is much longer than the failover', () => {
  expect(listExplainedMs(buildLab([killed(10)]), failover(16), [kill], { from: at(10), to: at(59) })).toEqual([]);
});

it('does not explain a quick takeover in one database while the written one still waits', () => {
  const waiting = { ...cluster(['silent', 'up', 'up'], false), electionTimer: 16_000 };
  const lab = buildLab([killed(10)], { databases: [waiting, { ...raft, id: 'other', electionTimer: 1000 }] });
  const other = [leads(1, 'node-1'), leads(11.3, 'node-2')].map((event) => ({ ...event, actor_id: 'other' }));
  expect(listExplainedMs(lab, [...before, ...other], [kill])).toEqual([]);
  expect(listExplainedMs(lab, [...failover(16), ...other], [kill])).toEqual([16_000]);
});

it('does not explain the election of a manager while the cut-off leader of the written database still leads', () => {
  const manager = { ...raft, id: 'manager', electionTimer: 1000 };
  const lab = buildLab([], {
    ...buildViewWithLinkFaults([raft], partitionFaults([1], [2, 3])),
    databases: [raft, manager],
  });
  const elections = [leads(1, 'node-1'), leads(11.3, 'node-2')].map((event) => ({ ...event, actor_id: 'manager' }));
  expect(listExplainedMs(lab, [...before, ...elections], [did(10, 'partition')])).toEqual([]);
});

it('gives the duration of an outage that began later than its cause', () => {
  expect(tell(buildLab([killed(10)]), [], [kill], { from: at(12), to: at(15) }).slice(1)).toEqual([
    '+2 Writes stopped',
    '+5 Writes resumed after 3.0\u00A0s',
  ]);
});

it('does not say that the stop of a lab has stopped a node that was killed before', () => {
  const stopped = { ...killed(61), ended: 'stopped' } as const;
  expect(tell(buildLab([killed(10), stopped]), [], [kill, did(60, 'stop', 'node-1', 'node-2')])).toEqual([
    '1 You killed node-1',
    '2 You stopped node-2',
  ]);
});

it("tells a manager's second primary as its reaction to a disconnected one", () => {
  const split = activeBackup(['cut', 'active', 'backup'], 2, { promotedBy: 'Sentinel' });
  const warnings = [{ code: 'database/split', message: 'OVN NB is split.', database: 'nb' }] as const;
  const events = [
    opened(0),
    database(1, 'active', { node: 'node-1' }),
    buildRecorderEvent(10, 'node', 'cut', 'node-1'),
    database(15, 'split', { nodes: 'node-1, node-2', was: '' }),
  ];
  const lab = buildLab([{ cut: true }], { databases: [split], warnings });
  expect(tell(lab, events, [did(10, 'cut', 'node-1')])).toEqual([
    '1 You disconnected node-1',
    '+5 node-2 became a second active copy',
  ]);
});

it('does not take a later election for the failover of a leader that the fault has not hit', () => {
  const lab = buildLab([], buildViewWithLinkFaults([raft], partitionFaults([2], [3])));
  const link = [did(10, 'partition')];
  expect(listExplainedMs(lab, [opened(0), leads(1, 'node-2'), leads(26, 'node-3')], link)).toEqual([16_000]);
  expect(listExplainedMs(lab, [...before, leads(20, 'node-2'), leads(26, 'node-3')], link)).toEqual([]);
});

it('keeps the outage when a shorter one follows it', () => {
  const [outage, blip] = [
    { from: at(10), to: at(27) },
    { from: at(40), to: at(41) },
  ];
  const rows = tell(buildLab([killed(10)]), failover(16), [kill], outage, blip);
  expect(rows.filter((row) => row.includes('Writes'))).toEqual(['+0 Writes stopped', '+17 Writes resumed']);
});

it('does not blame a fault for an outage that began long before it', () => {
  const rows = tell(buildLab([killed(10)]), failover(16), [kill], { from: at(3), to: at(27) });
  expect(rows.filter((row) => row.includes('Writes'))).toEqual(['+17 Writes resumed after 24.0\u00A0s']);
});

it('has a takeover above the first write after it, even if the client noticed it first', () => {
  const rows = tell(buildLab([killed(10)]), failover(16.5), [kill], { from: at(10), to: at(26) });
  expect(rows.slice(-2)).toEqual(['+15.999 node-2 became the leader', '+16 Writes resumed']);
});

it('explains no wait by a timer that is unknown, or that cannot have expired', () => {
  const withoutTimer = buildLab([killed(10)], { databases: [{ ...raft, electionTimer: null }] });
  for (const rows of [build(withoutTimer, failover(16)), build(buildLab([killed(10)]), failover(2))])
    expect(rows.map((row) => 'explanation' in row)).toEqual([false, false, false]);
});

it('does not blame the user for an exit long after their kill, or after a kill that failed', () => {
  expect(tell(buildLab([killed(60)]), [], [kill])).toEqual(['1 node-1 was killed']);
  expect(tell(buildLab([killed(10)]), [], [{ ...kill, state: 'failed' }])).toEqual(['1 node-1 was killed']);
});

it('tells the kill of a zone once', () => {
  const lab = buildLab([{ ...killed(10), zone: 'east' }, { ...killed(11), zone: 'east' }, { zone: 'west' }]);
  expect(tell(lab, [], [kill, did(11, 'kill', 'node-2')])).toEqual(['1 You killed east']);
});

it('puts a crash down to a wipe, unless the server has worked since', () => {
  const lab = buildLab([], { warnings: [{ code: 'replica/crashing', node: 'node-2', message: 'It crashes.' }] });
  const wipe = [did(10, 'wipe', 'node-2')];
  expect(tell(lab, before, wipe)).toEqual(['1 You wiped the data of node-2', '- node-1 is still the leader']);
  const relapse = database(900, 'server', { node: 'node-2', was: 'responding', is: 'stopped' });
  expect(tell(lab, [relapse], wipe)).toEqual(['1 It crashes.']);
});

it('has a partition from before the lab was opened above its fencing, and invents no takeover', () => {
  const fencing = { favouredNode: null, fencedNodes: [{ node: 'node-3', by: 'node-1' }], awaitedNodes: [] };
  const lab = buildLab(
    [{}, {}, killed(15)],
    buildViewWithLinkFaults([{ ...raft, fencing }], partitionFaults([3], [1, 2])),
  );
  expect(tell(lab, [opened(50), leads(51, 'node-1')], [did(10, 'partition')])).toEqual([
    '1 You cut node-3 off from node-1 and node-2',
    '+5 node-1 fenced node-3',
  ]);
});

it('counts a promotion by hand from that act, and calls it no failover', () => {
  const input: Parameters<typeof build> = [buildLab([killed(10)]), failover(52), [kill, did(60, 'other', 'node-2')]];
  expect(tell(...input).slice(2)).toEqual(['- You ran "Promote"', '+2 node-2 became the leader']);
  expect(listExplainedMs(...input)).toEqual([]);
});

it('shows at most five reactions', () => {
  const elections = Array.from({ length: 20 }, (_, index) => leads(20 + 5 * index, `node-${2 + (index % 2)}`));
  expect(tell(buildLab([killed(10)]), [...before, ...elections])).toHaveLength(6);
});

it('keeps the partition that has led to a split, but nothing from before the lab was last well', () => {
  const warnings = [{ code: 'database/split', database: 'nb', message: 'It is split.' }] as const;
  const events = [
    buildRecorderEvent(1, 'node', 'die', 'node-1'),
    buildRecorderEvent(5, 'node', 'start', 'node-1'),
    buildRecorderEvent(20, 'link', 'change', 'Partition a | b', { is: 'cut' }),
    database(30, 'split', { was: 'node-1' }),
    buildRecorderEvent(40, 'link', 'heal', 'all links', { is: '' }),
  ];
  expect(tell(buildLab([], { databases: [activeBackup(['active', 'active'])], warnings }), events)).toEqual([
    '- Partition a | b',
    '1 It is split.',
    '- Links healed',
  ]);
});

it('does not blame a recent wipe for a fault after the server has come back', () => {
  const lab = buildLab([], { warnings: [{ code: 'member/clock', node: 'node-2', message: 'Its clock is off.' }] });
  const back = database(960, 'server', { node: 'node-2', was: 'stopped', is: 'responding' });
  expect(tell(lab, [back], [did(950, 'wipe', 'node-2')])).toContain('1 Its clock is off.');
});

it('begins a new incident with a fault that the user injects just after a repair', () => {
  const node = (seconds: number, action: string) => buildRecorderEvent(seconds, 'node', action, 'node-3');
  const events = [...before, node(4, 'pause'), node(8, 'unpause'), node(10, 'cut')];
  const history = [did(4, 'pause', 'node-3'), did(8, 'resume', 'node-3'), did(10, 'cut', 'node-3')];
  expect(tell(buildLab([{}, {}, { cut: true }]), events, history)).toEqual([
    '1 You disconnected node-3',
    '- node-1 is still the leader',
  ]);
});

it('does not call it a takeover when a disconnected node elects itself', () => {
  const events = [...before, buildRecorderEvent(10, 'node', 'cut', 'node-3'), leads(12, 'node-3'), leads(14, 'node-2')];
  expect(tell(buildLab([{}, {}, { cut: true }]), events, [did(10, 'cut', 'node-3')])).toEqual([
    '1 You disconnected node-3',
    '+4 node-2 became the leader',
  ]);
});

it('names the databases that have got a second primary, once', () => {
  const nbSplit = activeBackup(['cut', 'active', 'backup'], 2, { promotedBy: 'Pacemaker' });
  const databases = [nbSplit, { ...nbSplit, id: 'sb', short: 'OVN SB' }];
  const events = [
    opened(0),
    ...databases.map(({ id }) => ({ ...database(1, 'active', { node: 'node-1' }), actor_id: id })),
    buildRecorderEvent(10, 'node', 'cut', 'node-1'),
    ...databases.map(({ id }) => ({ ...database(15, 'split', { nodes: 'node-1, node-2' }), actor_id: id })),
  ];
  expect(tell(buildLab([{ cut: true }], { databases }), events, [did(10, 'cut', 'node-1')])).toEqual([
    '1 You disconnected node-1',
    '+5 node-2 became a second active copy of OVN NB and OVN SB',
  ]);
});

it('tells no election within one term', () => {
  const leadsIn = (seconds: number, term: string) => database(seconds, 'leader', { node: 'node-1', term });
  const lastRow = (term: string) =>
    tell(buildLab([{}, killed(10)]), [opened(0), leadsIn(1, '2'), database(11, 'no-leader'), leadsIn(15, term)]).at(-1);
  expect(['2', '3'].map(lastRow)).toEqual(['+5 node-1 is still the leader', '+5 node-1 became the leader again']);
});

it('shows the gap in an outage, and explains no timer by it', () => {
  const lab = buildLab([killed(10)]);
  const events = failover(16);
  const gaps = [{ from: at(12), to: at(24) }];
  const { faults } = analyseFaults(lab, events);
  const writePauses = [{ from: at(9.9), to: at(27), gaps }];
  const rows = buildIncidentTimeline({ lab, events, acts: [], faults, writePauses, gaps, writtenDatabase: 'nb' });
  expect(rows.map(({ text }) => text.replaceAll('\u00A0', ' '))).toEqual(
    expect.arrayContaining([
      'Quorate could not observe all nodes for 12 s',
      'Writes resumed after 17.1 s (12.0 s not observed)',
    ]),
  );
  expect(rows.filter(({ explanation }) => explanation !== undefined)).toEqual([]);
});
