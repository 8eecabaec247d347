import type { LabView } from '../../../../../shared/model/lab.ts';
import { formatList } from '../../../../../shared/text/sentences.ts';
import { computeVerdict } from '../../../../../shared/verdict/verdict.ts';
import { buildCheck, type CaseContext } from '../case.ts';
import type { CaseCheck } from '../report.ts';
import { formatShownState, type TroubleInLab } from './judge-state.ts';
import { hasExpectedWarning, formatWarningLines } from '../../scripted/judge-warnings.ts';

/**
 * Checks that a fresh `quorate inspect` shows a staged trouble too. Unlike the test's own observers, that command has
 * not seen the trouble begin.
 */
export async function judgeInitialPoll(
  { onJudgedMoment }: CaseContext,
  { trouble, roleAssignment, client }: TroubleInLab,
): Promise<CaseCheck> {
  const { lab } = client;
  // `says` describes the warning that the trouble should cause, and `about` has the roles of the nodes that it names.
  const rolesInExpectedWarning = trouble.says?.about;
  const affectedNodes = rolesInExpectedWarning === undefined ? [] : roleAssignment.requireNodes(rolesInExpectedWarning);
  const viewBeforePoll = lab.view;
  const freshView = await lab.client.call('lab.inspect', { lab: lab.name, usage: false, afresh: true }, lab.signal);
  onJudgedMoment({ kind: 'initial poll', view: freshView });
  // The lab may have changed during the poll, so the check only fails if the fresh view understates the trouble
  // compared with both the earlier and the current view.
  const understatesEarlierView = describeMissedTrouble(freshView, viewBeforePoll, affectedNodes) !== null;
  const failure = understatesEarlierView ? describeMissedTrouble(freshView, lab.view, affectedNodes) : null;
  const { text, detail } = computeVerdict(freshView, freshView.at);
  const details = [
    ...formatShownState(client),
    `An initial poll says "${text}". ${detail}`,
    ...formatWarningLines(freshView),
  ];
  return buildCheck('law 4: take an initial poll', 'it shows the trouble too', failure, details);
}

/**
 * Describes how a fresh view understates a trouble, compared with a view that was watched all along. Null if it does
 * not.
 * @param affectedNodes the nodes that a warning should name
 */
export function describeMissedTrouble(
  freshView: LabView,
  watchedView: LabView,
  affectedNodes: readonly string[],
): string | null {
  const [freshHeadline, watchedHeadline] = [
    computeVerdict(freshView, freshView.at),
    computeVerdict(watchedView, watchedView.at),
  ];
  // The mark `danger` is a red headline: writes fail. `run` is shown for work in progress, such as "Checking…".
  const hidesOutage = watchedHeadline.mark === 'danger' && freshHeadline.mark !== 'danger';
  const overstatesMargin = freshHeadline.margin > watchedHeadline.margin;
  const wronglyShowsProgress = freshHeadline.mark === 'run' && watchedHeadline.mark !== 'run';
  if (overstatesMargin || hidesOutage || wronglyShowsProgress) return `it says "${freshHeadline.text}"`;
  if (freshHeadline.healthy && !watchedHeadline.healthy) return 'it calls the lab healthy';
  // An empty expectation matches any warning about the node.
  const hasAnyWarning = (view: LabView, node: string) => hasExpectedWarning(view, {}, [node]);
  const nodesWithoutWarning = affectedNodes.filter(
    (node) => hasAnyWarning(watchedView, node) && !hasAnyWarning(freshView, node),
  );
  return nodesWithoutWarning.length === 0 ? null : `no warning names ${formatList(nodesWithoutWarning)}`;
}

/**
 * Warns if a fresh `quorate inspect` says of a repaired lab that it keeps logging an error. Either the repair has left
 * something broken, or the errors of the trouble were mistaken for present ones.
 */
export async function judgeRemainingErrors({ lab }: TroubleInLab['client']): Promise<readonly CaseCheck[]> {
  const view = await lab.client.call('lab.inspect', { lab: lab.name, usage: false, afresh: true }, lab.signal);
  if (view.warnings.every(({ code }) => code !== 'log/repeated-error')) return [];
  const check = buildCheck('read the logs after the repair', 'no error repeats', 'one does', formatWarningLines(view));
  return [{ ...check, result: 'warning' }];
}
