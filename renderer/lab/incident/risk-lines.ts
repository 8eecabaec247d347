import type { WritingView } from '../../../shared/model/writing.ts';
import type { MarkKind } from '../../parts/kinds.ts';
import { writingWords } from '../writing/words.ts';

const words = writingWords.risks;

export interface RiskLine {
  readonly mark: MarkKind;
  readonly text: string;
}

/** What is at risk: first what Keep writing has counted, then what follows from the state of the lab. */
export function riskLines(
  risks: readonly string[],
  writing: Pick<WritingView, 'acknowledged' | 'lost' | 'atRisk' | 'risks'> | null,
): readonly RiskLine[] {
  const others = risks.map((text): RiskLine => ({ mark: 'warn', text }));
  if (writing === null) return others;
  const { acknowledged, lost, atRisk } = writing;
  const counted = writing.risks.map(({ count, nodes }): RiskLine => ({ mark: 'warn', text: words.only(count, nodes) }));
  if (lost !== null && lost > 0) return [{ mark: 'danger', text: words.lost(lost) }, ...counted, ...others];
  const isSafe = acknowledged > 0 && lost === 0 && atRisk === 0;
  return [...(isSafe ? [{ mark: 'ok', text: words.noneLost } as const] : counted), ...others];
}
