import type { StoredChallenge } from '../../../shared/model/challenge.ts';
import { formatObservedDuration } from '../../lib/format.ts';
import { words as pageWords } from '../../lib/words.ts';
import type { ResultKindFormatter } from '../kind.ts';

const { result: words, givenUp } = pageWords.challenge;

/** Formats a finished challenge for the Results page. */
export const challengeText: ResultKindFormatter<StoredChallenge> = {
  getOutcome: ({ outcome, hints, hasErased }) => {
    if (outcome === 'solved') return { mark: 'ok', title: words.solved(hints) };
    if (hasErased) return { mark: 'danger', title: words.erased };
    return { mark: null, title: outcome === 'left' ? words.left : givenUp };
  },
  getSubject: ({ recipe, level, seed }) => words.subject(recipe, level, seed),
  getLead: ({ report }) => `${pageWords.challenge.reported}: ${report}`,
  listFigures: ({ at, until, hints, checks }) => [
    { name: words.time, value: formatObservedDuration(until - at) },
    { name: words.hints, value: String(hints) },
    { name: words.checks, value: String(checks) },
  ],
};
