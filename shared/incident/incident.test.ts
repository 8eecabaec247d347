import { describe, expect, test } from 'vitest';
import { buildVerdictInput, notReplicating, withReplicaOverrides } from '../../test/fakes/shared/judged.ts';
import { linkFaultBetween, partitionFaults, buildViewWithLinkFaults } from '../../test/fakes/shared/linked.ts';
import { activeBackup, cluster } from '../../test/fakes/shared/replicas.ts';
import type { Replica } from '../model/replica.ts';
import type { LabEvent } from '../model/event.ts';
import type { NodeView } from '../model/node.ts';
import type { Warning } from '../model/warning.ts';
import type { ActionInfo } from '../model/recipe.ts';
import type { VerdictInput } from '../verdict/verdict-types.ts';
import type { Remedy } from '../verdict/remedy.ts';
import { listRepairs } from '../verdict/repairs.ts';
import { computeVerdict } from '../verdict/verdict.ts';
import { describeRepairCost, listPromotionsBeyondCut } from './cost.ts';
import { analyseFaults, formatFaultsTitle } from './faults.ts';
import { listIncidentRisks } from './risks.ts';

describe('faults', () => {
  const killed = (since: number) => ({ state: 'stopped', ended: 'killed', since }) as const;
  const warning = (code: Warning['code'], node?: string, more: Partial<Warning> = {}): Warning => ({
    code,
    message: `${code}.`,
    ...(node === undefined ? {} : { node }),
    ...more,
  });
  const lab = (nodes: readonly Partial<NodeView>[], ...warnings: Warning[]) => ({
    nodes: nodes.map((node, at) => ({ name: `node-${at + 1}`, state: 'running', cut: false, ...node }) as NodeView),
    databases: [cluster(['up', 'up', 'up'])],
    networks: [],
    warnings,
    at: 100_000,
  });
  const event = (type: LabEvent['type'], action: string, name: string, at: number, attributes = {}): LabEvent => ({
    timestamp: new Date(at).toISOString(),
    type,
    action,
    actor_id: name,
    actor_name: name,
    attributes,
  });
  const told = (of: Parameters<typeof analyseFaults>[0], events: readonly LabEvent[] = []) => {
    const { faults, explainedWarnings } = analyseFaults(of, events);
    return [faults.map(({ eventText, at }) => `${eventText} ${at ?? '?'}`), explainedWarnings.map(({ code }) => code)];
  };

  test('a kill and a full disk are two faults, and the rest follows from them', () => {
    const broken = lab(
      [killed(5000), {}, {}],
      warning('database/no-quorum', undefined, { database: 'nb' }),
      warning('node/away', 'node-1'),
      warning('replica/offline', 'node-1'),
      warning('replica/cannot-write', 'node-3', { database: 'nb' }),
      warning('replica/cannot-write', 'node-3', { database: 'sb' }),
      warning('replica/unreachable', 'node-2', { database: 'nb' }),
    );
    broken.databases = [cluster(['silent', 'up', 'up'])];
    expect(told(broken)).toEqual([
      ['node-1 was killed 5000', 'node-3 cannot write ?'],
      ['database/no-quorum', 'replica/offline', 'replica/unreachable'],
    ]);
    expect(formatFaultsTitle(analyseFaults(broken, []).faults, broken.nodes)).toBe('2 faults at once');
  });

  test('a server that hangs is not hidden behind bad links', () => {
    const behind = warning('replica/behind', 'node-1', { followsFrom: { code: 'link/slow' } });
    const warnings = [warning('link/slow'), behind, warning('replica/stopped', 'node-3')];
    expect(told(lab([{}, {}, {}], ...warnings), [event('link', 'change', 'links', 7000)])).toEqual([
      ['link/slow 7000', 'replica/stopped ?'],
      ['replica/behind'],
    ]);
  });

  test('faults are numbered by their time, and a past view does not know later events', () => {
    const events = [event('node', 'cut', 'node-3', 2000), event('node', 'cut', 'node-3', 200_000)];
    expect(told(lab([killed(9000), { state: 'paused', since: 4000 }, { cut: true }]), events)[0]).toEqual([
      'node-3 was disconnected 2000',
      'node-2 was paused 4000',
      'node-1 was killed 9000',
    ]);
  });

  test('a symptom or an effect that nothing explains is the fault', () => {
    expect(told(lab([{}, {}], warning('lab/at-risk'), warning('replica/not-in-sync', 'node-2')))).toEqual([
      ['node-2 does not replicate ?'],
      [],
    ]);
    expect(told(lab([{}], warning('database/no-active', undefined, { database: 'nb' })))[0]).toEqual([
      'OVN NB accepts no writes ?',
    ]);
  });

  test('a split stays a fault of its own beside a cut', () => {
    const split = {
      ...lab([{ cut: true }, {}], warning('database/split', undefined, { database: 'nb' })),
      databases: [activeBackup(['active', 'active'])],
    };
    expect(told(split)).toEqual([['node-1 was disconnected ?', 'node-1 and node-2 are active ?'], []]);
    const promotion = event('database', 'split', 'nb', 8000, { nodes: 'node-1, node-2', was: 'node-1' });
    expect(told(split, [promotion])[0]).toContain('node-2 became a second active copy 8000');
  });

  test('a partition keeps its time when a node starts or the lab is opened again, and has none if it was found', () => {
    const links = (at: number, is: string) => event('link', 'change', 'links', at, { is });
    const opened = (at: number) => event('recorder', 'start', 'a', at);
    const since = (...events: LabEvent[]) => analyseFaults(lab([{}], warning('link/cut')), events).faults[0]?.at;
    const [made, start] = [links(7000, 'all'), event('node', 'start', 'node-1', 30_000)];
    expect([
      since(made, start, links(30_100, 'some'), links(31_000, 'all')),
      since(made, opened(50_000), links(50_100, 'all')),
      since(made, start, links(33_000, 'others')),
      since(made, links(60_000, 'others'), links(63_000, 'all')),
      since(opened(6900), made),
    ]).toEqual([7000, 7000, 33_000, 63_000, null]);
  });

  test('a warning of a product names its fault in its own words', () => {
    const own = warning('tunnel/down', 'node-1', { message: 'The tunnel of node-1 is down. Packets are lost.' });
    expect(told(lab([{}], own))[0]).toEqual(['The tunnel of node-1 is down ?']);
  });

  test('many nodes in one state are one fault, and a removed one is none', () => {
    const nodes = [...Array.from({ length: 9 }, () => killed(1000)), { ...killed(1), outside: true } as const];
    expect(told(lab(nodes))[0]).toEqual(['node-1, node-2, node-3 and 6 others were killed 1000']);
  });

  test('a zone that fails at once is one fault, and the placement of its voters is none', () => {
    const east = (since: number) => ({ ...killed(since), zone: 'east' });
    const placement = warning('database/one-domain');
    expect(told(lab([east(1200), east(1000), { zone: 'west' }], placement))).toEqual([['east was killed 1000'], []]);
    const oneByOne = lab([east(1000), east(90_000), { zone: 'west' }]);
    expect(formatFaultsTitle(analyseFaults(oneByOne, []).faults, oneByOne.nodes)).toBe('node-1 and node-2 are down');
    expect(analyseFaults(lab([{}], placement), [])).toMatchObject({ faults: [], notes: [] });
  });

  test('the pause of a snapshot is no fault, but what was wrong before stays', () => {
    const { nodes, databases } = lab([killed(1000), {}]);
    const saving = { before: { state: 'complete', nodes, databases } } as const;
    expect(told({ ...lab([killed(1000), { state: 'paused' }]), saving })[0]).toEqual(['node-1 was killed 1000']);
  });
});

test('what is at risk: the next loss, writes without a copy, and the sides of a split', () => {
  const risks = (lab: VerdictInput) => listIncidentRisks(lab, computeVerdict(lab, 0));
  expect(risks(buildVerdictInput([cluster(['up', 'up', 'up'])]))).toEqual([]);
  expect(risks(buildVerdictInput([cluster(['up', 'up', 'silent'])], ['node-3']))).toEqual([
    'Writes can stop if node-1 or node-2 fails.',
  ]);
  expect(
    risks(
      buildVerdictInput([withReplicaOverrides(activeBackup(['active', 'backup']), { 'node-2': notReplicating })]),
    )[0],
  ).toBe('No other replica gets the writes of node-1. If it is replaced now, they are lost.');
  expect(risks(buildVerdictInput([activeBackup(['active', 'active'])]))).toEqual([
    'node-1 and node-2 each accept writes. Only those of one can be kept.',
  ]);
});

test('a repair has a cost if it can lose writes or split the lab', () => {
  const actions = [
    { id: 'promote', promotes: { ends: ['responding'] } },
    { id: 'rejoin', repairs: 'old primary', loses: 'With Force, its own writes.' },
    { id: 'recover', loses: 'What only the others have.' },
    { id: 'follow', repairs: 'old primary', cannotHoldWrites: true },
  ] as unknown as ActionInfo[];
  const dead = buildVerdictInput([activeBackup(['dead', 'backup'])], ['node-1']);
  const cost = (remedy: Remedy, lab = dead) => describeRepairCost(lab, remedy, actions);
  const promote = { do: 'action', action: 'promote', node: 'node-2' } as const;
  const rejoin = { do: 'action', action: 'rejoin', node: 'node-1', backAs: 'standby' } as const;
  expect([
    cost({ do: 'start', nodes: ['node-1'] }),
    cost({ do: 'action', action: 'rejoin', node: 'node-1' }),
    cost(promote, buildVerdictInput([activeBackup(['active', 'backup'])])),
    cost({ do: 'remove-member', node: 'node-1' }),
  ]).toEqual([null, null, null, null]);
  expect(cost({ ...rejoin, action: 'follow' })).toMatch(/^It needs force/);
  expect([
    cost({ do: 'start', nodes: ['node-1'], caution: 'Split brain.' }),
    cost(promote),
    cost({ ...rejoin, settings: { force: 'true' } }),
    cost({ do: 'action', action: 'recover' }),
    cost({ do: 'remove-member', node: 'node-1', force: true }),
  ]).toEqual([
    'Split brain.',
    'Writes that node-1 has not replicated stay on it, and will be missing on node-2.',
    'What is lost: With Force, its own writes.',
    'What is lost: What only the others have.',
    'Removes node-1 with its data, even if no other node has it.',
  ]);
});

test('a promotion is a risky way if the primary is cut off, and none if a standby is', () => {
  const actions = [{ id: 'promote', promotes: { ends: ['responding'] } }] as unknown as ActionInfo[];
  const cutOff = (alone: number, others: number[]) =>
    buildViewWithLinkFaults([activeBackup(['active', 'backup', 'backup'])], partitionFaults([alone], others));
  const lab = cutOff(1, [2, 3]);
  const ways = listPromotionsBeyondCut(lab, actions);
  expect(ways).toEqual([{ do: 'action', action: 'promote', node: 'node-2' }]);
  expect(ways.map((way) => describeRepairCost(lab, way, actions))).toEqual([expect.stringContaining('split')]);
  expect(listPromotionsBeyondCut(cutOff(3, [1, 2]), actions)).toEqual([]);
});

test.for([
  ['one cut link', linkFaultBetween(1, 2), false, false],
  ['a partition', partitionFaults([1], [2, 3]), true, true],
  ['a partition of one port', partitionFaults([1], [2, 3], { port: 6641 }), false, true],
] as const)('a promotion only splits the lab if no login reaches the primary: %s', ([, faults, splits, inSummary]) => {
  const actions = [{ id: 'promote', promotes: { ends: ['responding'] } }] as unknown as ActionInfo[];
  const promote = { do: 'action', action: 'promote', node: 'node-2' } as const;
  const warnings: Warning[] = [{ code: 'replica/crashing', message: '', node: 'node-3', remedies: [promote] }];
  const database = { ...activeBackup(['active', 'backup', 'backup']), ports: { peers: 6641, clients: 6641 } };
  const view = { ...buildViewWithLinkFaults([database], faults), warnings };
  const listWarnsOfSplit = (lab: VerdictInput) => [
    describeRepairCost(lab, promote, actions) !== null,
    listRepairs(lab, actions).some((remedy) => remedy.do === 'action' && remedy.caution !== undefined),
  ];
  expect(listWarnsOfSplit(view)).toEqual([splits, splits]);
  const { state, nodes, databases } = view;
  expect(listWarnsOfSplit({ state, nodes, databases, warnings })).toEqual([inSummary, inSummary]);
});

test('the cost of a promotion says how its copy compares with the others', () => {
  const actions = [{ id: 'promote', promotes: { ends: ['responding'] } }] as unknown as ActionInfo[];
  const lacking = (lacks: number) => ({ sync: { ...notReplicating.sync, lacks } }) as Partial<Replica>;
  const cost = (second: number, third: number) => {
    const changes = { 'node-2': lacking(second), 'node-3': lacking(third) };
    const lab = buildVerdictInput(
      [withReplicaOverrides(activeBackup(['dead', 'backup', 'backup']), changes)],
      ['node-1'],
    );
    return describeRepairCost(lab, { do: 'action', action: 'promote', node: 'node-2' }, actions)?.split('. ')[1];
  };
  expect([cost(0, 3000), cost(0, 0), cost(3000, 0)]).toEqual([
    'node-2 is the most up-to-date backup.',
    'node-2 and node-3 are equally up to date.',
    'node-2 is 3 kB behind node-3.',
  ]);
});
