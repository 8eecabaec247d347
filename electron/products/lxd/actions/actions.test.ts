import { describe, expect, it } from 'vitest';
import type { StepOf } from '../../../core/steps/step.ts';
import { incusDialect, lxdDialect } from '../dialect.ts';
import { lxdActions } from './index.ts';
import {
  address,
  actionOf,
  lines,
  plan,
  refusal,
  three,
  typed,
  viewOf,
  waitOf,
  type NodeRole,
} from '../../../../test/fakes/products/lxd-action-plans.ts';

describe.each([lxdDialect, incusDialect])('every action of $title', (dialect) => {
  const nodes = { 'recover-quorum': 'node-1', 'leave-raft-node': 'node-3' } as Readonly<Record<string, string>>;
  it.each(lxdActions(dialect).map((action) => [action.info.id, action] as const))(
    '%s has a plan and a description',
    (id, action) => {
      const lost = viewOf(['voter', 'dead', 'dead']);
      const left = viewOf(three);
      const steps = plan(id, {
        dialect,
        instances: true,
        ...(action.info.on === 'node' ? { node: nodes[id] ?? 'node-2' } : {}),
        ...(id === 'recover-quorum' ? { roles: ['voter', 'dead', 'dead'], view: lost } : { view: left }),
        ...(id === 'remove-raft-node' ? { set: { address: address(3) } } : {}),
      });
      const ids = steps.map((step) => step.id);
      expect(new Set(ids).size).toBe(ids.length);
      expect(ids.length).toBeGreaterThan(0);
      expect(action.info.help).toMatch(/\.$/);
      const other = dialect.kind === 'lxd' ? /\b(incus|incusd)\b/ : /\b(lxc|lxd)\b/;
      expect(lines(steps).filter((line) => other.test(line))).toEqual([]);
    },
  );

  it('has a unique id, and is next to the others of its group', () => {
    const actions = lxdActions(dialect).map(({ info }) => info);
    expect(new Set(actions.map(({ id }) => id)).size).toBe(actions.length);
    const groups = actions.map(({ group }) => group).filter((group, at, all) => group !== all[at - 1]);
    expect(groups.toSorted()).toEqual([...new Set(groups)].toSorted());
  });
});

describe('settings', () => {
  it('are passed to LXD unchanged', () => {
    expect(typed('max-voters', { set: { value: '2' } })).toEqual([
      'node-1: lxc config set cluster.max_voters=2',
      'node-1: lxc config get cluster.max_voters',
      'node-1: lxc cluster list',
    ]);
    expect(typed('images-replica', { set: { value: '-1' } })[0]).toBe(
      'node-1: lxc config set cluster.images_minimal_replica=-1',
    );
    expect(typed('offline-threshold', { dialect: incusDialect })[0]).toBe(
      'node-1: incus config set cluster.offline_threshold=20',
    );
  });

  // The messages of LXD 5.0.2.
  it.each([
    ['max-voters', "cannot set 'cluster.max_voters' to '2': Value must be an odd number equal to or higher than 3"],
    ['max-standby', "cannot set 'cluster.max_standby' to '6': Value must be between 0 and 5"],
    ['offline-threshold', "cannot set 'cluster.offline_threshold' to '10': Value must be greater than '10'"],
    ['images-replica', "cannot set 'cluster.images_minimal_replica' to '0': Invalid value for image replica count"],
  ])('that LXD rejects show its message and the allowed values: %s', (id, rejection) => {
    const [set] = plan(id, { set: { value: 'x' } }) as readonly StepOf<'commands'>[];
    const command = { node: 'node-1', words: [] };
    const allowed = actionOf(id).info.parameters[0]?.help;
    expect(set?.explain?.(`Error: ${rejection}\n`, command, false)).toEqual({ message: rejection, fix: allowed });
    expect(set?.explain?.('Error: Failed to begin transaction: EOF\n', command, false)).toBeNull();
  });

  it('are set on a node that responds', () => {
    expect(typed('max-voters', { roles: ['dead', 'leader', 'voter'] })[0]).toMatch(/^node-2: /);
    expect(refusal('max-voters', { roles: ['dead', 'dead', 'dead'] }).code).toBe('node/not-running');
  });
});

describe('roles', () => {
  it('set a failure domain with show, sed and edit', () => {
    const steps = plan('failure-domain', { node: 'node-2', set: { domain: 'rack-7' } });
    expect(lines(steps)[0]).toBe('node-1: lxc cluster show node-2');
    expect(lines(steps)[1]).toContain(`node-1: sed 's/^failure_domain: .*/failure_domain: "rack-7"/'`);
    expect(lines(steps)[2]).toContain('node-1: lxc cluster edit node-2');
    expect((steps[0] as StepOf<'commands'>).chains[0]?.map(({ stdin }) => stdin)).toEqual([
      undefined,
      [{ captured: 'member' }],
      [{ captured: 'edited' }],
    ]);
  });

  it.each(['', 'a b', 'a/b', 'x"; e id', '-a', 'a\\1', 'a&'])('reject the failure domain "%s"', (domain) => {
    expect(refusal('failure-domain', { node: 'node-2', set: { domain } })).toMatchObject({
      code: 'input/invalid',
      field: 'settings.domain',
    });
  });

  it('show which member took over a vote, and whether it is in the same failure domain', () => {
    const four: readonly NodeRole[] = ['leader', 'voter', 'voter', 'standby'];
    const steps = plan('move-role', { node: 'node-2', roles: four });
    expect(lines(steps).slice(0, 2)).toEqual(['node-1: lxc cluster list', 'node-2: sv -w 30 down lxd']);
    const wait = waitOf(steps);
    expect(wait.unmet(viewOf(four))).toBe('node-4 has no vote yet');
    const moved = viewOf(['leader', 'dead', 'voter', 'voter']);
    expect(wait.unmet(moved)).toBeNull();
    expect(wait.tells?.(moved)).toBe('node-4 took over the vote of node-2, in the same failure domain (rack-2)');
    const other = waitOf(plan('move-role', { node: 'node-3', roles: four }));
    expect(other.tells?.(viewOf(['leader', 'voter', 'dead', 'voter']))).toBe(
      'node-4 took over the vote of node-3, in another failure domain (rack-2 instead of default)',
    );
  });

  it('show that no member could take over a vote, and wait for a new leader', () => {
    const wait = waitOf(plan('move-role', { node: 'node-1', set: { how: 'kill' } }));
    expect(wait.unmet(viewOf(three))).toBe('no other member leads yet');
    const after = viewOf(['dead', 'leader', 'voter']);
    expect(wait.unmet(after)).toBeNull();
    expect(wait.tells?.(after)).toBe('No member could take over the vote of node-1: node-2 and node-3 already had one');
  });

  it('cannot move if the node has no vote, or if there would be no majority', () => {
    const spare = refusal('move-role', { node: 'node-4', roles: [...three, 'spare'] });
    expect(spare).toMatchObject({
      code: 'input/invalid',
      field: 'node',
      fix: 'Choose one of the voters: node-1, node-2, node-3.',
    });
    expect(refusal('move-role', { node: 'node-2', roles: ['leader', 'voter', 'dead'] }).message).toContain(
      'there is no majority',
    );
  });
});

it('evacuates a member from another one, and restores it', () => {
  expect(typed('evacuate', { node: 'node-1' })[0]).toBe('node-2: lxc cluster evacuate node-1 --force');
  expect(typed('restore', { node: 'node-1' })[0]).toBe('node-1: lxc cluster restore node-1 --force');
  const wait = waitOf(plan('evacuate', { node: 'node-1' }));
  const view = viewOf(three);
  const evacuated = { ...view, members: view.members.map((one) => ({ ...one, status: 'Evacuated' })) };
  expect([wait.unmet(view), wait.unmet(evacuated)]).toEqual(['node-1 is Online', null]);
});
