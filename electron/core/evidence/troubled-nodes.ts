import type { LabView } from '../../../shared/model/lab.ts';
import { explainUnhealthy, isInformationalWarning } from '../../../shared/verdict/health.ts';
import { findInterruption } from '../../../shared/verdict/interruption.ts';
import { isChangedByOtherProcess } from '../../../shared/verdict/other-process.ts';
import { getTally } from '../../../shared/verdict/quorum.ts';

/** The most nodes whose evidence is gathered. A fault of the whole lab shows on each of its nodes alike. */
const maxNodes = 6;

/** Whether a view shows the cluster itself, rather than Quorate's own work on it or an interruption. */
export const isLeftToItself = (view: LabView): boolean =>
  view.observed &&
  view.state !== 'forming' &&
  view.saving === undefined &&
  findInterruption(view) === null &&
  !isChangedByOtherProcess(view);

/**
 * Lists the nodes whose evidence an operator would look at, the most suspect first:
 * 1. The nodes that a warning is about or quotes, that are down, whose server does not work, or that run but are no
 *    members.
 * 2. The leaders, which log what they see of the others.
 * 3. All other nodes, if something is wrong and no node is to blame.
 *
 * A healthy lab only has those non-members. The list is empty for a lab that is stopped, and while Quorate changes the
 * lab.
 */
export function listTroubledNodes(view: LabView): readonly string[] {
  if (!isLeftToItself(view) || view.nodes.every(({ state }) => state !== 'running')) return [];
  const faults = view.warnings.filter(
    (warning) => !isInformationalWarning(warning) || warning.code === 'log/repeated-error',
  );
  const hasMembers = view.nodes.some(({ outside, auxiliary }) => outside !== true && auxiliary === undefined);
  const outsiders = view.nodes
    .filter(({ outside, state }) => outside === true && state === 'running' && hasMembers)
    .map(({ name }) => name);
  if (faults.length === 0 && explainUnhealthy(view) === null) return outsiders.slice(0, maxNodes);
  const members = view.nodes.filter(({ outside }) => outside !== true);
  const suspects = [
    ...faults.flatMap(({ node }) => node ?? []),
    ...members.filter(({ state, cut }) => state !== 'running' || cut).map(({ name }) => name),
    ...view.databases
      .flatMap(({ replicas }) => replicas)
      .filter(
        ({ kind, impaired, refusesClients, asking }) =>
          kind === 'stopped' || (kind === 'unknown' && asking !== true) || (impaired ?? refusesClients) !== undefined,
      )
      .map(({ node }) => node),
    ...outsiders,
    ...faults.flatMap(({ quote }) => (quote?.log === undefined ? [] : [quote.node])),
  ];
  const leaders = view.databases.flatMap((database) => getTally(database).leaders);
  const others = suspects.length === 0 ? members.map(({ name }) => name) : [];
  const names = [...new Set([...suspects, ...leaders, ...others])].filter((name) =>
    view.nodes.some((node) => node.name === name),
  );
  // The leaders keep their places, however many nodes are suspect.
  const room = Math.max(1, maxNodes - new Set(leaders).size);
  return names.filter((name, index) => index < room || leaders.includes(name));
}
