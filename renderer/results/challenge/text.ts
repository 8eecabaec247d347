import type { StoredChallenge } from '../../../shared/model/challenge.ts';
import { formatObservedDuration } from '../../lib/format.ts';
import { words as pageWords } from '../../lib/words.ts';
import type { ResultKindFormatter } from '../kind.ts';

const { result: words, givenUp } = pageWords.challenge;

/** Formats a finished challenge for the Results page. */
export const challengeText: ResultKindFormatter<StoredChallenge> = {
  getOutcome: ({ outcome, hints: hintCount, hasErased: hasErasedData }) => {
    if (outcome === 'solved') return { mark: 'ok', title: words.solved(hintCount) };
    if (hasErasedData) return { mark: 'danger', title: words.dataErased };
    return { mark: null, title: outcome === 'left' ? words.leftUnsolved : givenUp };
  },
  getSubject: ({ recipe, level, seed }) => words.subject(recipe, level, seed),
  getSummary: ({ report: symptom }) => `${pageWords.challenge.userReportTitle}: ${symptom}`,
  listFigures: ({ at: startedAt, until: endedAt, hints: hintCount, checks: checkCount }) => [
    { name: words.time, value: formatObservedDuration(endedAt - startedAt) },
    { name: words.hints, value: String(hintCount) },
    { name: words.checks, value: String(checkCount) },
  ],
};
