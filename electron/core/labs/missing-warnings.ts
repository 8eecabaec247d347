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

const sizeCodes: readonly Warning['code'][] = ['lab/at-risk', 'database/even-voters'];

/**
 * Adds generic warnings where the recipe gave none, so that every amber or red headline has a warning. If nothing
 * offers a repair, the first warning says so.
 * @param actions the recipe's actions
 */
export function withMissingWarnings(
  view: LabView,
  actions: readonly ActionInfo[],
  hasPersisted: HasPersisted,
): LabView {
  const isStopped = view.nodes.every(({ state }) => state !== 'running' && state !== 'paused');
  if (!view.observed || view.state === 'forming' || isStopped) return view;
  const warned = {
    ...view,
    warnings: [...view.warnings, ...unavailableNodeWarnings(view), ...unresponsiveServerWarnings(view, hasPersisted)],
  };
  const { mark, text, detail, healthy, cells } = computeVerdict(warned, view.at);
  if (mark !== 'warn' && mark !== 'danger') return warned;
  // Advice on the size of a quorum does not repair a fault, so it does not count for an unhealthy lab.
  const faults = healthy ? warned.warnings : warned.warnings.filter(({ code }) => !sizeCodes.includes(code));
  const hasAdvice = faults.some(({ fix }) => fix !== undefined) || listRepairs(warned, actions).length > 0;
  const isTooSmall = healthy && cells.every(({ quorum }) => quorum.members.length < 3) && detail === '';
  let fallbackFix = 'No repair is known.';
  if (isTooSmall) fallbackFix = 'More nodes would let it lose one.';
  else if (healthy) fallbackFix = 'No repair is known, but another node may help.';
  const advice = hasAdvice ? {} : { fix: fallbackFix };
  if (faults.length > 0)
    return { ...warned, warnings: warned.warnings.map((one) => (one === faults[0] ? { ...one, ...advice } : one)) };
  if (!healthy && !hasPersisted('headline', debounceMs)) return warned;
  const message = `${text}${detail === '' ? '' : `: ${detail}`}.`;
  return { ...warned, warnings: [{ code: 'lab/at-risk', message, ...advice }, ...warned.warnings] };
}

/**
 * Returns warnings for stopped, paused or disconnected nodes that have none yet. These warnings carry no remedy. The
 * repairs beside the headline bring such nodes back, because only those repairs check for a second primary.
 */
function unavailableNodeWarnings({ nodes, warnings }: LabView): readonly Warning[] {
  const nodesWithoutWarning = nodes.filter(({ name }) => warnings.every(({ node }) => node !== name));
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
  // A cluster manager stops everything on a node that a cut keeps out of its group. The warning about the cut covers
  // that.
  const leftOut = databases
    .filter(({ traits }) => traits.needsAllLinks === true)
    .flatMap((group) => {
      const { voting } = getQuorum(group);
      return group.replicas.filter(({ node, cutFrom }) => cutFrom !== undefined && !voting.includes(node));
    });
  const isUsable = ({ name, state, cut, outside }: NodeView) =>
    state === 'running' && !cut && outside !== true && !leftOut.some(({ node }) => node === name);
  return nodes.filter(isUsable).flatMap(({ name }): readonly Warning[] => {
    const unresponsive = databases.flatMap(({ id, short, replicas }) =>
      replicas.filter((one) => one.node === name && isUnresponsive(one)).map(({ kind }) => ({ id, short, kind })),
    );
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
