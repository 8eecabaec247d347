import { formatList, plural } from '../text/sentences.ts';
import { isCellHealthy, type StripCell } from './strip-cell.ts';
import type { VerdictInput, Verdict } from './verdict-types.ts';

const withoutBackground = (cells: readonly StripCell[]) =>
  cells.map((cell): StripCell => ({ ...cell, ground: 'none' }));

/**
 * Adjusts a verdict for a lab that is not fully formed, which the votes do not show. An interrupted deploy gets a
 * warning colour. A cluster that the user is still forming by hand gets no warning colour, although it cannot lose a
 * node yet.
 * In a verdict, `mark` is the status icon, `ground` is the background colour, and `cells` are the summaries of the
 * databases.
 */
export function adjustForLabState({ state, nodes, warnings = [] }: VerdictInput, verdict: Verdict): Verdict {
  const nonMembers = nodes.filter((node) => node.outside === true && node.state === 'running').map(({ name }) => name);
  const subject = nonMembers.length > 3 ? `${nonMembers.length} nodes` : formatList(nonMembers);
  const note =
    nonMembers.length === 0 ? '' : `${subject} ${plural(nonMembers.length, 'is not a member', 'are not members')}`;
  const detail = verdict.detail || note;
  if (state === 'incomplete' && verdict.mark !== 'danger') {
    const hasNoMembers = nonMembers.length === nodes.filter(({ auxiliary }) => auxiliary === undefined).length;
    const isUnfinished =
      hasNoMembers ||
      nodes.some((node) => node.state === 'created') ||
      warnings.some(({ remedies = [] }) => remedies.some((remedy) => remedy.do === 'finish'));
    if (isUnfinished) return { ...verdict, detail: detail || 'The lab is incomplete', mark: 'warn', ground: 'warn' };
  }
  const isBeingFormedByHand = state === 'complete' && nonMembers.length > 0 && verdict.cells.every(isCellHealthy);
  const isOkOrWarning = verdict.ground === 'warn' || verdict.mark === 'ok';
  if (!isBeingFormedByHand || !isOkOrWarning) return { ...verdict, detail };
  // The lab is being formed by hand, so the warning icon becomes the neutral `todo` icon.
  const mark = verdict.mark === 'warn' ? 'todo' : verdict.mark;
  return { ...verdict, detail: `${note} yet`, mark, ground: 'none', cells: withoutBackground(verdict.cells) };
}

/**
 * Whether a lab that is being deployed has a real fault: a node that is down, or a server that cannot write. Elections,
 * and joining servers that count before they vote, are normal during a deploy.
 */
export function hasFaultDuringDeploy({ nodes, databases }: VerdictInput): boolean {
  return (
    nodes.some(({ state, cut }) => state !== 'created' && (state !== 'running' || cut === true)) ||
    databases.some(({ replicas }) => replicas.some(({ impaired }) => impaired?.cause === 'cannot-write'))
  );
}

/** Builds the verdict that is shown while a deploy is forming the cluster. @param step e.g. `Step 3 of 11` */
export function formingVerdict(text: string, step: string, cells: readonly StripCell[]): Verdict {
  return {
    text,
    detail: step,
    mark: 'run',
    ground: 'none',
    expendable: [],
    margin: 0,
    healthy: false,
    cells: withoutBackground(cells),
  };
}
