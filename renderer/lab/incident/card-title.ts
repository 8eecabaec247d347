import { describeClientOutcome } from '../../../shared/incident/client-outcome.ts';
import { formatFaultsTitle, formatPastFaultsTitle, type FaultAnalysis } from '../../../shared/incident/faults.ts';
import type { Story } from '../../../shared/incident/story.ts';
import { formatWarningTitle } from '../../../shared/incident/warning-text.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import { splitInterruptionMessage } from '../../../shared/verdict/interruption.ts';
import type { Verdict } from '../../../shared/verdict/verdict-types.ts';
import { labWords } from '../words.ts';

/** The heading of the incident card. */
export interface CardTitle {
  readonly title: string;
  /** What is wrong now, if the title is about the client instead. */
  readonly subtitle: string | null;
}

/** Titles the card by what the client has suffered, or else by the faults. */
export function buildCardTitle(
  view: LabView,
  analysis: FaultAnalysis & { readonly verdict: Verdict },
  story: Story | null,
  getNow: () => Millis,
  canOtherSideWrite = false,
): CardTitle {
  const client = story?.client ?? null;
  const suffering = client === null ? null : describeClientOutcome(client, getNow, canOtherSideWrite);
  if (story === null || story.phase === 'fault') {
    const state = describeState(view, analysis);
    return suffering === null ? { title: state, subtitle: null } : { title: suffering, subtitle: state };
  }
  const faults = formatPastFaultsTitle(story.faults);
  const wasUnharmed = client?.isPartial === false && story.phase === 'recovered';
  return { title: suffering ?? (wasUnharmed ? labWords.incident.noWriteFailed(faults) : faults), subtitle: null };
}

function describeState(
  { nodes }: LabView,
  { faults, notice, notes: [note], verdict }: FaultAnalysis & { readonly verdict: Verdict },
): string {
  if (faults.length > 0) return formatFaultsTitle(faults, nodes);
  if (notice !== null) return splitInterruptionMessage(notice).title;
  return note !== undefined && verdict.healthy ? formatWarningTitle(note) : verdict.text;
}
