import { listed, plural } from '../text/sentences.ts';
import { isSound, type StripCell } from './strip-cell.ts';
import type { Judged, Verdict } from './judged.ts';

const plain = (cells: readonly StripCell[]) => cells.map((cell): StripCell => ({ ...cell, ground: 'none' }));

/**
 * Adds to a verdict what the votes do not show. An interrupted deploy needs attention. A cluster that the user is still
 * forming does not, although it cannot lose a node yet.
 */
export function withState({ state, nodes, warnings = [] }: Judged, verdict: Verdict): Verdict {
  const outside = nodes.filter((node) => node.outside === true && node.state === 'running').map(({ name }) => name);
  const some = outside.length > 3 ? `${outside.length} nodes` : listed(outside);
  const note = outside.length === 0 ? '' : `${some} ${plural(outside.length, 'is not a member', 'are not members')}`;
  const detail = verdict.detail || note;
  if (state === 'incomplete' && verdict.mark !== 'danger') {
    const isUnfinished =
      outside.length === nodes.filter(({ auxiliary }) => auxiliary === undefined).length ||
      nodes.some((node) => node.state === 'created') ||
      warnings.some(({ remedies = [] }) => remedies.some((remedy) => remedy.do === 'finish'));
    if (isUnfinished) return { ...verdict, detail: detail || 'The lab is incomplete', mark: 'warn', ground: 'warn' };
  }
  const isGrowing = state === 'complete' && outside.length > 0 && verdict.cells.every(isSound);
  if (!isGrowing || (verdict.ground !== 'warn' && verdict.mark !== 'ok')) return { ...verdict, detail };
  const mark = verdict.mark === 'warn' ? 'todo' : verdict.mark;
  return { ...verdict, detail: `${note} yet`, mark, ground: 'none', cells: plain(verdict.cells) };
}

/**
 * Whether a verdict during a deploy is about a real problem. While servers join, they already count before they vote,
 * and there are elections: neither needs attention unless a node is broken.
 */
export function isBroken({ nodes, databases }: Judged): boolean {
  return (
    nodes.some(({ state, cut }) => state !== 'created' && (state !== 'running' || cut === true)) ||
    databases.some(({ replicas }) => replicas.some(({ impaired }) => impaired?.cause === 'cannot-write'))
  );
}

/** The verdict while a deploy is forming the cluster. @param step e.g. `Step 3 of 11` */
export function starting(text: string, step: string, cells: readonly StripCell[]): Verdict {
  return {
    text,
    detail: step,
    mark: 'run',
    ground: 'none',
    expendable: [],
    margin: 0,
    healthy: false,
    cells: plain(cells),
  };
}
