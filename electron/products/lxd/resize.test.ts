import { describe, expect, it } from 'vitest';
import type { LabView } from '../../../shared/model/lab.ts';
import type { MemberView } from '../../../shared/model/member-view.ts';
import type { CurrentLabState } from '../../core/recipes/lab.ts';
import { lxd } from './lxd.ts';
import {
  planLxdDeploy,
  listPlanStepIds,
  buildLxdLabState,
  buildLxdRequest,
  subnets,
  healthyLxdRolesByNode,
  listLxdPlanCommands,
} from '../../../test/fakes/products/lxd-plans.ts';

const joinOfNode4 = [
  'nodes:node-4',
  'ready:node-4',
  'online',
  'listen:node-4',
  'add:node-4',
  'join:node-4',
  'health',
  'config:node-4',
];

describe('adding and removing members', () => {
  it('waits for an Online member, without which LXD creates no token', () => {
    const present = buildLxdLabState(healthyLxdRolesByNode);
    const steps = lxd.planAddMember({
      request: buildLxdRequest(lxd),
      subnets,
      image: 'tag',
      ...present,
      node: 'node-4',
    });
    const online = steps.find(({ id }) => id === 'online');
    const unmet = (change: Partial<MemberView>) => {
      const { view } = present;
      if (online?.kind !== 'wait' || view === null) throw new Error('waits for nothing');
      const members = view.members.map((member) => (member.name === 'node-1' ? { ...member, ...change } : member));
      return online.unmet({ ...view, members });
    };
    expect(unmet({})).toBeNull();
    expect(unmet({ status: 'Offline' })).toBe('node-1 is Offline');
    expect(unmet({ answers: false })).toBe('no response yet about the status of node-1');
    expect(unmet({ name: 'node-9' })).toBe('node-1 is not in the list of members');
  });

  it('joins a node with a token, and its undo also deletes the row of an unfinished join', () => {
    const steps = lxd.planAddMember({
      request: buildLxdRequest(lxd, { join: 'password' }),
      subnets,
      image: 'tag',
      ...buildLxdLabState(healthyLxdRolesByNode),
      node: 'node-4',
    });
    expect(listPlanStepIds(steps)).toEqual(joinOfNode4);
    const undo = steps.flatMap((step) => (step.kind === 'commands' ? (step.undo ?? []) : []));
    expect(undo.map(({ words }) => words.join(' '))).toEqual([
      'lxc cluster remove node-4 --force --yes',
      "lxd sql global DELETE FROM nodes WHERE name = 'node-4' AND state = 1",
    ]);
  });

  it('gives a replacement the name of the old member, unless an interrupted run has done so', () => {
    const present = buildLxdLabState(healthyLxdRolesByNode);
    const plan = (node: string, view = present.view) =>
      lxd.planAddMember({
        request: buildLxdRequest(lxd),
        subnets,
        image: 'tag',
        ...present,
        view,
        node,
        memberName: 'db',
      });
    expect(listPlanStepIds(plan('node-4'))).toEqual([...joinOfNode4, 'rename:node-4', 'renamed']);
    expect(listLxdPlanCommands(plan('node-4')).join('\n')).toContain('lxc cluster rename -- node-4 db');
    const members = present.view?.members.map((one) =>
      one.name === 'node-3' ? { ...one, node: 'node-3', name: 'db' } : one,
    );
    const renamedView = present.view && { ...present.view, members: members ?? [] };
    expect(listPlanStepIds(plan('node-3', renamedView))).not.toContain('rename:node-3');
  });

  it('removes a stopped member with instances or volumes only by force', () => {
    const present = buildLxdLabState(healthyLxdRolesByNode, ['node-3']);
    const on = [{ node: 'node-3' }];
    const entities = [
      { kind: 'instance', name: 'c1', on },
      { kind: 'custom volume', name: 'default/web', on },
      { kind: 'storage pool', name: 'default', on },
    ];
    const view = { ...present.view, entities: { entities } } as unknown as LabView;
    const remove = (force: boolean) => () =>
      lxd.planRemoveMember({
        request: buildLxdRequest(lxd),
        subnets,
        image: 'tag',
        ...present,
        view,
        node: 'node-3',
        force,
      });
    expect(remove(false)).toThrow('node-3 has the only copy of 1 instance (c1) and 1 custom volume (default/web).');
    expect(listPlanStepIds(remove(true)())).toContain('remove:node-3');
  });

  it('succeeds although another member is down', () => {
    const steps = lxd.planAddMember({
      request: buildLxdRequest(lxd),
      subnets,
      image: 'tag',
      ...buildLxdLabState(healthyLxdRolesByNode),
      node: 'node-4',
    });
    const health = steps.find(({ id }) => id === 'health');
    const unmet = (roles: Parameters<typeof buildLxdLabState>[0], ...silent: string[]) => {
      const { view } = buildLxdLabState(roles, silent);
      return health?.kind === 'wait' && view !== null ? health.unmet(view) : 'waits for nothing';
    };
    const four = { ...healthyLxdRolesByNode, 'node-4': 'standby' } as const;
    expect(unmet(four)).toBeNull();
    expect(unmet(four, 'node-2')).toBeNull();
    expect(unmet(four, 'node-4')).toMatch(/^node-4 is not Online yet/);
    expect(unmet(healthyLxdRolesByNode)).toBe('node-4 is not a member yet');
  });

  it('waits only for the new node while another member is Evacuated', () => {
    const health = lxd
      .planAddMember({
        request: buildLxdRequest(lxd),
        subnets,
        image: 'tag',
        ...buildLxdLabState(healthyLxdRolesByNode),
        node: 'node-4',
      })
      .find(({ id }) => id === 'health');
    const unmet = (statuses: Readonly<Record<string, string>>) => {
      const { view } = buildLxdLabState({ ...healthyLxdRolesByNode, 'node-4': 'standby' });
      if (health?.kind !== 'wait' || view === null) throw new Error('waits for nothing');
      const members = view.members.map((member) => ({ ...member, status: statuses[member.name] ?? member.status }));
      return health.unmet({ ...view, members });
    };
    expect(unmet({ 'node-2': 'Evacuated' })).toBeNull();
    expect(unmet({ 'node-2': 'Evacuated', 'node-4': 'Offline' })).toMatch(/^node-4 is /);
  });

  it('repeats the creation of a token if all members were Offline for a moment', () => {
    const step = planLxdDeploy(lxd, buildLxdRequest(lxd)).find(({ id }) => id === 'add:node-2');
    const [add] = step?.kind === 'commands' ? step.chains.flat() : [];
    const more = (output: string) =>
      step?.kind === 'commands' && add !== undefined ? step.prepareRetry?.(add, output, false) : undefined;
    expect(more('Error: There are no online cluster members\n')?.map(({ node, words }) => [node, words[2]])).toEqual([
      ['node-1', 'until lxc cluster list --format csv | grep ,ONLINE,; do sleep 0.5; done'],
    ]);
    expect(more('Error: no')).toBeNull();
  });

  it('resets a node with an unfinished join first', () => {
    const present = buildLxdLabState({ ...healthyLxdRolesByNode, 'node-4': 'none' });
    expect(
      listPlanStepIds(
        lxd.planAddMember({ request: buildLxdRequest(lxd), subnets, image: 'tag', ...present, node: 'node-4' }),
      ),
    ).toEqual([
      ...[
        'nodes:node-4',
        'empty:node-4',
        'online',
        'listen:node-4',
        'add:node-4',
        'join:node-4',
        'health',
        'config:node-4',
      ],
    ]);
  });

  it('also resets a listed member that hangs, but not one that responds', () => {
    const add = (silent: readonly string[]) =>
      listPlanStepIds(
        lxd.planAddMember({
          request: buildLxdRequest(lxd),
          subnets,
          image: 'tag',
          ...buildLxdLabState({ ...healthyLxdRolesByNode, 'node-4': 'standby' }, silent),
          node: 'node-4',
        }),
      );
    expect(add(['node-4'])).toEqual([
      'nodes:node-4',
      'empty:node-4',
      'online',
      'listen:node-4',
      'add:node-4',
      'join:node-4',
      'health',
      'config:node-4',
    ]);
    expect(add([])).toEqual(['nodes:node-4', 'ready:node-4', 'health', 'config:node-4']);
  });

  const remove = (present: CurrentLabState, name: string, force: boolean) =>
    listLxdPlanCommands(
      lxd.planRemoveMember({ request: buildLxdRequest(lxd), subnets, ...present, node: name, force, image: '' }),
    );

  it('removes a member with the documented command, by force if it is dead, and runs it on another member', () => {
    expect(remove(buildLxdLabState(healthyLxdRolesByNode), 'node-1', false)).toEqual([
      'node-2: lxc cluster remove node-1',
    ]);
    expect(remove(buildLxdLabState(healthyLxdRolesByNode), 'node-3', true)).toEqual([
      'node-1: lxc cluster remove node-3 --force --yes',
    ]);
    expect(remove(buildLxdLabState(healthyLxdRolesByNode, ['node-3']), 'node-3', false)).toEqual([
      'node-1: lxc cluster remove node-3 --force --yes',
    ]);
  });

  it('deletes the row of an unfinished join', () => {
    expect(remove(buildLxdLabState({ ...healthyLxdRolesByNode, 'node-4': 'none' }), 'node-4', false)).toEqual([
      `node-1: lxd sql global 'DELETE FROM nodes WHERE name = '\\''node-4'\\'' AND state = 1'`,
    ]);
  });

  it('removes a member whose name differs from its node', () => {
    const { resources: there, view } = buildLxdLabState(healthyLxdRolesByNode);
    if (view === null) throw new Error('presentOf gives a view');
    const members = view.members.map((member) => ({
      ...member,
      node: member.name,
      name: member.name.replace('node-', 'host'),
    }));
    const byHand = { resources: there, view: { ...view, members } };
    expect(remove(byHand, 'node-3', false)).toEqual(['node-1: lxc cluster remove host3']);
    const steps = lxd.planRemoveMember({
      request: buildLxdRequest(lxd),
      subnets,
      ...byHand,
      node: 'node-3',
      force: false,
      image: '',
    });
    const wait = steps.find((step) => step.kind === 'wait');
    expect(wait?.unmet(byHand.view)).toBe('node-3 is still a member');
    const added = lxd.planAddMember({
      request: buildLxdRequest(lxd, { form: false }),
      subnets,
      image: 'tag',
      ...byHand,
      node: 'node-4',
    });
    expect(listPlanStepIds(added)).toEqual(joinOfNode4);
    const online = added.find(({ id }) => id === 'online');
    expect(online?.kind === 'wait' && online.unmet(byHand.view)).toBeNull();
  });

  it('removes a leftover from Raft, too', () => {
    const present = buildLxdLabState({ ...healthyLxdRolesByNode, 'node-4': 'none' });
    const [database] = present.view?.databases ?? [];
    const replicas = database?.replicas.map((one) =>
      one.node === 'node-4' ? { ...one, role: 'leftover', address: '172.28.0.14:8443' } : one,
    );
    const view = { ...present.view, databases: [{ ...database, replicas }] } as LabView;
    expect(remove({ ...present, view }, 'node-4', true).at(-1)).toBe(
      "node-1: sh -c 'lxd cluster remove-raft-node -q 172.28.0.14:8443 || true'",
    );
  });

  describe('the last member with the older version, while all others wait for its upgrade', () => {
    /** Node-3 is stopped, or is running but serves no requests. */
    function waiting(state: 'stopped' | 'running'): CurrentLabState {
      const { resources: there, view } = buildLxdLabState(healthyLxdRolesByNode, ['node-3']);
      const [database] = view?.databases ?? [];
      const impaired = { cause: 'blocked', message: 'node-1 and node-2 wait for the upgrade of node-3' };
      const replicas = database?.replicas.map((one) => (one.node === 'node-3' ? one : { ...one, impaired }));
      const nodes = view?.nodes.map((one) => ({
        ...one,
        state: one.name === 'node-3' ? state : one.state,
        answers: { ...one.answers, answers: false },
      }));
      return {
        resources: there,
        view: { ...view, nodes, members: [], databases: [{ ...database, replicas }] } as LabView,
      };
    }

    it('is removed with a query that a waiting member runs when it starts', () => {
      const steps = lxd.planRemoveMember({
        request: buildLxdRequest(lxd),
        subnets,
        ...waiting('stopped'),
        node: 'node-3',
        force: true,
        image: '',
      });
      expect(listPlanStepIds(steps)).toEqual([
        'stored',
        'leave:node-3',
        'ready',
        'raft:node-3',
        'remove:node-3',
        'without:node-3',
      ]);
      const lines = listLxdPlanCommands(steps);
      expect(lines[0]).toMatch(/^node-1: tee \/var\/lib\/lxd\/database\/patch\.global\.sql <</);
      expect(lines[0]).toContain("DELETE FROM nodes WHERE name = 'node-3';");
      expect(lines.slice(1)).toEqual([
        ...[
          'node-1: sv once lxd',
          'node-1: systemctl kill --signal=KILL lxd',
          'node-1: systemctl start --no-block lxd',
        ],
        ...['node-1: lxd waitready --timeout=140', 'node-2: lxd waitready --timeout=140'],
        ...['node-1', 'node-2'].map((on) => `${on}: sh -c 'lxd cluster remove-raft-node -q 172.28.0.13:8443 || true'`),
      ]);
    });

    it('is only removed by force while it is running', () => {
      const gone = (force: boolean) => () => remove(waiting('running'), 'node-3', force);
      expect(gone(false)).toThrow('node-3 has the older version, and the other members wait for its upgrade.');
      expect(gone(true)).not.toThrow();
    });
  });

  it('does not remove a member while the database has not responded yet', () => {
    const present = buildLxdLabState(healthyLxdRolesByNode);
    const databases = present.view?.databases.map((one) => ({
      ...one,
      replicas: one.replicas.map((replica) => ({
        ...replica,
        answers: false,
        observedAt: null,
        asking: true as const,
      })),
    }));
    const view = { ...present.view, databases } as LabView;
    expect(() => remove({ ...present, view }, 'node-3', false)).toThrow('No response yet from dqlite.');
  });

  it('does not remove the last voter', () => {
    const two = buildLxdLabState({ 'node-1': 'leader', 'node-2': 'spare' });
    expect(() => remove(two, 'node-1', false)).toThrow('would lose its quorum');
    expect(remove(two, 'node-2', false)).toEqual(['node-1: lxc cluster remove node-2']);
  });
});
