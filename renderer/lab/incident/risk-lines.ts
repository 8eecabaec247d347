import type { WritingView } from '../../../shared/model/writing.ts';
import type { MarkKind } from '../../parts/kinds.ts';
import { writingWords } from '../writing/words.ts';

const words = writingWords.risks;

/** A line under "At risk" in the incident card. */
export interface RiskLine {
  readonly mark: MarkKind;
  readonly text: string;
}

/**
 * Builds the incident card's lines on what is at risk: first the writes that Keep writing has counted, then the risks
 * that follow from the lab's state.
 */
export function buildRiskLines(
  risks: readonly string[],
  writing: Pick<WritingView, 'acknowledged' | 'lost' | 'atRisk' | 'risks'> | null,
): readonly RiskLine[] {
  const stateRisks = risks.map((text): RiskLine => ({ mark: 'warn', text }));
  if (writing === null) return stateRisks;
  const { acknowledged, lost, atRisk } = writing;
  // Each entry of `writing.risks` counts acknowledged writes that only these nodes have.
  const countedRisks = writing.risks.map(({ count, nodes }): RiskLine => ({
    mark: 'warn',
    text: words.only(count, nodes),
  }));
  if (lost !== null && lost > 0) return [{ mark: 'danger', text: words.lost(lost) }, ...countedRisks, ...stateRisks];
  const isSafe = acknowledged > 0 && lost === 0 && atRisk === 0;
  return [...(isSafe ? [{ mark: 'ok', text: words.noneLost } as const] : countedRisks), ...stateRisks];
}
