import { describe, expect, it } from 'vitest';
import type { LabView } from '../../../shared/model/lab.ts';
import type { MemberView } from '../../../shared/model/member-view.ts';
import { buildWorkNotices } from '../../../shared/model/node-work.ts';
import type { NodeView } from '../../../shared/model/node.ts';
import { database, replica } from '../../../test/fakes/shared/replicas.ts';
import { formatTimeOfDay } from '../../lib/format.ts';
import { buildNodeCards } from './card.ts';

const node = (number: number, facts: Partial<NodeView> = {}): NodeView => ({
  name: `node-${String(number)}`,
  id: 'f00d',
  state: 'running',
  since: 1000,
  exitCode: null,
  ended: null,
  cut: false,
  addresses: [{ network: 'a-mgmt', address: `172.28.31.1${String(number)}`, connected: true }],
  services: ['central', 'switch'],
  usage: { cpuPercent: 0.42, memoryMiB: 29.4, observedAt: 1 },
  memoryLimitMiB: 256,
  answers: { source: 'test', observedAt: 2000, answers: true },
  ...facts,
});
const silent = { source: 'test', observedAt: 2000, answers: false };
const view = (
  nodes: readonly NodeView[],
  databases = [
    database([replica(1, { kind: 'leader', role: 'leader', leads: true }), replica(2, { leader: 'node-1' })]),
  ],
): LabView => ({ nodes, databases, members: [], networks: [{ name: 'a-mgmt', role: 'mgmt' }] }) as unknown as LabView;

describe('cardsOf', () => {
  it('names the worst fault of a disk', () => {
    const cards = buildNodeCards(
      view([node(1, { disk: { slowMs: 9, full: true } }), node(2, { disk: { slowMs: 9 } })]),
    );
    expect([...cards.values()].map(({ condition }) => condition?.label)).toEqual(['disk full', 'disk slow']);
  });

  it('says that Quorate is working on a node, in place of its fault', () => {
    const lab = view([node(1, { answers: silent }), node(2, { answers: silent })]);
    const cards = buildNodeCards({ ...lab, warnings: buildWorkNotices({ kind: 'upgrade', nodes: ['node-2'] }) });
    expect([...cards.values()].map(({ condition }) => condition?.label)).toEqual(['silent', 'upgrading']);
  });

  it('says who has fenced a node', () => {
    const fencing = { favouredNode: null, fencedNodes: [{ node: 'node-2', by: 'node-1' }], awaitedNodes: [] };
    const databases = [{ ...database([replica(1), replica(2)]), fencing }];
    const cards = buildNodeCards(view([node(1), node(2, { state: 'stopped', exitCode: 99 })], databases));
    expect(cards.get('node-2')).toMatchObject({ condition: { label: 'fenced' }, footerRight: 'fenced by node-1' });
  });

  it('derives the state of a card from the observed node', () => {
    const state = (facts: Partial<NodeView>) => buildNodeCards(view([node(1, facts)])).get('node-1')?.state;
    expect(state({})).toBe('running');
    expect(state({ state: 'stopped', ended: 'killed' })).toBe('dead');
    expect(state({ state: 'stopped', ended: 'stopped' })).toBe('stopped');
    expect(state({ state: 'paused' })).toBe('paused');
    expect(state({ cut: true })).toBe('cut');
    expect(state({ answers: silent })).toBe('silent');
    expect(state({ state: 'unreachable' })).toBe('unknown');
    expect(buildNodeCards(view([node(3)], [database([replica(3, { kind: 'none' })])])).get('node-3')?.state).toBe(
      'waiting',
    );
  });

  it('shows whether an unresponsive node is a member', () => {
    const members = [
      { name: 'node-1', address: '172.28.31.11:6686', answers: true },
    ] as unknown as readonly MemberView[];
    const statusOf = (number: number, listed = members) => {
      const one = node(number, { answers: { ...silent, observedAt: null } });
      return buildNodeCards({ ...view([one]), members: listed }).get(one.name)?.condition?.label;
    };
    expect(statusOf(4)).toBe('not a member');
    expect(statusOf(1)).toBe('no response yet');
    expect(statusOf(4, [])).toBe('no response yet');
  });

  it('shows roles as the product names them, and services', () => {
    const card = buildNodeCards(view([node(1)])).get('node-1');
    expect(card).toMatchObject({ address: '172.28.31.11', footer: 'central · switch', footerRight: '' });
    expect(card?.roles[0]).toMatchObject({
      roleName: 'leader',
      tone: 'lead',
      tooltip: 'OVN NB on node-1: leader, term 3',
    });
  });

  it('shows the virtual IP address on the node that has it', () => {
    const on = (holder: string, answers = true, absent: { readonly absent?: true } = {}) => ({
      ...view([node(1), node(2)]),
      entities: {
        source: 'test',
        observedAt: 1,
        answers,
        entities: [
          {
            kind: 'address',
            name: 'VirtualIP',
            state: 'Started',
            pending: false,
            on: [{ node: holder, state: 'Started', ...absent }],
            facts: [{ id: 'address' as const, label: 'Address', value: '172.28.31.100' }],
          },
        ],
      },
    });
    const floating = (lab: LabView) =>
      [...buildNodeCards(lab).values()].map((card) => card.virtualAddresses.map(({ address }) => address));
    expect(floating(on('node-1'))).toEqual([['172.28.31.100'], []]);
    expect(floating(on('node-2'))).toEqual([[], ['172.28.31.100']]);
    expect(floating(on('node-1', false))).toEqual([[], []]);
    expect(floating(on('node-1', true, { absent: true }))).toEqual([[], []]);
  });

  it('shows where a load balancer sends traffic, instead of database roles', () => {
    const backend = (on: readonly string[], state: string) => ({
      kind: 'backend',
      name: 'nb',
      state,
      pending: false,
      on: on.map((name) => ({ node: name, state })),
      facts: [{ id: 'database' as const, label: 'Database', value: 'OVN NB' }],
    });
    const balancer = (on: readonly string[], state = 'UP', answers = true) => {
      const entities = { source: 'test', observedAt: 1, answers, entities: [backend(on, state)] };
      const lab = { ...view([node(1), node(2), { ...node(3), name: 'balancer', auxiliary: 'balancer' }]), entities };
      return buildNodeCards(lab).get('balancer');
    };
    expect(balancer(['node-1'])).toMatchObject({
      state: 'running',
      roles: [],
      mostUrgentRole: null,
      label: 'balancer, running, OVN NB to node-1',
      routes: [{ databaseName: 'OVN NB', targetText: 'node-1', tone: 'lead' }],
    });
    const route = (card: ReturnType<typeof balancer>) =>
      card?.routes.map(({ targetText, tone }) => `${targetText} ${tone}`).join();
    expect(route(balancer(['node-1', 'node-2']))).toBe('node-1 and node-2 warn');
    expect(route(balancer([], 'DOWN'))).toBe('no server warn');
    expect(route(balancer([], 'unknown'))).toBe('unknown off');
    expect(route(balancer(['node-1'], 'UP', false))).toBe('unknown off');
    expect(buildNodeCards(view([node(1)])).get('node-1')?.routes).toEqual([]);
  });

  it('never shows the last role of a copy that is gone or silent', () => {
    const roles = (kind: 'gone' | 'unknown' | 'frozen') =>
      buildNodeCards(view([node(1)], [database([replica(1, { kind, answers: false })])])).get('node-1')?.roles[0]
        ?.roleName;
    expect([roles('gone'), roles('unknown'), roles('frozen')]).toEqual(['gone', 'unknown', 'paused']);
  });

  it('shows a node as being checked until a request fails', () => {
    const never = { source: 'test', observedAt: null, answers: false };
    const replicas = [database([replica(1, { kind: 'unknown', observedAt: null, answers: false, asking: true })])];
    const asking = buildNodeCards(view([node(1, { answers: { ...never, asking: true } })], replicas)).get('node-1');
    expect([asking?.condition?.label, asking?.roles[0]?.roleName]).toEqual(['asking', 'asking']);
    expect(buildNodeCards(view([node(1, { answers: never })])).get('node-1')?.condition?.label).toBe('no response yet');
  });

  it('marks old values with the time when they were last seen', () => {
    const footer = (facts: Partial<NodeView>) => buildNodeCards(view([node(1, facts)])).get('node-1')?.footer;
    const seen = `last seen ${formatTimeOfDay(2000)}`;
    expect(footer({ state: 'paused', answers: silent })).toBe(seen);
    expect(footer({ state: 'stopped', ended: 'killed', answers: silent })).toBe(seen);
    expect(footer({ answers: silent })).toBe(seen);
  });

  it('keeps the card of a node that did not change, so that it is not drawn again', () => {
    const first = buildNodeCards(view([node(1), node(2)]));
    const second = buildNodeCards(view([node(1), node(2, { state: 'paused' })]), first);
    expect(second.get('node-1')).toBe(first.get('node-1'));
    expect(second.get('node-2')).not.toBe(first.get('node-2'));
  });

  it('shows the member status next to a single database, and whether an Offline node still responds', () => {
    const member = (status: string, facts: Partial<MemberView> = {}) =>
      ({ name: 'node-1', status, message: 'No heartbeat', answers: true, ...facts }) as MemberView;
    const statusOf = (one: MemberView, facts: Partial<NodeView> = {}) =>
      buildNodeCards({ ...view([node(1, facts)]), members: [one] }).get('node-1')?.memberStatus;
    expect(statusOf(member('Online'))).toMatchObject({ status: 'Online', isBad: false });
    expect(statusOf(member('Offline'))).toEqual({
      status: 'Offline',
      isBad: true,
      respondsAnyway: true,
      label: 'Status of node-1 in the cluster: Offline, No heartbeat',
    });
    expect(statusOf(member('Offline'), { answers: silent })?.respondsAnyway).toBe(false);
    expect(statusOf(member('Online', { answers: false }))).toBeNull();
    const two = [database([replica(1, {})]), database([replica(1, {})], { id: 'sb' })];
    expect(
      buildNodeCards({ ...view([node(1)], two), members: [member('Online')] }).get('node-1')?.memberStatus,
    ).toBeNull();
  });
});
