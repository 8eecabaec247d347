import { hasElections } from '../model/replication.ts';
import type { DatabaseView } from '../model/database.ts';
import { formatNodeList } from '../text/link-summary.ts';
import { formatList } from '../text/sentences.ts';
import { listFailoverReadyNodes } from '../verdict/activity.ts';
import { canWrite } from '../verdict/can-write.ts';
import type { VerdictInput, Verdict } from '../verdict/verdict-types.ts';
import { getQuorum } from '../verdict/quorum.ts';
import { getRolePhrases } from '../verdict/role-phrases.ts';
import { isUplinkHost } from '../model/workloads.ts';
import { formatInstances } from '../verdict/workload-forecast.ts';

/**
 * Lists what can still go wrong in a lab that has a fault, a sentence each: first the risks to the data, then the risk
 * that writes stop. A split brain is left out if a warning reports it, since it is then a fault of the incident.
 */
export function listIncidentRisks(lab: VerdictInput, { expendable: expendableNodes }: Verdict): readonly string[] {
  const dataRiskSentences = lab.databases
    .filter((one) => !hasElections(one) && !hasSplitWarning(lab, one))
    .flatMap(listDataRisks);
  const essentialNodes = lab.nodes
    .filter((node) => !isUplinkHost(node))
    .filter(({ state, cut, outside: isNonMember }) => state === 'running' && cut !== true && isNonMember !== true)
    .map(({ name }) => name)
    .filter((name) => !expendableNodes.includes(name));
  const isSavingSnapshot = lab.saving !== undefined;
  const noFurtherFailures: readonly string[] = [];
  const isFragile = essentialNodes.length > 0 && !isSavingSnapshot && canWrite(lab, noFurtherFailures).canWrite;
  return [
    ...new Set(dataRiskSentences),
    ...describeStrandedInstances(lab),
    ...(isFragile ? [`Writes can stop if ${formatNodeList(essentialNodes, 'or')} fails.`] : []),
  ];
}

/** Names the instances whose disks are on nodes that are off, which a lab that accepts writes could hide. */
function describeStrandedInstances({ nodes, workloads }: VerdictInput): readonly string[] {
  const isOff = (node: string) => nodes.some(({ name, state }) => name === node && state === 'stopped');
  const stranded = workloads?.instances.filter(({ node }) => isOff(node)) ?? [];
  if (stranded.length === 0) return [];
  const homes = [...new Set(stranded.map(({ node }) => node))];
  return [`${formatInstances(stranded.map(({ name }) => name))} cannot run without ${formatNodeList(homes)}.`];
}

const hasSplitWarning = ({ warnings = [] }: VerdictInput, { id }: DatabaseView) =>
  warnings.some(({ code, database = id }) => code === 'database/split' && database === id);

/** Says what a split brain means for writes, without repeating its warning. Null unless a warning reports one. */
export function describeSplitEffect(lab: VerdictInput): string | null {
  const database = lab.databases.find((one) => getQuorum(one).state === 'split' && hasSplitWarning(lab, one));
  if (database === undefined) return null;
  const others = getQuorum(database).leaders.length > 2 ? 'others' : 'other';
  return `Writes to one ${getRolePhrases(database).activeNoun} do not reach the ${others}`;
}

/** Describes the risk to a database without elections: split brain, or a primary that no standby could replace. */
function listDataRisks(database: DatabaseView): readonly string[] {
  const { leaders, members } = getQuorum(database);
  const [leader] = leaders;
  if (leaders.length > 1) return [`${formatList(leaders)} each accept writes. Only those of one can be kept.`];
  if (leader === undefined || members.length < 2 || listFailoverReadyNodes(database).length > 0) return [];
  return [`No other replica gets the writes of ${leader}. If it is replaced now, they are lost.`];
}
