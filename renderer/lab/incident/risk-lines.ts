import type { WritingView } from '../../../shared/model/writing.ts';
import type { MarkKind } from '../../parts/kinds.ts';
import { writingWords } from '../writing/words.ts';

const words = writingWords.risks;

/** A line under "Now" in the incident card. */
export interface RiskLine {
  readonly mark: MarkKind;
  readonly text: string;
}

/**
 * Builds the incident card's lines on what is at risk: first the writes that Keep writing has counted, then the risks
 * that follow from the lab's state.
 * @param writing null if Keep writing is off
 * @param lostInIncident undefined if the losses of this incident were not told from earlier ones
 */
export function buildRiskLines(
  stateRisks: readonly string[],
  writing: Pick<WritingView, 'acknowledged' | 'lost' | 'atRisk' | 'atRiskGroups'> | null,
  lostInIncident?: number,
): readonly RiskLine[] {
  const stateRiskLines = stateRisks.map((text): RiskLine => ({ mark: 'warn', text }));
  if (writing === null) return stateRiskLines;
  const { acknowledged: acknowledgedCount, lost: lostCount, atRisk: atRiskCount } = writing;
  const writesAtRiskLines = writing.atRiskGroups.map(({ count, nodes }): RiskLine => ({
    mark: 'warn',
    text: words.onlyOnNodes(count, nodes),
  }));
  if (lostCount !== null && lostCount > 0) {
    const isFromBefore = lostInIncident === 0;
    const text = (isFromBefore ? words.lostBefore : words.lost)(lostCount);
    return [{ mark: isFromBefore ? 'warn' : 'danger', text }, ...writesAtRiskLines, ...stateRiskLines];
  }
  const isSafe = acknowledgedCount > 0 && lostCount === 0 && atRiskCount === 0;
  return [...(isSafe ? [{ mark: 'ok', text: words.noneLost } as const] : writesAtRiskLines), ...stateRiskLines];
}
