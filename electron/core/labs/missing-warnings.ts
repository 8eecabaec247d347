import type { Replica } from '../../../shared/model/database.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { NodeView } from '../../../shared/model/node.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import type { ActionInfo } from '../../../shared/model/recipe.ts';
import { formatList, plural } from '../../../shared/text/sentences.ts';
import { describeUnavailableNodes } from '../../../shared/verdict/unavailable-nodes.ts';
import { getQuorum } from '../../../shared/verdict/quorum.ts';
import { listRepairs } from '../../../shared/verdict/repairs.ts';
import { computeVerdict } from '../../../shared/verdict/verdict.ts';
import type { HasPersisted } from '../observers/problem-debouncer.ts';

/**
 * How long a state must persist to get a warning. A supervisor's restart of a server, and an election, take less time.
 */
const debounceMs = 2000;

const clusterSizeCodes: readonly Warning['code'][] = ['lab/at-risk', 'database/even-voters'];

/**
 * Adds generic warnings where the recipe gave none, so that every amber (`warn`) or red (`danger`) headline has a
 * warning. The steps are:
 * 1. Add warnings for unavailable nodes and unresponsive servers.
 * 2. If the headline is amber or red, and no warning offers a repair, give the first warning a fallback advice.
 * 3. If there is no such warning, add a warning that repeats the headline.
 * @param actions the recipe's actions
 * @param hasPersisted returns whether the problem with the given key has been present for the given time
 */
export function withMissingWarnings(
  view: LabView,
  actions: readonly ActionInfo[],
  hasPersisted: HasPersisted,
): LabView {
  const isLabStopped = view.nodes.every(({ state }) => state !== 'running' && state !== 'paused');
  if (!view.observed || view.state === 'forming' || isLabStopped) return view;
  const viewWithWarnings = {
    ...view,
    warnings: [...view.warnings, ...unavailableNodeWarnings(view), ...unresponsiveServerWarnings(view, hasPersisted)],
  };
  const { mark, text, detail, healthy, cells } = computeVerdict(viewWithWarnings, view.at);
  if (mark !== 'warn' && mark !== 'danger') return viewWithWarnings;
  // Advice on the size of a quorum does not repair a fault, so it does not count for an unhealthy lab.
  const relevantWarnings = healthy
    ? viewWithWarnings.warnings
    : viewWithWarnings.warnings.filter(({ code }) => !clusterSizeCodes.includes(code));
  const hasAdvice =
    relevantWarnings.some(({ fix }) => fix !== undefined) || listRepairs(viewWithWarnings, actions).length > 0;
  // `cells` has one entry per database. With fewer than three members, a database cannot lose a node.
  const isTooSmall = healthy && cells.every(({ quorum }) => quorum.members.length < 3) && detail === '';
  let fallbackFix = 'No repair is known.';
  if (isTooSmall) fallbackFix = 'More nodes would let it lose one.';
  else if (healthy) fallbackFix = 'No repair is known, but another node may help.';
  const advice = hasAdvice ? {} : { fix: fallbackFix };
  if (relevantWarnings.length > 0)
    return {
      ...viewWithWarnings,
      warnings: viewWithWarnings.warnings.map((warning) =>
        warning === relevantWarnings[0] ? { ...warning, ...advice } : warning,
      ),
    };
  if (!healthy && !hasPersisted('headline', debounceMs)) return viewWithWarnings;
  const message = `${text}${detail === '' ? '' : `: ${detail}`}.`;
  return { ...viewWithWarnings, warnings: [{ code: 'lab/at-risk', message, ...advice }, ...viewWithWarnings.warnings] };
}

/**
 * Returns warnings for stopped, paused or disconnected nodes that have none yet. These warnings carry no remedy. The
 * repairs beside the headline bring such nodes back, because only those repairs check for a second primary.
 */
function unavailableNodeWarnings({ nodes, warnings }: LabView): readonly Warning[] {
  const nodesWithoutWarning = nodes.filter(({ name }) => warnings.every(({ node }) => node !== name));
  // Each description (`words`) covers one or more nodes. The warning names a node only if there is exactly one.
  return describeUnavailableNodes(nodesWithoutWarning).map(({ nodes: [node = '', secondNode], words }) => ({
    code: 'node/away',
    message: `${words}.`,
    ...(secondNode === undefined ? { node } : {}),
  }));
}

/** Returns a warning for each running node whose servers are stopped or unresponsive. */
function unresponsiveServerWarnings(
  { nodes, databases, warnings }: LabView,
  hasPersisted: HasPersisted,
): readonly Warning[] {
  // A voter that is cut off can be unresponsive until it reaches the others again.
  const isUnresponsive = ({ kind, answers, asking, cutFrom }: Replica) =>
    !answers && asking !== true && (kind === 'stopped' || (kind === 'unknown' && cutFrom === undefined));
  // Where a database needs all links, its failover manager stops everything on a node that a cut keeps out of its
  // group. The warning about the cut covers such a node.
  const excludedByCut = databases
    .filter(({ traits }) => traits.needsAllLinks === true)
    .flatMap((group) => {
      const { voting } = getQuorum(group);
      return group.replicas.filter(({ node, cutFrom }) => cutFrom !== undefined && !voting.includes(node));
    });
  const isUsable = ({ name, state, cut, outside }: NodeView) =>
    state === 'running' && !cut && outside !== true && !excludedByCut.some(({ node }) => node === name);
  return nodes.filter(isUsable).flatMap(({ name }): readonly Warning[] => {
    const unresponsive = databases.flatMap(({ id, short, replicas }) =>
      replicas.filter((one) => one.node === name && isUnresponsive(one)).map(({ kind }) => ({ id, short, kind })),
    );
    // An existing warning about this node counts if it is not about a link to `peers`, and names either no database
    // or one of the unresponsive databases.
    const hasWarning = warnings.some(
      ({ node, database, peers }) =>
        node === name && peers === undefined && unresponsive.some(({ id }) => id === (database ?? id)),
    );
    if (unresponsive.length === 0 || !hasPersisted(`silent ${name}`, debounceMs) || hasWarning) return [];
    const state = unresponsive.every(({ kind }) => kind === 'stopped')
      ? `${plural(unresponsive.length, 'is', 'are')} not running`
      : `${plural(unresponsive.length, 'does', 'do')} not respond`;
    const message = `${formatList(unresponsive.map(({ short }) => short))} ${state} on ${name}.`;
    return [{ code: 'replica/stopped', message, node: name }];
  });
}
