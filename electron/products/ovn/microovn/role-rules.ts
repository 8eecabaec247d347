import type { Remedy } from '../../../../shared/verdict/remedy.ts';
import type { RoleRule, RoleRules } from '../../../../shared/verdict/resized-lab.ts';

/** How many members MicroOVN gives the service `central`, which runs OVN's databases, when they join. */
export const defaultCentralCount = 3;

/** Builds the remedy that starts servers of OVN's databases on a member. */
export const buildEnableCentralRemedy = (node: string): Remedy => ({
  do: 'type',
  node,
  command: 'microovn enable central',
});

const centralRule: RoleRule = {
  getsServer: (_node, voterCount) => voterCount < defaultCentralCount,
  giveVotes: (nodes) => nodes.map(buildEnableCentralRemedy),
};

/**
 * How MicroOVN assigns the roles (`resources/images/microovn/src/daemon/roles.ts`). It moves the votes of its own
 * database by itself, but never the service `central`.
 */
export const microovnRoleRules: RoleRules = {
  cluster: { countRoles: (members) => (members < 3 ? { voters: 1, standbys: 0 } : { voters: 3, standbys: 3 }) },
  nb: centralRule,
  sb: centralRule,
};
