import type { LabView } from '../../../../../shared/model/lab.ts';
import { hasTrait, withTraits, type Warning } from '../../../../../shared/model/warning.ts';
import { hasFaultDuringDeploy } from '../../../../../shared/verdict/half-formed.ts';
import { listNonMemberWarnings } from '../../member-nodes.ts';
import type { PassContext } from '../pass.ts';
import { shouldFormCluster } from '../../../recipes/by-hand.ts';
import { applyExcuse, type Excuse } from '../excuses/excuse.ts';

type Context = Pick<PassContext, 'resources' | 'observers' | 'observations' | 'isDeploy' | 'currentAndFormerMembers'>;

/** Lists the warnings of the product's observer, and those about non-members, unless their state is intended. */
export function listObservedWarnings(view: LabView, context: Context): readonly Warning[] {
  const { resources, observations } = context;
  if (observations === null) return [];
  const nonMemberWarnings = listNonMemberWarnings(view.name, resources.listing.nodes, observations, view.at);
  return listUnintended([...nonMemberWarnings, ...observations.warnings], view, context);
}

/** Gives an observer's warnings their traits, and leaves out those whose state is intended. */
export function listUnintended(observed: readonly Warning[], view: LabView, context: Context): readonly Warning[] {
  const warnings = observed.map((warning) => withTraits(warning, context.resources.recipe?.info.warnings));
  return applyExcuse({ ...view, warnings }, buildSetUpExcuse(view, context)).warnings;
}

/**
 * Excuses a cluster that a run or the user is still forming, and a node that the user has taken out of the cluster. It
 * comes before all other excuses, because no pass must look for the cause of an intended state.
 */
function buildSetUpExcuse(view: LabView, { observers, isDeploy, currentAndFormerMembers }: Context): Excuse {
  const { openRunWatch, formingWatch } = observers ?? {};
  const hasRun = view.runId !== null || (openRunWatch?.warning?.code === 'change/running' && view.state !== 'complete');
  const isFormedByHand = !shouldFormCluster(view.request) || formingWatch?.state != null;
  const isForming = isFormedByHand && formingWatch?.hasFormed !== true;
  const explains = (warning: Warning) => {
    const { code, node = '', unfinished } = warning;
    // A new voter counts towards the quorum before it can vote, and the nodes' first responses arrive in any order.
    if (code === 'database/no-quorum' && isDeploy) return !hasFaultDuringDeploy(view);
    if (hasRun) return unfinished === true || code === 'node/not-a-member' || code === 'database/even-voters';
    // A former member has been removed on purpose.
    if (code === 'node/not-a-member') return isFormedByHand || currentAndFormerMembers.has(node);
    // While the user is still joining nodes by hand, the number of voters is not final.
    if (code === 'database/even-voters')
      return isForming || (isFormedByHand && view.nodes.some(({ outside }) => outside === true));
    if (unfinished !== true) return false;
    // A formed cluster may lack what only Quorate's own steps add, such as a demo, but neither clients nor data.
    if (hasTrait(warning, 'unusable')) return isForming || formingWatch?.state?.plan.nodes.includes(node) === true;
    return hasTrait(warning, 'client') ? isForming : isFormedByHand;
  };
  return { explains, ...(hasRun ? { isOwnWork: true } : { isSetUp: true }) };
}
