import { expect, it } from 'vitest';
import { withReplicaOverrides } from '../../test/fakes/shared/judged.ts';
import { partitionFaults, linkFaultBetween, buildViewWithLinkFaults } from '../../test/fakes/shared/linked.ts';
import { activeBackup, cluster } from '../../test/fakes/shared/replicas.ts';
import { byPacemaker, membership, syncFrom, twoBackups } from '../../test/fakes/shared/states.ts';
import type { DatabaseView } from '../model/database.ts';
import type { Warning } from '../model/warning.ts';
import type { LinkState } from '../model/link.ts';
import { parseRemedyCommand } from './remedy.ts';
import { listRepairs } from './repairs.ts';

const raft = cluster(['up', 'up', 'up'], true, { ports: { peers: 6643, clients: 6641 } });
const heal = { fix: 'To end this fault: `quorate heal demo`', remedies: [{ do: 'heal' }] };
const about = (code: Warning['code'], node: string, more: Partial<Warning> = {}): Warning => ({
  code,
  message: 'A symptom.',
  remedies: [{ do: 'restart', nodes: [node] }],
  node,
  database: 'nb',
  ...more,
});

it.each([
  [linkFaultBetween(2, 3), 'The link between node-2 and node-3 is cut.'],
  [linkFaultBetween(2, 3, { port: 6643 }), 'The link between node-2 and node-3 is cut on port 6643.'],
  [partitionFaults([2], [1, 3]), 'node-2 is cut off from node-1 and node-3.'],
  [partitionFaults([3], [1, 2]).filter(({ to }) => to === 'node-3'), 'node-3 receives nothing from node-1 and node-2.'],
])('names the cut, and offers to heal it', (links, message) => {
  const lab = buildViewWithLinkFaults([raft], links);
  expect(lab.warnings).toEqual([{ code: 'link/cut', message, ...heal }]);
  expect(listRepairs(lab, [])).toEqual([parseRemedyCommand('quorate heal demo')?.remedy]);
});

it('leaves out what a cut explains, and nothing else', () => {
  const explained = [
    about('replica/unreachable', 'node-3'),
    about('replica/half-connected', 'node-1', { peers: ['node-3'] }),
    about('northd/not-working', 'node-3', { peers: [] }),
  ];
  const others = [about('replica/unreachable', 'node-2'), about('replica/cannot-write', 'node-3')];
  const { warnings } = buildViewWithLinkFaults([raft], linkFaultBetween(1, 3), { warnings: [...explained, ...others] });
  expect(warnings.slice(1)).toEqual(others);
});

it('keeps a symptom of a slow link, but advises no restart', () => {
  const lab = buildViewWithLinkFaults([raft], linkFaultBetween(1, 3, { loss: 40 }), {
    warnings: [about('replica/behind', 'node-3')],
  });
  expect(lab.warnings.map(({ code }) => code)).toEqual(['link/slow', 'replica/behind']);
  expect(listRepairs(lab, [])).toEqual([{ do: 'heal' }]);
});

it('heals a split before it gives up a side, with a caution if a manager would choose the side', () => {
  const warnings = [about('database/split', 'node-1')];
  const split = activeBackup(['active', 'active', 'backup'], 2);
  expect(listRepairs(buildViewWithLinkFaults([split], partitionFaults([1], [2, 3]), { warnings }), [])).toEqual([
    { do: 'heal' },
  ]);
  expect(
    listRepairs(buildViewWithLinkFaults([{ ...split, promotedBy: 'Pacemaker' }], partitionFaults([1], [2, 3])), []),
  ).toEqual([{ do: 'heal', caution: expect.stringContaining('Pacemaker keeps the writes of one') as string }]);
});

it('has a warning for each kind of fault and each port, the cuts first', () => {
  const links = [
    ...linkFaultBetween(1, 2, { loss: 5 }),
    ...linkFaultBetween(2, 3),
    ...linkFaultBetween(1, 3, { port: 22 }),
  ];
  expect(buildViewWithLinkFaults([raft], links).warnings.map(({ code }) => code)).toEqual([
    'link/cut',
    'link/cut',
    'link/slow',
  ]);
});

it('says that a fault ends by itself if all of its links do', () => {
  const timed = linkFaultBetween(1, 2, { until: 5000 });
  expect(buildViewWithLinkFaults([raft], timed).warnings[0]?.fix).toMatch(/^This ends by itself/);
  expect(buildViewWithLinkFaults([raft], [...timed, ...linkFaultBetween(2, 3)]).warnings[0]).toMatchObject(heal);
});

it('only warns against healing if a manager would end a split', () => {
  const first = (view: DatabaseView) => buildViewWithLinkFaults([view], linkFaultBetween(1, 2)).warnings[0];
  expect(first(twoBackups(byPacemaker))).toMatchObject(heal);
  expect(first(activeBackup(['active', 'active'], 1, byPacemaker))?.fix).toContain(
    'Pacemaker chooses which side loses',
  );
});

it('puts healing before the advice for a split only if the cut is between the primaries', () => {
  const warnings = [about('database/split', 'node-1', { fix: 'Rejoin.' })];
  const fixWith = (links: readonly LinkState[]) =>
    buildViewWithLinkFaults([activeBackup(['active', 'active', 'backup'])], links, { warnings }).warnings[1]?.fix;
  expect(fixWith(linkFaultBetween(1, 2))).toMatch(/quorate heal demo.* Rejoin\.$/);
  expect(fixWith(linkFaultBetween(1, 3))).toBe('Rejoin.');
});

it('replaces the warning of a product about a quorum that the cuts have taken', () => {
  const other = about('database/no-quorum', 'node-1', { database: 'sb' });
  const warnings = [about('database/no-quorum', 'node-1'), other];
  expect(
    buildViewWithLinkFaults([cluster(['up', 'up', 'silent'])], linkFaultBetween(1, 2), { warnings }).warnings.slice(1),
  ).toMatchObject([
    {
      code: 'database/no-quorum',
      database: 'nb',
      message: expect.stringContaining('2 of 3 votes. No response from node-3.'),
      remedies: heal.remedies,
    },
    other,
  ]);
});

it.for<[string, DatabaseView, Warning]>([
  [
    'the source of a backup',
    withReplicaOverrides(twoBackups(), { 'node-3': syncFrom('node-2') }),
    about('replica/not-in-sync', 'node-3'),
  ],
  ['a group that needs all links', membership(), about('replica/offline', 'node-3')],
  ['a whole database', raft, { code: 'database/disagreement', message: 'A symptom.' }],
])('a cut between followers explains a symptom about %s', ([, view, warning]) => {
  expect(buildViewWithLinkFaults([view], linkFaultBetween(2, 3), { warnings: [warning] }).warnings).toHaveLength(1);
});

it.for([
  about('replica/not-in-sync', 'node-3'),
  about('client/unreachable', 'node-3'),
  about('replica/half-connected', 'node-3', { peers: ['node-1'] }),
  about('replica/unreachable', 'node-3', { peers: ['node-2'], database: 'sb' }),
])('keeps $code beside an unrelated cut at its node, but advises healing first', (warning) => {
  const { warnings } = buildViewWithLinkFaults([twoBackups()], linkFaultBetween(2, 3), { warnings: [warning] });
  expect(warnings[1]).toEqual({
    ...warning,
    fix: expect.stringContaining('may be the cause'),
    followsFrom: { code: 'link/cut' },
    remedies: heal.remedies,
  });
});
