import { hasErased, hintKinds, type ChallengeView, type StoredChallenge } from '../../../shared/model/challenge.ts';
import { isOwnerRunning } from '../../lib/process-liveness.ts';
import type { ChallengeRecord } from './record.ts';

/** Whether a challenge is still being set up, by a process that is alive. */
export const isChallengeStarting = ({ state, process }: ChallengeRecord): boolean =>
  (state === 'deploying' || state === 'staging') && isOwnerRunning(process);

/** Whether the lab's status must be hidden, because it would give the trouble away. */
export const needsConcealment = (record: ChallengeRecord): boolean =>
  record.state === 'running' || (record.state === 'staging' && isChallengeStarting(record));

function getViewState(record: ChallengeRecord): ChallengeView['state'] {
  if (record.state !== 'deploying' && record.state !== 'staging') return record.state;
  return isChallengeStarting(record) ? 'starting' : 'failed';
}

/**
 * Returns what the learner may see of a challenge: the report, the goals, the hints revealed so far, and the causes
 * only after its end.
 */
export function buildChallengeView(record: ChallengeRecord): ChallengeView {
  const { lab, recipe, level, seed, at, goals, checkedAt, setUp, endedAt, typed } = record;
  const troubles = setUp?.troubles ?? [];
  const state = getViewState(record);
  const getTroublePrefix = (index: number) => (troubles.length > 1 ? `Trouble ${index + 1}: ` : '');
  // `record.hints` is the number of hints that the learner has asked for. Giving up reveals them all.
  const revealedKinds = state === 'given-up' ? hintKinds : hintKinds.slice(0, record.hints);
  const hints = revealedKinds.map((kind) => ({
    kind,
    lines:
      kind === 'repair'
        ? troubles.flatMap(({ repair }) => repair)
        : troubles.map((one, index) => `${getTroublePrefix(index)}${one[kind]}`),
  }));
  return {
    lab,
    recipe,
    level,
    seed,
    at,
    goals,
    checkedAt,
    state,
    hints,
    error:
      state === 'failed' ? { message: record.error ?? 'Quorate exited while the challenge was being set up.' } : null,
    report: setUp?.report ?? '',
    ending: endedAt === null ? null : { at: endedAt, causes: troubles.map(({ cause }) => cause), typed },
  };
}

/** Returns the line that a challenge gets in Results. That of an abandoned challenge does not reveal its causes. */
export function buildChallengeResult(record: ChallengeRecord, outcome: StoredChallenge['outcome']): StoredChallenge {
  const { lab, at, recipe, level, seed, hints, checks, goals, setUp, endedAt } = record;
  return {
    lab,
    at,
    recipe,
    level,
    seed,
    outcome,
    hints,
    checks,
    until: endedAt ?? Date.now(),
    report: setUp?.report ?? '',
    hasErased: hasErased(goals),
    causes: outcome === 'left' ? [] : (setUp?.troubles.map(({ cause }) => cause) ?? []),
  };
}
