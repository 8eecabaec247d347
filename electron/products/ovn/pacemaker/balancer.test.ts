import { describe, expect, it } from 'vitest';
import { createDockerCommandLines } from '../../../engines/docker/command-lines.ts';
import { database, replica } from '../../../../test/fakes/shared/replicas.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { LabRequest, Setting } from '../../../../shared/model/request.ts';
import type { FoundResources, FoundNode } from '../../../engines/found-resources.ts';
import { labelKeys } from '../../../engines/labels.ts';
import { listLedgerCommands } from '../../../core/steps/ledger.ts';
import type { Step } from '../../../core/steps/step.ts';
import type { LabContext } from '../../../core/recipes/lab.ts';
import { listDialledPaths } from '../../../../test/fakes/trials/dialled.ts';
import { describeMissingPromotion } from './health.ts';
import { ovnPacemaker } from './ovn-pacemaker.ts';

const subnets = { mgmt: '172.28.0', underlay: '172.28.1' };
const defaults = Object.fromEntries(ovnPacemaker.info.parameters.map(({ key, default: value }) => [key, value]));
const requestFor = (settings: Readonly<Record<string, Setting>> = {}): LabRequest => ({
  name: 'a',
  recipe: 'ovn-pacemaker',
  nodes: 2,
  memoryMiB: 512,
  settings: { ...defaults, address: 'haproxy', ...settings },
});

const members = ['node-1', 'node-2'];
const nodeOf = (node: string, state: FoundNode['state'] = 'running'): FoundNode => ({
  id: node,
  name: `a-${node}`,
  lab: 'a',
  node,
  state,
  since: 1,
  exitCode: null,
  createdAt: 1,
  memoryMiB: 512,
  labels: { [labelKeys.role]: node === 'balancer' ? 'balancer' : 'node' },
  attachedNetworks: [],
});
const otherImages = new Map([['haproxy', 'quorate/haproxy:1']]);
const found = (...nodes: readonly FoundNode[]): FoundResources => ({ nodes, networks: [], listingErrors: [] });
const nothing: Pick<LabContext, 'resources' | 'view' | 'otherImages'> = { resources: found(), view: null, otherImages };

/** A lab with node-1 promoted, whose balancer sends the clients of both databases to `up`. */
function viewOf(nodes: readonly string[], up: readonly string[] = ['node-1']): LabView {
  const answers = { source: 'test', observedAt: 1, answers: true };
  const servers = nodes.map((node, index) => ({ id: String(index + 1), address: node, node }));
  const replicas = nodes.map((_, index) =>
    replica(index + 1, { leads: index === 0, serverId: String(index + 1), servers, leader: 'node-1' }),
  );
  const on = (names: readonly string[], state: string) => names.map((node) => ({ node, state }));
  const entity = (kind: string, name: string, at: readonly object[]) => ({ kind, name, on: at, facts: [] });
  return {
    name: 'a',
    request: requestFor(),
    warnings: [],
    nodes: nodes.map((name) => ({ name, answers, services: ['pacemaker'] })),
    databases: [database(replicas, { id: 'corosync', protocol: 'corosync', short: 'Corosync' })],
    members: nodes.map((name) => ({ ...answers, name, address: '', role: 'member', status: 'online' })),
    entities: {
      ...answers,
      entities: [
        entity('resource', 'ovndb_servers', on(['node-1'], 'Promoted')),
        ...['nb', 'sb'].map((name) => entity('backend', name, on(up, 'UP'))),
      ],
    },
  } as unknown as LabView;
}

const present = (balancer: FoundNode['state'] | null = 'running', view = viewOf(members)) => ({
  resources: found(
    ...members.map((node) => nodeOf(node)),
    ...(balancer === null ? [] : [nodeOf('balancer', balancer)]),
  ),
  view,
  otherImages,
});
const deploy = (request = requestFor(), of = nothing) =>
  ovnPacemaker.planDeploy({ request, subnets, image: 'tag', ...of });
const nodesIn = (steps: readonly Step[]) => steps.flatMap((step) => (step.kind === 'nodes' ? step.nodes : []));
const lines = (steps: readonly Step[]) =>
  steps.flatMap((step) =>
    step.kind === 'commands'
      ? listLedgerCommands(step, createDockerCommandLines('docker'), 'a').map(({ on, line }) => `${on}: ${line}`)
      : [],
  );
const configuring = (steps: readonly Step[]) => lines(steps).filter((line) => line.startsWith('balancer: '));

describe('the balancer', () => {
  it('is a node with only the rights of root, with the address that clients connect to', () => {
    const [spec, ...more] = nodesIn(deploy(requestFor({ master_ip: 77 }))).filter(({ node }) => node === 'balancer');
    expect(more).toEqual([]);
    expect(spec).toMatchObject({
      image: 'quorate/haproxy:1',
      needs: ['root'],
      memoryMiB: 128,
      pids: 128,
      networks: [{ name: 'a-mgmt', address: '172.28.0.77' }],
      labels: { 'io.quorate.role': 'balancer', 'io.quorate.addresses': '{"a-mgmt":"172.28.0.77"}' },
    });
    expect(JSON.parse(spec?.labels[labelKeys.request] ?? '')).toEqual(requestFor({ master_ip: 77 }));
    expect(nodesIn(deploy(requestFor({ address: 'vip' }))).map(({ node }) => node)).toEqual(members);
  });

  it('gives its address to the agent, so that there is no resource for the address', () => {
    expect(lines(deploy()).filter((line) => line.includes(': pcs -f '))).toEqual([
      'node-1: pcs -f /root/cluster.xml resource create ovndb_servers ocf:ovn:ovndb-servers master_ip=172.28.0.100 listen_on_master_ip_only=no ovn_ctl=/usr/share/ovn/scripts/ovn-ctl op start timeout=90s op stop timeout=60s op monitor interval=10s op monitor role=Promoted interval=15s promotable ovndb_servers-master notify=true',
    ]);
    expect(lines(deploy(requestFor({ address: 'vip' }))).join()).not.toContain('listen_on_master_ip_only');
  });

  it('gets a configuration that HAProxy checks first, and later a test write', () => {
    const [write, check, move, ...more] = configuring(deploy());
    expect(write).toMatch(/^balancer: dd status=none of=\/etc\/haproxy\/haproxy.cfg.new <</);
    expect([check, move, ...more]).toEqual([
      'balancer: haproxy -c -f /etc/haproxy/haproxy.cfg.new',
      'balancer: mv -f /etc/haproxy/haproxy.cfg.new /etc/haproxy/haproxy.cfg',
    ]);
    expect(lines(deploy())).toContain('node-1: ovn-nbctl --db=tcp:172.28.0.100:6641 --timeout=20 --wait=sb sync');
    expect(lines(deploy(requestFor({ address: 'vip' }))).join()).not.toContain('--wait=sb');
  });

  it('is created again if it is missing when a lab is finished, and only reloaded if it runs', () => {
    expect(configuring(deploy(requestFor(), present())).at(-1)).toBe('balancer: sv 2 haproxy');
    const lost = deploy(requestFor(), present(null));
    expect(nodesIn(lost).map(({ node }) => node)).toEqual(['node-1', 'node-2', 'balancer']);
    expect(configuring(lost).at(-1)).toBe('balancer: mv -f /etc/haproxy/haproxy.cfg.new /etc/haproxy/haproxy.cfg');
  });
});

describe('its documents', () => {
  it('are its configuration; a lab without a balancer has none', () => {
    const documents = (request: LabRequest) =>
      ovnPacemaker.listDocuments?.({ request, subnets, resources: present().resources });
    const [text, ...more] = documents(requestFor()) ?? [];
    expect(more).toEqual([]);
    expect(text).toMatchObject({ name: 'haproxy.cfg', node: 'balancer' });
    expect(text?.text).toContain('server node-2 172.28.0.12:6641 check');
    expect(text?.note).toContain('"Let HAProxy only connect" removes its health check until');
    expect(documents(requestFor({ address: 'vip' }))).toEqual([]);
    expect(ovnPacemaker.info.documents?.where).toEqual({ setting: 'address', is: 'haproxy' });
  });
});

describe('a lab behind a balancer', () => {
  it('is healthy if clients of both databases are only sent to the promoted node', () => {
    expect(describeMissingPromotion(viewOf(members))).toBeNull();
    expect(describeMissingPromotion(viewOf(members, []))).toBe('the balancer has no server for OVN NB yet');
    expect(describeMissingPromotion(viewOf(members, ['node-1', 'node-2']))).toBe(
      'the balancer sends clients of OVN NB to node-1 and node-2',
    );
    expect(describeMissingPromotion(viewOf(members, ['node-2']))).toBe(
      'the balancer sends clients of OVN NB to node-2',
    );
  });

  it('updates the configuration when a node is added or removed', () => {
    const added = ovnPacemaker.planAddMember({
      request: requestFor(),
      subnets,
      image: 'tag',
      ...present(),
      node: 'node-3',
    });
    expect(lines(added).join()).toContain('qw(node-1 172.28.0.11 node-2 172.28.0.12 node-3 172.28.0.13)');
    const three = [...members, 'node-3'];
    const grown = {
      ...present(),
      resources: found(...three.map((one) => nodeOf(one)), nodeOf('balancer')),
      view: viewOf(three),
    };
    const removed = ovnPacemaker.planRemoveMember({
      request: requestFor(),
      subnets,
      ...grown,
      node: 'node-2',
      force: false,
      image: '',
    });
    expect(lines(removed).join()).toContain('qw(node-1 172.28.0.11 node-3 172.28.0.13)');
    for (const steps of [added, removed]) expect(configuring(steps).at(-1)).toBe('balancer: sv 2 haproxy');
  });

  it('restores the old configuration when an addition is undone', () => {
    const added = ovnPacemaker.planAddMember({
      request: requestFor(),
      subnets,
      image: 'tag',
      ...present(),
      node: 'node-3',
    });
    const configured = added.find(({ id }) => id === 'balancer');
    const undo = configured?.kind === 'commands' ? (configured.undo ?? []) : [];
    expect(undo.map(({ words }) => words.join(' '))).toEqual([
      'cp -p /etc/haproxy/haproxy.cfg /etc/haproxy/haproxy.cfg.new',
      expect.stringContaining('qw(node-1 172.28.0.11 node-2 172.28.0.12)'),
      'haproxy -c -f /etc/haproxy/haproxy.cfg.new',
      'mv -f /etc/haproxy/haproxy.cfg.new /etc/haproxy/haproxy.cfg',
      'sv 2 haproxy',
    ]);
  });

  it('keeps its balancer, and cannot add or remove nodes while the balancer is not available', () => {
    const remove =
      (node: string, of = present()) =>
      () =>
        ovnPacemaker.planRemoveMember({ request: requestFor(), subnets, ...of, node, force: true, image: '' });
    expect(remove('balancer')).toThrow('All clients and backups of a connect through the balancer.');
    for (const [state, why] of [
      ['paused', 'balancer is paused'],
      ['stopped', 'balancer does not run'],
      [null, 'balancer is gone'],
    ] as const) {
      expect(remove('node-2', present(state))).toThrow(why);
      expect(() =>
        ovnPacemaker.planAddMember({ request: requestFor(), subnets, image: 'tag', ...present(state), node: 'node-3' }),
      ).toThrow(why);
    }
  });

  it.each([
    [{ nb_master_protocol: 'ssl' }, 'settings.nb_master_protocol'],
    [{ sb_master_protocol: 'ssl' }, 'settings.sb_master_protocol'],
    [{ nb_master_port: 8404 }, 'settings.nb_master_port'],
    [{ sb_master_port: 8404 }, 'settings.sb_master_port'],
  ])('is refused with %j', (settings, field) => {
    expect(() => deploy(requestFor(settings))).toThrow(expect.objectContaining({ code: 'input/invalid', field }));
    expect(() => deploy(requestFor({ ...settings, address: 'vip' }))).not.toThrow();
  });

  it('has drills that write through the balancer', () => {
    const { canary } = ovnPacemaker;
    const request = requestFor();
    expect(listDialledPaths(ovnPacemaker, { request, subnets, replicaNodes: members, node: 'node-2' })).toEqual([
      'peer:tcp:172.28.0.100:6641',
    ]);
    expect(canary?.getClientRoute?.(request)).toBe('haproxy');
    expect(canary?.getClientRoute?.(requestFor({ address: 'vip' }))).toBe('vip');
  });
});

describe('the actions for the balancer', () => {
  const actionOf = (id: string) => {
    const action = ovnPacemaker.actions.find(({ info }) => info.id === id);
    if (action === undefined) throw new Error(`No action ${id}`);
    return action;
  };
  const plan = (id: string, node: string | null = null, of = present()) =>
    actionOf(id).plan({ request: requestFor(), subnets, image: 'tag', ...of, node, settings: { database: 'nb' } });

  it('replace the check by one that only connects, write, and restore the check', () => {
    const plain = lines(plan('plain-check'));
    expect(plain[1]).toMatch(/^balancer: perl /);
    expect(plain[1]).not.toContain('tcp-check expect');
    expect(plain.at(-2)).toMatch(/^node-1: sh -c '.*--db="\$1".*' sh tcp:172.28.0.100:6641$/);
    expect(lines(plan('transact-check'))[1]).toContain('tcp-check expect string "count"');
  });

  /** The view of a lab in which HAProxy reports these servers. */
  const viewWith = (servers: Readonly<Record<string, string>>, up: readonly string[]): LabView => {
    const view = viewOf(members, up);
    const facts = Object.entries(servers).map(([node, value]) => {
      const [state = '', check] = value.split(', ');
      const status = state.replace(/ since .*/, '');
      return { id: 'server' as const, label: node, value, parts: { node, status, check: check ?? status } };
    });
    const entities = view.entities?.entities.map((one) => (one.kind === 'backend' ? { ...one, facts } : one)) ?? [];
    return { ...view, entities: view.entities && { ...view.entities, entities } };
  };
  const waitOf = (id: string) => {
    const step = plan(id).find(({ kind }) => kind === 'wait');
    if (step?.kind !== 'wait') throw new Error(`${id} waits for nothing`);
    return step;
  };

  it('show the result of each check', () => {
    const { unmet, describeResult } = waitOf('plain-check');
    const away = 'node-1: not known; node-2: DOWN since 12:00:00, L7TOUT';
    expect(unmet(viewWith({ 'node-2': 'DOWN since 12:00:00, L7TOUT' }, []))).toBe(away);
    expect(unmet(viewWith({ 'node-1': 'UP, L4OK', 'node-2': 'UP 1/2, L4CON' }, members))).toBe('node-2: UP 1/2, L4CON');
    const one = viewWith({ 'node-1': 'UP since 12:00:00, L4OK, 3 sessions', 'node-2': 'DOWN, L4CON' }, ['node-1']);
    expect([unmet(one), describeResult?.(one)]).toEqual([null, 'only node-1 is UP: node-1 L4OK, node-2 L4CON']);
    const none = viewWith({ 'node-1': 'DOWN, L4CON', 'node-2': 'DOWN, L4TOUT' }, []);
    expect([unmet(none), describeResult?.(none)]).toEqual([null, 'none is UP: node-1 L4CON, node-2 L4TOUT']);
    const both = viewWith({ 'node-1': 'UP, L4OK', 'node-2': 'UP, L4OK' }, members);
    expect(describeResult?.(both)).toBe('node-1 and node-2 are UP, and node-1 is promoted: node-1 L4OK, node-2 L4OK');
  });

  it('restore the check also while a member is down, because only the promoted one must respond', () => {
    const { unmet } = waitOf('transact-check');
    const view = viewWith({ 'node-1': 'UP, L7OK', 'node-2': 'DOWN, L4TOUT' }, ['node-1']);
    expect(unmet({ ...view, members: view.members.filter(({ name }) => name === 'node-1'), databases: [] })).toBeNull();
    expect(unmet(viewWith({ 'node-1': 'UP, L4OK', 'node-2': 'DOWN, L4TOUT' }, ['node-1']))).toBe('node-1: UP, L4OK');
    expect(unmet(viewWith({ 'node-1': 'UP, L7OK', 'node-2': 'UP, L4OK' }, members))).toContain('to node-1 and node-2');
  });

  it('are refused in a lab without a balancer, and actions for members are refused on the balancer', () => {
    const vip = requestFor({ address: 'vip' });
    for (const id of ['plain-check', 'transact-check'])
      expect(() => actionOf(id).check?.({ request: vip, settings: {} })).toThrow('a has no load balancer');
    expect(() => actionOf('plain-check').check?.({ request: requestFor(), settings: {} })).not.toThrow();
    for (const id of ['standby', 'move', 'kill-server', 'start-cluster'])
      expect(() => plan(id, 'balancer')).toThrow('balancer is not a member of the cluster');
    expect(() => plan('plain-check', null, present('paused'))).toThrow('balancer is paused');
  });
});
