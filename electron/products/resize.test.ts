import { describe, expect, it } from 'vitest';
import type { LabView } from '../../shared/model/lab.ts';
import type { StepOf } from '../core/steps/step.ts';
import { recipes } from './index.ts';
import {
  sampleListing,
  buildSamplePlanInput,
  sampleFoundNode,
  listPlannedNodeCommands,
  buildSamplePlanView,
} from '../../test/fakes/products/plans.ts';
import type { Recipe } from '../core/recipes/recipe.ts';

const four = ['node-1', 'node-2', 'node-3', 'node-4'];
const kinds = ['ovn-raft', 'microovn'];

function recipe(kind: string): Recipe {
  const known = recipes.get(kind);
  if (known === undefined) throw new Error(`no recipe ${kind}`);
  return known;
}

/**
 * Four nodes with OVN. The `down` ones are still in the database with their chassis and ports, as after a
 * `docker kill`.
 */
function ovnView(down: readonly string[], facts: Partial<LabView> = {}): LabView {
  const view = buildSamplePlanView(four, down);
  const status = (name: string) => (down.includes(name) ? 'UNREACHABLE' : 'ONLINE');
  return {
    ...view,
    members: view.members.map((member) => ({ ...member, answers: true, status: status(member.name) })),
    logical: {
      chassis: four.map((name) => ({ name, hostname: name })),
      ports: four.map((name) => ({ name: name.replace('node-', 'vm'), node: name })),
      sb: { answers: true },
    },
    ...facts,
  } as unknown as LabView;
}

/** What the last wait of a plan is missing, apart from that for a packet. */
function lastWait(steps: ReturnType<Recipe['planAddMember']>): StepOf<'wait'>['unmet'] {
  const step = steps.findLast((one): one is StepOf<'wait'> => one.kind === 'wait' && one.id !== 'packet');
  if (step === undefined) throw new Error('The plan has no wait.');
  return step.unmet;
}

describe.each(kinds)('while a node of %s is down', (kind) => {
  const present = {
    // The container of node-2 is running, but does not respond.
    resources: sampleListing(...four.slice(0, 3).map((name) => sampleFoundNode(name, 'running'))),
    view: buildSamplePlanView(['node-1', 'node-2', 'node-3'], ['node-2']),
  };
  const add = () => recipe(kind).planAddMember({ ...buildSamplePlanInput(kind, present), node: 'node-4' });

  it('adding another one only waits for the new node', () => {
    const unmet = lastWait(add());
    expect(unmet(ovnView(['node-2']))).toBeNull();
    expect(unmet(ovnView(['node-4']))).not.toBeNull();
    const { logical } = ovnView([]);
    const unbound = { ...logical, ports: logical.ports.filter(({ name }) => name !== 'vm4') };
    expect(unmet(ovnView(['node-2'], { logical: unbound }))).toBe('workload ports not bound yet: vm4');
  });

  it('another one can be removed', () => {
    const present = {
      resources: sampleListing(...four.map((name) => sampleFoundNode(name, 'running'))),
      view: ovnView([]),
    };
    const unmet = lastWait(
      recipe(kind).planRemoveMember({ ...buildSamplePlanInput(kind, present), node: 'node-4', force: false }),
    );
    const left = ovnView(['node-2']);
    const view = { ...left, ...buildSamplePlanView(four.slice(0, 3), ['node-2']) };
    expect(unmet({ ...view, logical: { ...left.logical, chassis: left.logical.chassis.slice(0, 3) } })).toBeNull();
    expect(unmet({ ...view, logical: left.logical })).toBe('the chassis of node-4 is still registered');
    expect(unmet(left)).toContain('node-4');
  });
});

it('adding a node to ovn-raft keeps the address of a node that is down, because it will have the same one again', () => {
  const withDead = sampleListing(
    sampleFoundNode('node-1', 'running'),
    sampleFoundNode('node-2', 'stopped'),
    sampleFoundNode('node-3', 'running'),
  );
  const present = { resources: withDead, view: buildSamplePlanView(['node-1', 'node-2', 'node-3'], ['node-2']) };
  const lines = listPlannedNodeCommands(
    recipe('ovn-raft').planAddMember({ ...buildSamplePlanInput('ovn-raft', present), node: 'node-4' }),
  );
  expect(lines.filter((line) => line.startsWith('node-4: ovs-vsctl')).join()).toContain(
    'tcp:172.28.0.11:6642,tcp:172.28.0.12:6642,tcp:172.28.0.13:6642,tcp:172.28.0.14:6642',
  );
  // The lists of the other nodes only get the new server appended.
  const edits = lines.filter((line) => line.startsWith('node-1: ') && line.includes('external_ids'));
  expect(edits).toEqual([expect.stringContaining('&,tcp:172.28.0.14:6642')]);
  expect(edits[0]).not.toContain('s/, *');
});

it('microovn gets the token from a member that is ONLINE, connected and has a copy of the databases', () => {
  const view = ovnView([]);
  const members = view.members.filter(({ name }) => name !== 'node-4');
  const nodes = view.nodes.filter(({ name }) => name !== 'node-4');
  const asked = (facts: Partial<LabView>) => {
    const present = {
      resources: sampleListing(...nodes.map(({ name }) => sampleFoundNode(name, 'running'))),
      view: { ...view, members, nodes, ...facts },
    };
    const lines = listPlannedNodeCommands(
      recipe('microovn').planAddMember({ ...buildSamplePlanInput('microovn', present), node: 'node-4' }),
    );
    return lines.find((line) => line.includes('cluster add'));
  };
  const but = (name: string, change: object) => members.map((one) => (one.name === name ? { ...one, ...change } : one));
  expect(asked({})).toMatch(/^node-1/);
  expect(asked({ members: but('node-1', { status: 'UNREACHABLE' }) })).toMatch(/^node-2/);
  expect(asked({ members: but('node-1', { role: 'spare' }) })).toMatch(/^node-2/);
  expect(asked({ nodes: nodes.map((one) => (one.name === 'node-1' ? { ...one, cut: true } : one)) })).toMatch(
    /^node-2/,
  );
});

it.each(kinds)('%s repeats commands that failed because a database had no leader', (kind) => {
  const present = {
    resources: sampleListing(...four.map((name) => sampleFoundNode(name, 'running'))),
    view: ovnView([]),
  };
  const refused = 'ovn-nbctl: tcp:172.28.0.11:6641: database connection failed ()';
  const steps = [
    ...recipe(kind).planAddMember({ ...buildSamplePlanInput(kind, present), node: 'node-5' }),
    ...recipe(kind).planRemoveMember({ ...buildSamplePlanInput(kind, present), node: 'node-4', force: true }),
  ].filter((step) => step.kind === 'commands');
  const asking = steps.filter((step) => listPlannedNodeCommands([step]).some((line) => /ovn-[ns]bctl/.test(line)));
  expect(asking.map(({ id, isTemporaryRefusal }) => [id, isTemporaryRefusal?.(refused)])).toEqual(
    asking.map(({ id }) => [id, true]),
  );
  expect(asking).toHaveLength(2);
});

it.each(kinds)('%s kills a node that is removed by force before it deletes its chassis', (kind) => {
  const view = ovnView([]);
  const members = view.members.map((one) => (one.name === 'node-4' ? { ...one, status: 'UNREACHABLE' } : one));
  const present = {
    resources: sampleListing(...four.map((name) => sampleFoundNode(name, 'running'))),
    view: { ...view, members },
  };
  const order = recipe(kind)
    .planRemoveMember({ ...buildSamplePlanInput(kind, present), node: 'node-4', force: true })
    .flatMap((step) =>
      step.kind === 'power-cut' ? 'kill' : (/chassis-del/.exec(listPlannedNodeCommands([step]).join())?.[0] ?? []),
    );
  expect(order).toEqual(['kill', 'chassis-del']);
});

describe('removing the only copy of a database', () => {
  const all = sampleListing(...four.map((name) => sampleFoundNode(name, 'running')));
  const central = (...names: readonly string[]) => {
    const view = ovnView([]);
    const nodes = view.nodes.map((one) => ({ ...one, services: names.includes(one.name) ? ['central'] : ['chassis'] }));
    return { ...view, nodes };
  };
  const remove =
    (view: LabView, from = all) =>
    () =>
      recipe('microovn').planRemoveMember({
        ...buildSamplePlanInput('microovn', { resources: from, view }),
        node: 'node-1',
        force: false,
      });

  it('is refused for microovn until another node has one', () => {
    expect(remove(central('node-1'))).toThrow(
      expect.objectContaining({
        message: 'node-1 has the only copy of OVN NB and OVN SB.',
        fix: 'First run `microovn enable central` on another node, e.g. on node-2.',
      }),
    );
    expect(remove(central('node-1', 'node-3'))).not.toThrow();
    const dead = sampleListing(
      sampleFoundNode('node-1', 'stopped'),
      ...four.slice(1).map((name) => sampleFoundNode(name, 'running')),
    );
    expect(remove(central('node-1'), dead)).toThrow(
      expect.objectContaining({
        fix: 'Start node-1, then run `microovn enable central` on another node, e.g. on node-2.',
      }),
    );
  });

  it('is refused for ovn-raft', () => {
    const view = { ...ovnView([]), databases: buildSamplePlanView(['node-1']).databases };
    expect(() =>
      recipe('ovn-raft').planRemoveMember({
        ...buildSamplePlanInput('ovn-raft', { resources: all, view }),
        node: 'node-1',
        force: false,
      }),
    ).toThrow('nb would lose its quorum: node-1 is its only voter.');
  });
});

describe.each(kinds)('removing a node of %s whose server was recreated', (kind) => {
  /** The last of these nodes has a new server, but the old one is still listed. */
  const rebuilt = (names: readonly string[], down: readonly string[] = []): LabView => {
    const view = buildSamplePlanView(names, down);
    const old = { id: 'dead', address: 'its address', node: names.at(-1) ?? null };
    const databases = view.databases.map((database) => ({
      ...database,
      replicas: database.replicas.map((replica) => ({ ...replica, servers: [...replica.servers, old] })),
    }));
    return { ...view, databases };
  };
  const three = four.slice(0, 3);
  const kicks = (view: LabView, force = false) => {
    const nodes = view.nodes.map(({ name }) => sampleFoundNode(name, 'running'));
    const present = { resources: sampleListing(...nodes), view };
    const steps = recipe(kind).planRemoveMember({
      ...buildSamplePlanInput(kind, present),
      node: nodes.at(-1)?.node ?? '',
      force,
    });
    return listPlannedNodeCommands(steps).flatMap(
      (line) => /^(node-\d): .*cluster\/kick (.*)/.exec(line)?.slice(1).join(' ') ?? [],
    );
  };

  const ofCluster = kind === 'microovn' ? ['node-1 MicroOVN dead'] : [];

  it('also removes the old server', () => {
    expect(kicks(rebuilt(three))).toEqual([...ofCluster, 'node-1 OVN_Northbound dead', 'node-1 OVN_Southbound dead']);
    expect(kicks(buildSamplePlanView(three))).toEqual([]);
  });

  it('kicks both servers if the node cannot leave by itself', () => {
    expect(kicks(rebuilt(three), true)).toEqual([
      ...ofCluster,
      'node-1 OVN_Northbound node-3',
      'node-1 OVN_Northbound dead',
      'node-1 OVN_Southbound node-3',
      'node-1 OVN_Southbound dead',
    ]);
  });

  it('does not count the old server for the quorum afterwards', () => {
    // Five are listed. Without node-4 and its old server three are, of which two answer.
    expect(() => kicks(rebuilt(four, ['node-2']))).not.toThrow();
  });
});
