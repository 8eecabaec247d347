import type { Warning } from '../../../../../shared/model/warning.ts';
import { listed, plural } from '../../../../../shared/text/sentences.ts';
import { advise } from '../../../../../shared/verdict/remedy.ts';
import type { Watch } from '../../../../core/observers/observed-lab.ts';
import type { Observations } from '../../../../core/observers/observer.ts';
import { serversOn } from '../../../../core/recipes/database-health.ts';

/** Milliseconds. A member that leaves by itself gives up its votes first, but they are seen at different times. */
const delay = 2000;

/**
 * Adds the warnings about nodes that `microovn cluster remove --force` has removed, which leaves their servers in OVN's
 * databases.
 */
export const withFormerMembers = (lab: string, watch: Watch): Watch => ({
  react: () => watch.react?.(),
  current: (lasts) => {
    const seen = watch.current(lasts);
    const former = leftVoters(seen).filter(({ node }) => lasts(`former ${node}`, delay));
    if (former.length === 0) return seen;
    const warnings = former.map(({ node, shorts }): Warning => ({
      code: 'replica/leftover',
      message: `${node} is no longer a member of MicroOVN, but ${listed(shorts)} still ${plural(shorts.length, 'counts', 'count')} its vote.`,
      ...advise(lab, 'This kicks its servers, and removes the node', { do: 'remove-member', node, force: true }),
      node,
      unfinished: true,
    }));
    return { ...seen, warnings: [...warnings, ...seen.warnings] };
  },
});

function leftVoters({ members = [], databases }: Observations) {
  if (!members.some(({ answers }) => answers)) return [];
  const ovn = databases.filter(({ id }) => id !== 'cluster');
  const outside = (ovn[0]?.replicas ?? []).filter(({ node }) =>
    members.every((one) => (one.node ?? one.name) !== node),
  );
  return outside
    .map(({ node }) => ({
      node,
      shorts: ovn.filter((one) => serversOn(one, node, 'all').length > 0).map(({ short }) => short),
    }))
    .filter(({ shorts }) => shorts.length > 0);
}
