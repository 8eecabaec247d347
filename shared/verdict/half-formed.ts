import { formatList, plural } from '../text/sentences.ts';
import { isCellHealthy, type StripCell } from './strip-cell.ts';
import type { VerdictInput, Verdict } from './verdict-types.ts';

const withoutBackground = (cells: readonly StripCell[]) =>
  cells.map((cell): StripCell => ({ ...cell, severityColour: 'none' }));

/**
 * Adjusts a verdict for a lab that is not fully formed, since counting votes does not reveal that. An interrupted
 * deploy gets a warning colour. A cluster that the user is still forming by hand gets none, although it cannot lose a
 * node yet.
 * @param verdict its `mark` is the status icon
 */
export function adjustForLabState({ state, nodes, warnings = [] }: VerdictInput, verdict: Verdict): Verdict {
  const nonMembers = nodes.filter((node) => node.outside === true && node.state === 'running').map(({ name }) => name);
  const nonMemberNames = nonMembers.length > 3 ? `${nonMembers.length} nodes` : formatList(nonMembers);
  const nonMemberNote =
    nonMembers.length === 0
      ? ''
      : `${nonMemberNames} ${plural(nonMembers.length, 'is not a member', 'are not members')}`;
  const detail = verdict.detail || nonMemberNote;
  if (state === 'incomplete' && verdict.mark !== 'danger') {
    const intendedMembers = nodes.filter(({ auxiliary }) => auxiliary === undefined);
    const hasNoMembers = nonMembers.length === intendedMembers.length;
    const isUnfinished =
      hasNoMembers ||
      nodes.some((node) => node.state === 'created') ||
      warnings.some(({ remedies = [] }) => remedies.some((remedy) => remedy.do === 'finish'));
    if (isUnfinished)
      return { ...verdict, detail: detail || 'The lab is incomplete', mark: 'warn', background: 'warn' };
  }
  const isBeingFormedByHand =
    state === 'complete' && nonMembers.length > 0 && verdict.databaseCells.every(isCellHealthy);
  const isAtWorstAWarning = verdict.background === 'warn' || verdict.mark === 'ok';
  if (!isBeingFormedByHand || !isAtWorstAWarning) return { ...verdict, detail };
  // The lab is being formed by hand, so the warning icon becomes the neutral `todo` icon.
  const mark = verdict.mark === 'warn' ? 'todo' : verdict.mark;
  return {
    ...verdict,
    detail: `${nonMemberNote} yet`,
    mark,
    background: 'none',
    databaseCells: withoutBackground(verdict.databaseCells),
  };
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
