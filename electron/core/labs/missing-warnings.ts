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
 * 2. If the headline is amber or red, and no warning offers a repair, add fallback advice to the first warning.
 * 3. If the amber or red headline still has no warning, add one that repeats the headline.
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
  const {
    mark,
    text,
    detail,
    healthy: isHealthy,
    databaseCells: databaseSummaries,
  } = computeVerdict(viewWithWarnings, view.at);
  if (mark !== 'warn' && mark !== 'danger') return viewWithWarnings;
  // A healthy lab can be amber because it is too small. In an unhealthy lab, advice on its size repairs nothing.
  const relevantWarnings = isHealthy
    ? viewWithWarnings.warnings
    : viewWithWarnings.warnings.filter(({ code }) => !clusterSizeCodes.includes(code));
  const hasAdvice =
    relevantWarnings.some(({ fix }) => fix !== undefined) || listRepairs(viewWithWarnings, actions).length > 0;
  // With fewer than three members, a database cannot lose a node.
  const isTooSmall = isHealthy && databaseSummaries.every(({ quorum }) => quorum.members.length < 3) && detail === '';
  let fallbackFix = 'No repair is known.';
  if (isTooSmall) fallbackFix = 'More nodes would let it lose one.';
  else if (isHealthy) fallbackFix = 'No repair is known, but another node may help.';
  const advice = hasAdvice ? {} : { fix: fallbackFix };
  if (relevantWarnings.length > 0)
    return {
      ...viewWithWarnings,
      warnings: viewWithWarnings.warnings.map((warning) =>
        warning === relevantWarnings[0] ? { ...warning, ...advice } : warning,
      ),
    };
  if (!isHealthy && !hasPersisted('headline', debounceMs)) return viewWithWarnings;
  const message = `${text}${detail === '' ? '' : `: ${detail}`}.`;
  return { ...viewWithWarnings, warnings: [{ code: 'lab/at-risk', message, ...advice }, ...viewWithWarnings.warnings] };
}

/**
 * Returns warnings for stopped, paused or disconnected nodes that have no warning yet. They offer no remedy, because a
 * node must only come back after a check for a second primary, which the repairs of `listRepairs` include.
 */
function unavailableNodeWarnings({ nodes, warnings }: LabView): readonly Warning[] {
  const nodesWithoutWarning = nodes.filter(({ name }) => warnings.every(({ node }) => node !== name));
  return describeUnavailableNodes(nodesWithoutWarning).map(({ nodes: [firstNode = '', secondNode], sentence }) => {
    const isAboutOneNode = secondNode === undefined;
    return { code: 'node/away', message: `${sentence}.`, ...(isAboutOneNode ? { node: firstNode } : {}) };
  });
}

/** Returns a warning for each running node whose servers are stopped or unresponsive. */
function unresponsiveServerWarnings(
  { nodes, databases, warnings }: LabView,
  hasPersisted: HasPersisted,
): readonly Warning[] {
  // A voter that is cut off can be unresponsive until it reaches the others again.
  const isUnresponsive = ({ kind, answers, asking, cutFrom }: Replica) =>
    !answers && asking !== true && (kind === 'stopped' || (kind === 'unknown' && cutFrom === undefined));
  // If a database needs all links, its failover manager stops everything on a node that a cut excludes from the quorum.
  // The warning about the cut covers such a node.
  const excludedByCut = databases
    .filter(({ traits }) => traits.needsAllLinks === true)
    .flatMap((database) => {
      const { voting } = getQuorum(database);
      return database.replicas.filter(({ node, cutFrom }) => cutFrom !== undefined && !voting.includes(node));
    });
  const shouldBeServing = ({ name, state, cut, outside }: NodeView) =>
    state === 'running' && !cut && outside !== true && !excludedByCut.some(({ node }) => node === name);
  return nodes.filter(shouldBeServing).flatMap(({ name }): readonly Warning[] => {
    const unresponsive = databases.flatMap(({ id, short, replicas }) =>
      replicas.filter((one) => one.node === name && isUnresponsive(one)).map(({ kind }) => ({ id, short, kind })),
    );
    const hasWarning = warnings.some(({ node, database, peers }) => {
      const isAboutLink = peers !== undefined;
      const coversUnresponsiveServer = database === undefined || unresponsive.some(({ id }) => id === database);
      return node === name && !isAboutLink && coversUnresponsiveServer;
    });
    if (unresponsive.length === 0 || !hasPersisted(`silent ${name}`, debounceMs) || hasWarning) return [];
    const state = unresponsive.every(({ kind }) => kind === 'stopped')
      ? `${plural(unresponsive.length, 'is', 'are')} not running`
      : `${plural(unresponsive.length, 'does', 'do')} not respond`;
    const message = `${formatList(unresponsive.map(({ short }) => short))} ${state} on ${name}.`;
    return [{ code: 'replica/stopped', message, node: name }];
  });
}
