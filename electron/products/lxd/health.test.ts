import { describe, expect, it } from 'vitest';
import { lxd } from './lxd.ts';
import {
  planLxdDeploy,
  buildLxdLabState,
  buildLxdRequest,
  type LxdMemberRole,
} from '../../../test/fakes/products/lxd-plans.ts';

describe('the last step of a deploy', () => {
  function unmet(
    roles: Readonly<Record<string, LxdMemberRole>>,
    silent: readonly string[] = [],
    isNew = true,
  ): string | null {
    const nodes = Object.keys(roles);
    const steps = isNew
      ? planLxdDeploy(lxd, buildLxdRequest(lxd, {}, nodes.length))
      : planLxdDeploy(lxd, buildLxdRequest(lxd), buildLxdLabState(roles));
    const health = steps.find(({ id }) => id === 'health');
    const { view } = buildLxdLabState(roles, silent);
    return health?.kind === 'wait' && view !== null ? health.unmet(view) : 'no health';
  }
  const of = (...kinds: LxdMemberRole[]) => Object.fromEntries(kinds.map((kind, index) => [`node-${index + 1}`, kind]));

  it.each([
    [of('leader')],
    [of('leader', 'standby')],
    [of('leader', 'voter', 'voter')],
    [of('voter', 'voter', 'leader', 'standby', 'standby', 'spare', 'spare')],
  ])('ends with final roles: %o', (roles) => expect(unmet(roles)).toBeNull());

  it.each([
    [of('leader', 'voter', 'standby'), '2 of 3 voters'],
    [of('leader', 'voter', 'voter', 'spare'), '0 of 1 stand-bys'],
    [of('voter', 'voter', 'voter'), 'dqlite has no leader yet'],
    [of('leader', 'leader', 'voter'), 'dqlite: node-1 and node-2 both claim to lead'],
    [of('leader', 'voter', 'none'), 'not a member yet: node-3'],
  ])('waits with %o', (roles, words) => expect(unmet(roles)).toBe(words));

  it('waits until LXD calls every member Online', () => {
    expect(unmet(of('leader', 'voter', 'voter'), ['node-3'])).toBe('not Online: node-3 Offline (stopped)');
  });

  it('accepts any number of voters in an existing cluster', () => {
    expect(unmet(of('leader', 'voter', 'voter', 'voter', 'voter'), [], false)).toBeNull();
    expect(unmet(of('leader', 'spare'), [], false)).toBeNull();
  });
});
