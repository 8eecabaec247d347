import { formatList, plural } from '../text/sentences.ts';
import { isCellHealthy, type StripCell } from './strip-cell.ts';
import type { VerdictInput, Verdict } from './verdict-types.ts';

const withoutBackground = (cells: readonly StripCell[]) =>
  cells.map((cell): StripCell => ({ ...cell, severityColour: 'none' }));

/** Whether the state of a lab is not explained by a run, nor by the user's forming it step by step. */
const isAtRest = ({ state, forming }: VerdictInput): boolean => state !== 'forming' && forming === undefined;

const listNonMembers = ({ nodes }: VerdictInput): readonly string[] =>
  nodes.filter((node) => node.outside === true && node.state === 'running').map(({ name }) => name);

/** Returns the amber headline of a lab whose deploy was interrupted, which counting votes does not reveal. */
export function describeInterruptedDeploy(lab: VerdictInput, ofDatabases: Verdict): Verdict | null {
  const { state, nodes, warnings = [] } = lab;
  if (!isAtRest(lab) || state !== 'incomplete' || !wasDeployInterrupted(nodes, warnings, listNonMembers(lab).length))
    return null;
  const detail = ofDatabases.detail || describeNonMembers(lab) || 'The lab is incomplete';
  return { ...ofDatabases, detail, mark: 'warn', background: 'warn' };
}

/**
 * Returns the headline of a working cluster that other nodes have yet to join. It has no warning colour, although the
 * cluster cannot lose a node yet. A `complete` lab only has such nodes if it was deployed without a cluster.
 */
export function describeUnjoinedNodes(lab: VerdictInput, ofDatabases: Verdict): Verdict | null {
  const { mark, background, databaseCells } = ofDatabases;
  const hasUnjoinedNodes = isAtRest(lab) && lab.state === 'complete' && listNonMembers(lab).length > 0;
  if (!hasUnjoinedNodes || !databaseCells.every(isCellHealthy) || (background !== 'warn' && mark !== 'ok')) return null;
  return {
    ...ofDatabases,
    detail: `${describeNonMembers(lab)} yet`,
    mark: mark === 'warn' ? 'todo' : mark,
    background: 'none',
    databaseCells: withoutBackground(databaseCells),
  };
}

/** Returns e.g. `node-2 and node-3 are not members`, or an empty string if there are no such nodes. */
export function describeNonMembers(lab: VerdictInput): string {
  const nonMembers = listNonMembers(lab);
  if (nonMembers.length === 0) return '';
  const subject = nonMembers.length > 3 ? `${nonMembers.length} nodes` : formatList(nonMembers);
  return `${subject} ${plural(nonMembers.length, 'is not a member', 'are not members')}`;
}

/**
 * Whether an `incomplete` lab still lacks a part of its deploy. The state alone does not show that, because a lab is
 * also `incomplete` if one of its nodes has left the cluster later.
 */
function wasDeployInterrupted(
  nodes: VerdictInput['nodes'],
  warnings: NonNullable<VerdictInput['warnings']>,
  nonMemberCount: number,
): boolean {
  const intendedMembers = nodes.filter(({ auxiliary }) => auxiliary === undefined);
  const hasNoMembers = nonMemberCount === intendedMembers.length;
  const hasNeverStartedNode = nodes.some((node) => node.state === 'created');
  const isFinishAdvised = warnings.some(({ remedies = [] }) => remedies.some((remedy) => remedy.do === 'finish'));
  return hasNoMembers || hasNeverStartedNode || isFinishAdvised;
}

/**
 * Whether a lab that is being deployed has a real fault: a node that is down or cut, or a server that cannot write.
 * Elections do not count, nor do joining servers that cannot vote yet, since both are normal during a deploy.
 */
export function hasFaultDuringDeploy({ nodes, databases }: VerdictInput): boolean {
  return (
    nodes.some(({ state, cut }) => state !== 'created' && (state !== 'running' || cut === true)) ||
    databases.some(({ replicas }) => replicas.some(({ impaired }) => impaired?.cause === 'cannot-write'))
  );
}

/** Builds the verdict that is shown while a deploy is forming the cluster. @param step e.g. `Step 3 of 11` */
export function buildFormingVerdict(text: string, step: string, cells: readonly StripCell[]): Verdict {
  return {
    text,
    detail: step,
    mark: 'run',
    background: 'none',
    expendable: [],
    margin: 0,
    healthy: false,
    databaseCells: withoutBackground(cells),
  };
}
