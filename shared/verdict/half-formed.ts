import { formatList, plural } from '../text/sentences.ts';
import { isCellHealthy, type StripCell } from './strip-cell.ts';
import type { VerdictInput, Verdict } from './verdict-types.ts';
import { adjustForForming } from './forming-headline.ts';

const withoutBackground = (cells: readonly StripCell[]) =>
  cells.map((cell): StripCell => ({ ...cell, severityColour: 'none' }));

/**
 * Adjusts the headline (`verdict`) of a lab that is not fully formed, since counting votes does not reveal that.
 * - An interrupted deploy gets the warning icon (`mark`) and colour, unless the headline already shows a danger.
 * - A cluster that the user is still forming by hand loses its warning colour, although it cannot lose a node yet.
 * - In any other lab, an empty second line (`detail`) names the running nodes that are not members.
 */
export function adjustForLabState(lab: VerdictInput, verdict: Verdict): Verdict {
  if (lab.forming !== undefined) return adjustForForming(lab, lab.forming, verdict);
  const { state, nodes, warnings = [] } = lab;
  const nonMembers = nodes.filter((node) => node.outside === true && node.state === 'running').map(({ name }) => name);
  const nonMemberNote = describeNonMembers(nonMembers);
  const detail = verdict.detail || nonMemberNote;
  if (state === 'incomplete' && verdict.mark !== 'danger' && wasDeployInterrupted(nodes, warnings, nonMembers.length))
    return { ...verdict, detail: detail || 'The lab is incomplete', mark: 'warn', background: 'warn' };
  // A `complete` lab only has non-members if it was deployed without a cluster (`form=false`).
  const isBeingFormedByHand =
    state === 'complete' && nonMembers.length > 0 && verdict.databaseCells.every(isCellHealthy);
  // Only a headline that merely warns, or is fine anyway, may be toned down.
  const isAtWorstAWarning = verdict.background === 'warn' || verdict.mark === 'ok';
  if (!isBeingFormedByHand || !isAtWorstAWarning) return { ...verdict, detail };
  // The warning icon becomes the neutral `todo` icon.
  const mark = verdict.mark === 'warn' ? 'todo' : verdict.mark;
  return {
    ...verdict,
    detail: `${nonMemberNote} yet`,
    mark,
    background: 'none',
    databaseCells: withoutBackground(verdict.databaseCells),
  };
}

/** Returns e.g. `node-2 and node-3 are not members`, or an empty string if there are no such nodes. */
function describeNonMembers(nonMembers: readonly string[]): string {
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
