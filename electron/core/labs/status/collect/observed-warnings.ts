import type { LabView } from '../../../../../shared/model/lab.ts';
import { withTraits, type Warning } from '../../../../../shared/model/warning.ts';
import { hasFaultDuringDeploy } from '../../../../../shared/verdict/half-formed.ts';
import { listNonMemberWarnings } from '../../member-nodes.ts';
import type { PassContext } from '../pass.ts';
import { shouldFormCluster } from '../../../recipes/by-hand.ts';
import { isClientWarning } from '../../../../../shared/verdict/warning-kinds.ts';

type Context = Pick<PassContext, 'resources' | 'observers' | 'observations' | 'isDeploy' | 'currentAndFormerMembers'>;

/** Lists the warnings of the product's observer, and those about non-members, unless their state is intended. */
export function listObservedWarnings(view: LabView, context: Context): readonly Warning[] {
  const { resources, observations } = context;
  if (observations === null) return [];
  const nonMemberWarnings = listNonMemberWarnings(view.name, resources.listing.nodes, observations, view.at);
  return [...nonMemberWarnings, ...observations.warnings]
    .map((warning) => withTraits(warning, resources.recipe?.info.warnings))
    .filter((warning) => !isIntended(warning, view, context));
}

/**
 * Whether a warning describes an intended state: a cluster that a run or the user is still forming, or a node that the
 * user has taken out of the cluster.
 */
export function isIntended({ code, node = '', unfinished }: Warning, view: LabView, context: Context): boolean {
  const { observers, isDeploy, currentAndFormerMembers } = context;
  // A new voter counts towards the quorum before it can vote, and the nodes' first responses arrive in any order.
  if (code === 'database/no-quorum' && isDeploy) return !hasFaultDuringDeploy(view);
  const isAboutSetUp = unfinished === true || code === 'node/not-a-member' || code === 'database/even-voters';
  const isSetUpElsewhere = observers?.openRunWatch?.warning?.code === 'change/running' && view.state !== 'complete';
  if (view.runId !== null || isSetUpElsewhere) return isAboutSetUp;
  const isFormedByHand = !shouldFormCluster(view.request) || observers?.formingWatch?.state != null;
  // A former member has been removed on purpose.
  if (code === 'node/not-a-member') return isFormedByHand || currentAndFormerMembers.has(node);
  // While the user is still joining nodes by hand, the number of voters is not final.
  const isForming = isFormedByHand && observers?.formingWatch?.hasFormed !== true;
  if (code === 'database/even-voters')
    return isForming || (isFormedByHand && view.nodes.some(({ outside }) => outside === true));
  // A formed cluster may lack what only Quorate's own steps add, such as a demo, but its clients must work.
  if (isClientWarning({ code })) return isAboutSetUp && isForming;
  return isAboutSetUp && isFormedByHand;
}
