import { describeSplitEffect, listIncidentRisks } from '../../../shared/incident/risks.ts';
import { getWriteEffect, listNodesCutFromLeader } from '../../../shared/incident/write-effect.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { WritingView } from '../../../shared/model/writing.ts';
import { formatNodeList } from '../../../shared/text/link-summary.ts';
import { findInterruption } from '../../../shared/verdict/interruption.ts';
import type { StatusMark, Verdict } from '../../../shared/verdict/verdict-types.ts';
import { labWords } from '../words.ts';
import { buildRiskLines, type RiskLine } from './risk-lines.ts';

const words = labWords.incident;

/** The last row of the incident card's timeline: whether clients can write now, and what is at risk. */
export interface PresentState {
  readonly mark: StatusMark;
  readonly text: string;
  readonly risks: readonly RiskLine[];
}

/** Describes the present state of a lab with a fault. @param writing null if Keep writing is off */
export function describePresent(
  view: LabView,
  { verdict, title }: { readonly verdict: Verdict; readonly title: string },
  writing: WritingView | null,
): PresentState {
  const isInterrupted = findInterruption(view) !== null;
  const risks = buildRiskLines(isInterrupted ? [] : listIncidentRisks(view, verdict), writing);
  const state = {
    mark: verdict.mark,
    text: verdict.text === title && verdict.detail !== '' ? verdict.detail : verdict.text,
    risks,
  };
  const splitEffect = isInterrupted || getWriteEffect(view) !== 'split' ? null : describeSplitEffect(view);
  if (splitEffect !== null) return { ...state, text: splitEffect };
  if (isInterrupted || !['ok', 'warn'].includes(verdict.mark) || getWriteEffect(view) !== 'possible') return state;
  const cutOffNodes = listNodesCutFromLeader(view);
  if (cutOffNodes.length > 0) return { ...state, text: words.cannotWriteFrom(formatNodeList(cutOffNodes)) };
  return { ...state, text: writing?.lastPause?.to === null ? words.clientStillFails : words.acceptsWrites };
}
