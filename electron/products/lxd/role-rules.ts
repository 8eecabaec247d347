import type { RoleRules } from '../../../shared/verdict/resized-lab.ts';
import type { CurrentLabState } from '../../core/recipes/lab.ts';
import { clusterDefaults } from './observe/cluster-config.ts';

/**
 * Returns how LXD 5.0 and Incus 6.0 assign the roles (lxd/cluster/membership.go, and `app/roles.go` of go-dqlite). One
 * or two members have one voter. From three members on, `cluster.max_voters` vote, and `cluster.max_standby` are
 * stand-bys. Without the cluster's settings there is no rule, so nothing is forecast.
 */
export function getLxdRoleRules({ view }: CurrentLabState): RoleRules {
  if (view?.config === undefined) return {};
  const config = { ...clusterDefaults, ...view.config };
  const [maxVoters, standbys] = [Number(config['cluster.max_voters']), Number(config['cluster.max_standby'])];
  return {
    dqlite: {
      countRoles: (memberCount) => ({ voters: memberCount < 3 ? 1 : Math.min(memberCount, maxVoters), standbys }),
      giveVotes: (_nodes, voterCount) => [{ do: 'action', action: 'max-voters', settings: { value: voterCount } }],
    },
  };
}
