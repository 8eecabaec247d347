import type { Replica } from '../../../../../shared/model/replica.ts';
import type { LabView } from '../../../../../shared/model/lab.ts';
import type { NodeView } from '../../../../../shared/model/node.ts';
import { hasTrait, type Warning } from '../../../../../shared/model/warning.ts';
import type { ActionInfo } from '../../../../../shared/model/recipe.ts';
import { formatList, plural } from '../../../../../shared/text/sentences.ts';
import { getQuorum } from '../../../../../shared/verdict/quorum.ts';
import { listRepairs } from '../../../../../shared/verdict/repairs.ts';
import { buildAbsenceWarnings, traceRootCauses } from '../../../../../shared/verdict/root-causes.ts';
import { computeVerdict } from '../../../../../shared/verdict/verdict.ts';
import { isAboutManager, isAboutServers } from '../../../../../shared/verdict/warning-kinds.ts';
import type { HasPersisted } from '../../../observers/problem-debouncer.ts';

/**
 * How long a state must persist to get a warning. A supervisor's restart of a server, and an election, take less time.
 */
const debounceMs = 2000;

/**
 * Adds generic warnings where the recipe gave none, so that every amber (`warn`) or red (`danger`) headline has a
 * warning. The steps are:
 * 1. Add warnings for unavailable nodes and unresponsive servers.
 * 2. If the headline is amber or red, and no warning offers a repair, add fallback advice to the first root cause.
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
    warnings: [
      ...view.warnings,
      ...buildAbsenceWarnings(view).map(({ warning }) => warning),
      ...unresponsiveServerWarnings(view, hasPersisted),
    ],
  };
  const headline = computeVerdict(viewWithWarnings, view.at);
  const { mark, text, detail, healthy: isHealthy } = headline;
  if (mark !== 'warn' && mark !== 'danger') return viewWithWarnings;
  // A lab is healthy if everything in it works. It is still amber if it cannot lose a node, which a warning about its
  // size explains. In an unhealthy lab something is broken, and such a warning neither explains nor repairs that.
  const consequences = traceRootCauses(viewWithWarnings);
  const relevantWarnings = viewWithWarnings.warnings.filter(
    (warning) =>
      warning.informational !== true && !consequences.has(warning) && (isHealthy || !hasTrait(warning, 'layout')),
  );
  const hasAdvice =
    relevantWarnings.some(({ fix }) => fix !== undefined) || listRepairs(viewWithWarnings, actions).length > 0;
  const advice = hasAdvice ? {} : { fix: chooseFallbackFix(headline) };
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

/** Chooses the advice for an amber or red headline for which no warning offers a repair. */
function chooseFallbackFix({ healthy, databaseCells, detail }: ReturnType<typeof computeVerdict>): string {
  if (databaseCells.some(({ quorum }) => quorum.state === 'no-leader'))
    return 'Wait for the election to end. If it does not, the logs of the voters may say why.';
  if (!healthy) return 'No repair is known.';
  // With fewer than three members, a database cannot lose a node.
  const areAllDatabasesTooSmall = databaseCells.every(({ quorum }) => quorum.members.length < 3);
  // `detail` is the headline's second line. If there is one, size may not be the only reason.
  const isSizeOnlyReason = areAllDatabasesTooSmall && detail === '';
  return isSizeOnlyReason ? 'More nodes would let it lose one.' : 'No repair is known, but another node may help.';
}

/**
 * Returns a warning for each running member whose servers are stopped or unresponsive, unless a warning about that node
 * covers them already.
 */
function unresponsiveServerWarnings(
  { nodes, databases, warnings }: LabView,
  hasPersisted: HasPersisted,
): readonly Warning[] {
  const nodesExcludedByCut = listNodesExcludedByCut(databases);
  const shouldBeServing = ({ name, state, cut, outside }: NodeView) => {
    const isMember = outside !== true;
    return state === 'running' && !cut && isMember && !nodesExcludedByCut.includes(name);
  };
  return nodes.filter(shouldBeServing).flatMap(({ name }): readonly Warning[] => {
    const unresponsive = databases.flatMap(({ id, short, replicas }) =>
      replicas.filter((one) => one.node === name && isUnresponsive(one)).map(({ kind }) => ({ id, short, kind })),
    );
    const hasWarning = warnings.some((warning) => {
      const { node, database, peers, informational } = warning;
      const isAboutLink = peers !== undefined;
      const coversUnresponsiveServer =
        database === undefined
          ? isAboutServers(warning) || isAboutManager(warning)
          : unresponsive.some(({ id }) => id === database);
      return node === name && !isAboutLink && informational !== true && coversUnresponsiveServer;
    });
    if (unresponsive.length === 0 || !hasPersisted(`silent ${name}`, debounceMs) || hasWarning) return [];
    const state = unresponsive.every(({ kind }) => kind === 'stopped')
      ? `${plural(unresponsive.length, 'is', 'are')} not running`
      : `${plural(unresponsive.length, 'does', 'do')} not respond`;
    const message = `${formatList(unresponsive.map(({ short }) => short))} ${state} on ${name}.`;
    return [{ code: 'replica/stopped', message, node: name }];
  });
}

/**
 * Whether a server is stopped, or has timed out although none of its links is cut. A voter with a cut link may stay
 * silent until it reaches the others again.
 */
function isUnresponsive({ kind, answers, asking, cutFrom }: Replica): boolean {
  const hasTimedOut = kind === 'unknown';
  const hasCutLink = cutFrom !== undefined;
  return !answers && asking !== true && (kind === 'stopped' || (hasTimedOut && !hasCutLink));
}

/**
 * Lists the nodes that a cut link excludes from a quorum in which each member must reach every other, such as
 * Corosync's. The failover manager stops all servers on such a node, and the warning about the cut covers that.
 */
function listNodesExcludedByCut(databases: LabView['databases']): readonly string[] {
  return databases
    .filter(({ traits }) => traits.needsAllLinks === true)
    .flatMap((database) => {
      const { voting } = getQuorum(database);
      return database.replicas.filter(({ node, cutFrom }) => cutFrom !== undefined && !voting.includes(node));
    })
    .map(({ node }) => node);
}
