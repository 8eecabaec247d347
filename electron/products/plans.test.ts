import { describe, expect, it } from 'vitest';
import { createDockerCommandLines } from '../engines/docker/command-lines.ts';
import { hasElections } from '../../shared/model/replication.ts';
import type { LabView } from '../../shared/model/lab.ts';
import { listLedgerCommands } from '../core/steps/ledger.ts';
import { emptyLab } from '../core/runs/read-lab.ts';
import { recipes } from './index.ts';
import { listNodesToDeploy } from '../core/recipes/lab-objects.ts';
import {
  sampleListing,
  buildSamplePlanInput,
  sampleNodeNames,
  sampleFoundNode,
  buildSampleRequest,
  runningSampleListing,
  listPlannedNodeCommands,
  buildSamplePlanView,
} from '../../test/fakes/products/plans.ts';

describe('requestedNodes', () => {
  it('contains all requested nodes until one has run, and only existing ones afterwards', () => {
    const request = buildSampleRequest('ovn-raft');
    expect(listNodesToDeploy({ request, resources: sampleListing() })).toEqual(sampleNodeNames);
    expect(listNodesToDeploy({ request, resources: sampleListing(sampleFoundNode('node-2', 'created')) })).toEqual(
      ['node-2', 'node-1', 'node-3'].toSorted(),
    );
    expect(
      listNodesToDeploy({
        request,
        resources: sampleListing(sampleFoundNode('node-1', 'stopped'), sampleFoundNode('node-4', 'created')),
      }),
    ).toEqual(['node-1', 'node-4']);
  });
});

describe('the plan of a deploy', () => {
  it('lets a node of MicroOVN join again if it died during its join', () => {
    const whole = buildSamplePlanView(sampleNodeNames);
    const members = whole.members.map((one) => (one.name === 'node-3' ? { ...one, joining: true as const } : one));
    const steps = recipes
      .get('microovn')
      ?.planDeploy(buildSamplePlanInput('microovn', { resources: runningSampleListing, view: { ...whole, members } }));
    expect(steps?.map(({ id }) => id).filter((id) => /^(ready|bootstrap|join)/.test(id))).toEqual([
      'ready',
      'join:node-3',
    ]);
  });

  it('creates the logical ports of MicroOVN before the joins, unless an existing cluster may need them for its quorum', () => {
    const whole = buildSamplePlanView(sampleNodeNames);
    const incomplete = { resources: runningSampleListing, view: { ...whole, members: whole.members.slice(0, 2) } };
    const orders = [buildSamplePlanInput('microovn', emptyLab), buildSamplePlanInput('microovn', incomplete)].map(
      (lab) =>
        recipes
          .get('microovn')
          ?.planDeploy(lab)
          .map(({ id }) => id)
          .filter((id) => /^(switch|join)/.test(id)),
    );
    expect(orders).toEqual([
      ['switch', 'join:node-2', 'join:node-3'],
      ['join:node-3', 'switch'],
    ]);
  });

  it('does not set up a complete lab again', () => {
    for (const [kind, recipe] of recipes) {
      const steps = recipe.planDeploy(
        buildSamplePlanInput(kind, { resources: runningSampleListing, view: buildSamplePlanView(sampleNodeNames) }),
      );
      expect(
        listPlannedNodeCommands(steps).filter((line) =>
          /create-cluster|join-cluster|bootstrap|cluster (add|join)| rm /.test(line),
        ),
      ).toEqual([]);
    }
  });

  it('is refused if a node does not respond, since it may be a member', () => {
    const recipe = recipes.get('ovn-raft');
    const plan = () =>
      recipe?.planDeploy(
        buildSamplePlanInput('ovn-raft', {
          resources: runningSampleListing,
          view: buildSamplePlanView(sampleNodeNames, ['node-2']),
        }),
      );
    expect(plan).toThrow('node-2 did not respond, so it is unknown whether it is a member.');
  });

  /** The commands of ovn-raft if the servers of some nodes do not run. */
  function finishWith(kinds: Readonly<Record<string, 'stopped' | 'none'>>): string {
    const view = buildSamplePlanView(sampleNodeNames, Object.keys(kinds));
    const databases = view.databases.map((database) => ({
      ...database,
      replicas: database.replicas.map((one) => ({ ...one, kind: kinds[one.node] ?? one.kind })),
    }));
    const lab = buildSamplePlanInput('ovn-raft', { resources: runningSampleListing, view: { ...view, databases } });
    return listPlannedNodeCommands(recipes.get('ovn-raft')?.planDeploy(lab) ?? []).join('\n');
  }

  it('starts a server that has its file but does not run, and keeps the file', () => {
    const lines = finishWith({ 'node-2': 'stopped' });
    expect(lines).toMatch(/node-2.*sv up ovn-nb ovn-sb/);
    expect(lines).not.toMatch(/create-cluster|join-cluster| rm /);
  });

  it('checks that no stopped server has a cluster before it creates one', () => {
    const lines = finishWith({ 'node-1': 'none', 'node-2': 'stopped', 'node-3': 'none' });
    expect(lines).toMatch(/node-2.*db-cid.*\n.*node-1.*create-cluster/);
  });

  it("uses the kernel's datapath only in virtual machines", () => {
    const recipe = recipes.get('ovn-raft');
    const lab = buildSamplePlanInput('ovn-raft', emptyLab, { datapath: 'kernel' });
    expect(() => recipe?.check?.(lab.request)).toThrow("The kernel's datapath needs virtual machines");
    const steps = recipe?.planDeploy({ ...lab, request: { ...lab.request, on: 'vm' } }) ?? [];
    expect(listPlannedNodeCommands(steps).filter((line) => line.includes('datapath_type=system'))).toHaveLength(3);
    expect(listPlannedNodeCommands(steps).join('\n')).not.toContain('datapath_type=netdev');
  });

  it('only starts the nodes of microovn if the user forms the cluster', () => {
    const recipe = recipes.get('microovn');
    const steps = recipe?.planDeploy(buildSamplePlanInput('microovn', emptyLab, { form: false })) ?? [];
    expect(steps.map(({ id }) => id)).toEqual(['image', 'networks', 'nodes', 'ready']);
  });

  it('for microovn waits for the daemons while nodes start, and joins all nodes except the first in parallel', () => {
    const steps =
      recipes.get('microovn')?.planDeploy(buildSamplePlanInput('microovn', emptyLab, { demo: false })) ?? [];
    const order = steps.map((step) => {
      if (step.kind !== 'commands') return step.id;
      return `${step.id}${step.runsAsEachNodeStarts === true ? ' as nodes start' : ''}${step.runsWithPrevious === true ? ' beside' : ''}`;
    });
    expect(order.slice(2)).toEqual([
      'nodes',
      'ready as nodes start',
      'bootstrap beside',
      'add:node-2',
      'add:node-3 beside',
      'join:node-2',
      'join:node-3 beside',
      'mtu',
      'health',
      'packet',
    ]);
  });

  it('for microovn lets the first three nodes become members before the others join', () => {
    const lab = buildSamplePlanInput('microovn', emptyLab);
    const steps = recipes.get('microovn')?.planDeploy({ ...lab, request: { ...lab.request, nodes: 5 } }) ?? [];
    const joins = steps.filter(({ id }) => id.startsWith('join:'));
    expect(joins.map((step) => 'runsWithPrevious' in step)).toEqual([false, true, false, true]);
  });
});

describe('removing a member', () => {
  it('lets the node leave, or kicks it if it is not running', () => {
    const recipe = recipes.get('ovn-raft');
    const leave = listPlannedNodeCommands(
      recipe?.planRemoveMember({
        ...buildSamplePlanInput(
          'ovn-raft',
          { resources: runningSampleListing, view: buildSamplePlanView(sampleNodeNames) },
          { transport: 'ssl' },
        ),
        node: 'node-3',
        force: false,
      }) ?? [],
    );
    expect(leave).toContain('node-3: ovs-appctl -t /var/run/ovn/ovnnb_db.ctl cluster/leave OVN_Northbound');
    const dead = sampleListing(
      sampleFoundNode('node-1', 'running'),
      sampleFoundNode('node-2', 'running'),
      sampleFoundNode('node-3', 'stopped'),
    );
    const view = buildSamplePlanView(sampleNodeNames, ['node-3']);
    const kick = listPlannedNodeCommands(
      recipe?.planRemoveMember({
        ...buildSamplePlanInput('ovn-raft', { resources: dead, view }, { transport: 'ssl' }),
        node: 'node-3',
        force: false,
      }) ?? [],
    );
    expect(kick).toContain('node-1: ovs-appctl -t /var/run/ovn/ovnsb_db.ctl cluster/kick OVN_Southbound node-3');
  });

  it('of microovn works for the only voter if the other node can take over its vote', () => {
    const pair = sampleListing(sampleFoundNode('node-1', 'running'), sampleFoundNode('node-2', 'running'));
    const [alone, both] = [buildSamplePlanView(['node-1']), buildSamplePlanView(['node-1', 'node-2'])];
    const databases = both.databases.map(
      (one) => alone.databases.find(({ id }) => id === 'cluster' && id === one.id) ?? one,
    );
    const plan = (status: string, force: boolean) => () => {
      const members = both.members.map((member) => ({ ...member, status }));
      const view = { ...both, databases, members };
      const recipe = recipes.get('microovn');
      return listPlannedNodeCommands(
        recipe?.planRemoveMember({
          ...buildSamplePlanInput('microovn', { resources: pair, view }),
          node: 'node-1',
          force,
        }) ?? [],
      );
    };
    expect(plan('ONLINE', false)()).toContain('node-2: microovn cluster remove node-1');
    expect(plan('UNREACHABLE', false)).toThrow('would lose its quorum');
    expect(plan('ONLINE', true)).toThrow('would lose its quorum');
  });

  it.each(['node-2', 'node-3'])('of microovn first kicks a replaced server of node-2, if %s leaves', (leaving) => {
    const whole = buildSamplePlanView(sampleNodeNames);
    const old = { id: 'dead', address: 'ssl:172.28.2.12:6645', node: 'node-2' };
    const databases = whole.databases.map((one) =>
      one.id === 'cluster'
        ? { ...one, replicas: one.replicas.map((replica) => ({ ...replica, servers: [...replica.servers, old] })) }
        : one,
    );
    const lab = buildSamplePlanInput('microovn', { resources: runningSampleListing, view: { ...whole, databases } });
    const lines = listPlannedNodeCommands(
      recipes.get('microovn')?.planRemoveMember({ ...lab, node: leaving, force: false }) ?? [],
    );
    expect(lines.filter((line) => /cluster\/kick|cluster remove/.test(line))).toEqual([
      'node-1: microovn.ovn-appctl -t /var/snap/microovn/common/run/cluster/db.ctl cluster/kick MicroOVN dead',
      `node-1: microovn cluster remove ${leaving}`,
    ]);
  });

  const voting = [...recipes].filter(([, { info }]) => info.databases.some(hasElections));

  it.each(voting.map(([kind]) => kind))('of %s is refused if a database would lose its quorum', (kind) => {
    const remove = (view: LabView, name: string) => () =>
      recipes.get(kind)?.planRemoveMember({
        ...buildSamplePlanInput(kind, { resources: runningSampleListing, view }),
        node: name,
        force: true,
      });
    expect(remove(buildSamplePlanView(sampleNodeNames, ['node-3']), 'node-2')).toThrow(
      'would lose its quorum: 1 of 2 servers would respond, 2 are needed.',
    );
    expect(remove(buildSamplePlanView(sampleNodeNames, ['node-2', 'node-3']), 'node-3')).toThrow('has no quorum');
    // Without a quorum, a product may not list its members.
    expect(remove({ ...buildSamplePlanView(sampleNodeNames, ['node-2', 'node-3']), members: [] }, 'node-3')).toThrow(
      'has no quorum',
    );
    expect(remove(buildSamplePlanView(sampleNodeNames, ['node-1']), 'node-1')).toThrow(
      /^node-1 cannot be removed, because .* has no leader\.$/,
    );
    expect(remove(buildSamplePlanView(['node-1']), 'node-1')).toThrow('node-1 is the only node.');
  });
});

const without = (...parts: readonly string[]) => parts.map((part) => `--security-opt ${part}=unconfined`);
const capAdd = (...capabilities: readonly string[]) => capabilities.map((capability) => `--cap-add ${capability}`);
const root = capAdd('CHOWN', 'DAC_OVERRIDE', 'FOWNER', 'FSETID', 'KILL', 'SETGID', 'SETUID');
const bridges = [...root, ...capAdd('NET_ADMIN', 'NET_BIND_SERVICE', 'NET_RAW')];
const switches = [...bridges, '--device /dev/net/tun'];

it.each([
  ['ovn-raft', {}, switches],
  ['microovn', {}, switches],
  ['microovn', { namespaces: true }, [...switches, '--cap-add SYS_ADMIN', ...without('apparmor', 'systempaths')]],
  ['ovn-active-backup', {}, root],
  ['postgres', {}, root],
  ['ovn-pacemaker', {}, switches],
  ['lxd', {}, [...bridges, ...without('apparmor', 'systempaths')]],
  ['incus', {}, [...bridges, ...without('apparmor', 'systempaths')]],
  [
    'lxd',
    { instances: true },
    [
      ...bridges,
      ...capAdd('SYS_ADMIN', 'SYS_CHROOT'),
      ...without('apparmor', 'seccomp', 'systempaths'),
      ...["--device-cgroup-rule 'b 7:* rw'", "--device-cgroup-rule 'c 10:237 rw'"],
    ],
  ],
])('%s needs only these privileges: %o', (kind, settings, needs) => {
  const steps = recipes
    .get(kind)
    ?.planDeploy(buildSamplePlanInput(kind, { resources: sampleListing(), view: null }, settings));
  const create =
    steps?.flatMap((step) =>
      step.kind === 'nodes' ? listLedgerCommands(step, createDockerCommandLines('docker'), 'a') : [],
    )[0]?.line ?? '';
  const given =
    create.match(
      /--cap-\S+ \S+|--device \S+|--device-cgroup-rule '[^']+'|--privileged|--volume \S+|--security-opt \S+/g,
    ) ?? [];
  expect(given.toSorted()).toEqual([...needs, '--cap-drop ALL', '--security-opt no-new-privileges'].toSorted());
});
