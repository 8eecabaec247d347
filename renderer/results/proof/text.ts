import type { ProofJudgement, StoredProof } from '../../../shared/model/proof.ts';
import { summariseProof } from '../../../shared/text/proof-text.ts';
import type { MarkKind } from '../../parts/kinds.ts';
import type { ResultKindFormatter } from '../kind.ts';
import { resultWords } from '../words.ts';

const words = resultWords.proof;

/**
 * The status mark for each judgement of a headline's prediction. `too-careful`: it promised less than the lab survived.
 * `too-much`: it promised more.
 */
export const judgementMarks: Readonly<Record<ProofJudgement, MarkKind>> = {
  right: 'ok',
  'too-careful': 'warn',
  'too-much': 'danger',
};

/**
 * Returns the title of a result. If the headline was right, the title counts the nodes. Otherwise, or if no node was
 * killed, it is the proof's summary without its full stop.
 */
function describeOutcomeTitle(proof: StoredProof): string {
  // `no-first-write` means that writes failed even before the kill, so the node was not killed.
  const wasAnyNodeKilled = proof.trials.some(({ happened: outcome }) => outcome !== 'no-first-write');
  if (proof.judgement === 'right' && wasAnyNodeKilled) return words.headlineWasRight(proof.trials.length);
  return summariseProof(proof)?.replace(/\.$/, '') ?? '';
}

/**
 * Formats the longest time without writes, e.g. `4.2 s`. If writes never came back in some trial, the time is only a
 * lower bound, e.g. `> 30.0 s`.
 */
function formatLongestOutage({ trials }: StoredProof): string {
  const seconds = Math.max(0, ...trials.map(({ secondsWithoutWrites }) => secondsWithoutWrites));
  const hasUnendedOutage = trials.some(
    ({ happened: outcome }) => outcome === 'no-writes' || outcome === 'no-first-write',
  );
  return `${hasUnendedOutage ? '> ' : ''}${seconds.toFixed(1)} s`;
}

/** Formats a stored proof for the Results page. */
export const proofText: ResultKindFormatter<StoredProof> = {
  getOutcome: (proof) => ({ mark: judgementMarks[proof.judgement], title: describeOutcomeTitle(proof) }),
  getSubject: () => '',
  listFigures: (proof) => [
    { name: words.figures.trialCount, value: String(proof.trials.length) },
    {
      name: words.figures.rightPredictions,
      value: String(proof.trials.filter(({ judgement }) => judgement === 'right').length),
      isBad: proof.judgement === 'too-much',
    },
    { name: words.figures.longestOutage, value: formatLongestOutage(proof) },
  ],
  identifyTest: ({ recipe, headline }) => ({ key: recipe, variations: [headline] }),
};
