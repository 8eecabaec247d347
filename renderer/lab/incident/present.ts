import { describeSplitEffect, listIncidentRisks } from '../../../shared/incident/risks.ts';
import type { Story } from '../../../shared/incident/story.ts';
import { getWriteEffect, listNodesCutFromLeader } from '../../../shared/incident/write-effect.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import type { WritingView } from '../../../shared/model/writing.ts';
import { formatNodeList } from '../../../shared/text/link-summary.ts';
import { findInterruption } from '../../../shared/verdict/interruption.ts';
import type { StatusMark, Verdict } from '../../../shared/verdict/verdict-types.ts';
import { labWords } from '../words.ts';
import { buildRiskLines, type RiskLine } from './risk-lines.ts';
import { findRecoveryTimer, type FailoverWait, type RunningTimer } from './running-timer.ts';
import { describeFailingTraffic } from '../../../shared/verdict/health.ts';
import { hasTrait } from '../../../shared/model/warning.ts';

const words = labWords.incident;

/** "Now" in the incident card: whether clients can write, what the lab waits for, and what is at risk. */
export interface PresentState {
  readonly mark: StatusMark;
  readonly text: string;
  readonly risks: readonly RiskLine[];
  readonly timer?: RunningTimer | undefined;
}

interface CardState {
  readonly verdict: Verdict;
  readonly title: string;
  readonly story: Story | null;
  readonly waits: readonly FailoverWait[];
}

/** Describes the present state of a lab with an incident. @param writing null if Keep writing is off */
export function describePresent(
  view: LabView,
  card: CardState,
  writing: WritingView | null,
  now: Millis,
): PresentState {
  const { verdict, story, waits } = card;
  const listLines = (stateRisks: readonly string[]) => buildRiskLines(stateRisks, writing, story?.client?.lost);
  const text = describeWrites(view, card, writing);
  const state = { mark: verdict.mark, text, risks: listLines([]) };
  if (findInterruption(view) !== null) return state;
  if (story?.phase === 'recovered') return verdict.healthy ? { ...state, mark: 'ok', text: words.recovered } : state;
  const catchingUp = describeCatchingUp(view);
  if (story?.phase === 'recovering') {
    const isIdle = view.runId === null && verdict.mark !== 'danger';
    return {
      mark: 'run',
      text: catchingUp ?? (story.healthyAt === null ? words.awaitingHealth : words.confirmingHealth),
      risks: [
        // A headline such as "Unknown" says nothing here.
        ...(['todo', 'run'].includes(verdict.mark) ? [] : [{ mark: 'run', text: `${text}.` } as const]),
        ...state.risks,
        ...(isIdle ? [{ mark: 'run', text: words.nothingToDo } as const] : []),
      ],
      timer: findRecoveryTimer(view),
    };
  }
  const risks = listLines([...(catchingUp === null ? [] : [`${catchingUp}.`]), ...listIncidentRisks(view, verdict)]);
  const wait = waits.find(({ timer }) => now < timer.startedAt + timer.ms);
  return wait === undefined ? { ...state, risks } : { ...wait, mark: 'run', risks };
}

/** Healed links disturb both of their ends, so the nodes that lag behind are only known after a node's own fault. */
function describeCatchingUp({ recovering = [] }: LabView): string | null {
  const nodes = recovering.filter(({ from }) => from !== 'links').map(({ node }) => node);
  if (nodes.length > 0) return words.catchingUp(formatNodeList(nodes), nodes.length);
  return recovering.length === 0 ? null : words.reconnecting;
}

/** Says whether clients can write, and names the nodes through which they cannot. */
function describeWrites(view: LabView, { verdict, title }: CardState, writing: WritingView | null): string {
  const headline = verdict.text === title && verdict.detail !== '' ? verdict.detail : verdict.text;
  if (findInterruption(view) !== null) return headline;
  const effect = getWriteEffect(view);
  if (effect === 'split') return describeSplitEffect(view) ?? headline;
  const isPossible = effect === 'possible' && ['ok', 'warn'].includes(verdict.mark);
  if (!isPossible && effect !== 'some') return headline;
  if (isPossible && writing?.lastPause?.to === null) return words.clientStillFails;
  const cutOffNodes = listNodesCutFromLeader(view);
  if (cutOffNodes.length > 0) return words.cannotWriteFrom(formatNodeList(cutOffNodes));
  const refusing = view.nodes
    .filter(({ state, cut }) => state === 'running' && !cut)
    .map(({ name }) => name)
    .filter((name) =>
      view.warnings.some((one) => one.node === name && hasTrait(one, 'client') && one.recoversFrom === undefined),
    );
  if (refusing.length > 0) return words.cannotWriteThrough(formatNodeList(refusing));
  return isPossible && describeFailingTraffic(view) === null ? words.acceptsWrites : headline;
}
