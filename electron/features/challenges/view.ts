import {
  hasErasedData,
  hintKinds,
  listRepairSteps,
  type ChallengeHintView,
  type ChallengeView,
  type NextChallenge,
  type RepairStep,
  type StoredChallenge,
} from '../../../shared/model/challenge.ts';
import { isOwnerRunning } from '../../lib/process-liveness.ts';
import type { ChallengeRecord, StagedTrouble } from './record.ts';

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

function listHintSteps({ solution, repair, cause }: StagedTrouble): readonly RepairStep[] {
  if (solution !== undefined) return solution;
  const isRepairUnchanged = repair.join('\n') === cause.repair.join('\n');
  return isRepairUnchanged ? listRepairSteps(cause) : [{ why: '', commands: repair }];
}

/**
 * Returns what the learner may see of a challenge: the `report` of its symptom, the goals, and the hints revealed so
 * far. The causes are only included once the challenge has ended.
 * @param findNext only called if the challenge has ended
 */
export function buildChallengeView(record: ChallengeRecord, findNext: () => NextChallenge | null): ChallengeView {
  const {
    lab,
    recipe,
    level,
    seed,
    at,
    goals,
    checkedAt,
    setUp,
    endedAt,
    typed: typedCommands,
    hints: requestedHintCount,
  } = record;
  const troubles = setUp?.troubles ?? [];
  const state = getViewState(record);
  const getTroublePrefix = (index: number) => (troubles.length > 1 ? `Trouble ${index + 1}: ` : '');
  // Giving up reveals all hints.
  const revealedKinds = state === 'given-up' ? hintKinds : hintKinds.slice(0, requestedHintCount);
  const hints = revealedKinds.map((kind): ChallengeHintView => {
    if (kind !== 'repair')
      return { kind, lines: troubles.map((one, index) => `${getTroublePrefix(index)}${one[kind]}`) };
    const steps = troubles.flatMap(listHintSteps);
    return { kind, lines: steps.flatMap(({ commands }) => commands), steps };
  });
  return {
    lab,
    recipe,
    level,
    seed,
    at,
    goals,
    checkedAt,
    lostNodes: record.lossTest?.lost ?? [],
    state,
    hints,
    error:
      state === 'failed' ? { message: record.error ?? 'Quorate exited while the challenge was being set up.' } : null,
    report: setUp?.report ?? '',
    ending:
      endedAt === null
        ? null
        : { at: endedAt, causes: troubles.map(({ cause }) => cause), typed: typedCommands, next: findNext() },
  };
}

/**
 * Returns the entry that a challenge gets on the Results page. If the challenge was abandoned, the entry does not
 * reveal its causes.
 */
export function buildChallengeResult(record: ChallengeRecord, outcome: StoredChallenge['outcome']): StoredChallenge {
  const { lab, at, recipe, level, seed, hints, checks, goals, setUp, endedAt } = record;
  const wasAbandoned = outcome === 'left';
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
    hasErased: hasErasedData(goals),
    causes: wasAbandoned ? [] : (setUp?.troubles.map(({ cause }) => cause) ?? []),
  };
}
