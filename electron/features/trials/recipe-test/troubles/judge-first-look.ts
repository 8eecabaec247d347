import type { LabView } from '../../../../../shared/model/lab.ts';
import { listed } from '../../../../../shared/text/sentences.ts';
import { verdictOf } from '../../../../../shared/verdict/verdict.ts';
import { checkOf, type Trying } from '../case.ts';
import type { Check } from '../report.ts';
import { shownLines, type Staged } from './judge-state.ts';
import { isSaid, warningLines } from '../../scripted/judge-warnings.ts';

/**
 * Checks that a fresh `quorate inspect` shows a staged trouble too. Unlike the test's own observers, it has not seen
 * the trouble begin.
 */
export async function judgeFirstLook({ witness }: Trying, { trouble, cast, client }: Staged): Promise<Check> {
  const { lab } = client;
  const affectedNodes = trouble.says?.about === undefined ? [] : cast.nodes(trouble.says.about);
  const viewBeforePoll = lab.view;
  const freshView = await lab.client.call('lab.inspect', { lab: lab.name, usage: false, afresh: true }, lab.signal);
  witness({ is: 'first look', view: freshView });
  // The lab may have changed during the poll, so the fresh view only fails if it falls short of both the earlier and
  // the current view.
  const failure = missedBy(freshView, viewBeforePoll, affectedNodes) && missedBy(freshView, lab.view, affectedNodes);
  const { text, detail } = verdictOf(freshView, freshView.at);
  const details = [...shownLines(client), `A first look says "${text}". ${detail}`, ...warningLines(freshView)];
  return checkOf('law 4: take a first look', 'it shows the trouble too', failure, details);
}

/**
 * Describes how a fresh view understates a trouble, compared with a view that was watched all along. Null if it does
 * not.
 * @param affectedNodes the nodes that a warning should name
 */
export function missedBy(freshView: LabView, watchedView: LabView, affectedNodes: readonly string[]): string | null {
  const [freshHeadline, watchedHeadline] = [verdictOf(freshView, freshView.at), verdictOf(watchedView, watchedView.at)];
  const hidesOutage = watchedHeadline.mark === 'danger' && freshHeadline.mark !== 'danger';
  if (
    freshHeadline.margin > watchedHeadline.margin ||
    hidesOutage ||
    (freshHeadline.mark === 'run' && watchedHeadline.mark !== 'run')
  )
    return `it says "${freshHeadline.text}"`;
  if (freshHeadline.healthy && !watchedHeadline.healthy) return 'it calls the lab healthy';
  const unnamed = affectedNodes.filter((node) => isSaid(watchedView, {}, [node]) && !isSaid(freshView, {}, [node]));
  return unnamed.length === 0 ? null : `no warning names ${listed(unnamed)}`;
}
