import { hasErased, hintKinds, type ChallengeView, type StoredChallenge } from '../../../shared/model/challenge.ts';
import { isRunning } from '../../lib/is-alive.ts';
import type { ChallengeRecord } from './record.ts';

/** Whether a process still sets it up. */
export const isStarting = ({ state, process }: ChallengeRecord): boolean =>
  (state === 'deploying' || state === 'staging') && isRunning(process);

/** Whether the lab's status would give the trouble away. */
export const conceals = (record: ChallengeRecord): boolean =>
  record.state === 'running' || (record.state === 'staging' && isStarting(record));

function stateOf(record: ChallengeRecord): ChallengeView['state'] {
  if (record.state !== 'deploying' && record.state !== 'staging') return record.state;
  return isStarting(record) ? 'starting' : 'failed';
}

/** What the learner may know. */
export function viewOf(record: ChallengeRecord): ChallengeView {
  const { lab, recipe, level, seed, at, goals, checkedAt, setUp, endedAt, typed } = record;
  const troubles = setUp?.troubles ?? [];
  const state = stateOf(record);
  const numberOf = (at: number) => (troubles.length > 1 ? `Trouble ${at + 1}: ` : '');
  const hints = hintKinds.slice(0, state === 'given-up' ? undefined : record.hints).map((kind) => ({
    kind,
    lines:
      kind === 'repair'
        ? troubles.flatMap(({ repair }) => repair)
        : troubles.map((one, at) => `${numberOf(at)}${one[kind]}`),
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
    error: state === 'failed' ? { message: record.error ?? 'Quorate has ended while it was set up.' } : null,
    report: setUp?.report ?? '',
    ending: endedAt === null ? null : { at: endedAt, causes: troubles.map(({ cause }) => cause), typed },
  };
}

/** Its line in Results. */
export function resultOf(record: ChallengeRecord, outcome: StoredChallenge['outcome']): StoredChallenge {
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
