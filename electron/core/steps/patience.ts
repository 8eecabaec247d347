import type { LabView } from '../../../shared/model/lab.ts';
import type { ExecOptions, ExecResult } from '../../engines/node-access.ts';
import { repeatOnEngineTimeout, type Deadline } from '../../lib/deadline.ts';
import { deferred } from '../../lib/deferred.ts';
import type { StepRecord } from './execution-record.ts';
import type { ExecutionContext } from './execution.ts';

/** A command or a wait gets at most this much more than its timeout. */
const maxExtensionMs = 600_000;
/** Most steps end sooner, and so cause no probes. A shorter timeout is meant literally. */
const measureAfterMs = 5000;
const checkIntervalMs = 250;
/** After a sign of progress, at least this share of the timeout is left, until the timeout has been doubled. */
const progressGraceShare = 0.25;
/** Output is compared by its end, which keeps large output out of memory. */
const comparedChars = 200;

/**
 * Runs `work` with a deadline that counts only the time in which the machine let the lab work. The step is marked as
 * slow meanwhile. `work` reports what it observes, and a text that it has not reported before is a sign of progress.
 * @param isBlind whether `work` cannot observe at the moment. That time is not counted either
 */
export async function withPatience<T>(
  { starvation, notifyChange }: ExecutionContext,
  stepRecord: StepRecord,
  timeoutMs: number,
  work: (deadline: Deadline | undefined, report: (observation: string) => void) => Promise<T>,
  isBlind: () => boolean = () => false,
): Promise<T> {
  if (timeoutMs <= measureAfterMs) return work(undefined, () => {});
  const [startedAt, lostBeforeMs] = [performance.now(), starvation.lostMs];
  let [blindMs, countedAtLastCheckMs] = [0, 0];
  const getCountedMs = () => performance.now() - startedAt - (starvation.lostMs - lostBeforeMs) - blindMs;
  const expiry = deferred<void>();
  const deadline = { limitMs: timeoutMs + maxExtensionMs, expired: expiry.promise, hasExpired: false };
  let allowedMs = timeoutMs;
  let stopMeasuring: (() => void) | undefined;
  const setSlow = (isSlow: boolean) => {
    if (stepRecord.slowWaits.has(deadline) === isSlow) return;
    stepRecord.slowWaits[isSlow ? 'add' : 'delete'](deadline);
    notifyChange();
  };
  const timer = setInterval(() => {
    const elapsedMs = performance.now() - startedAt;
    if (isBlind()) blindMs += Math.max(0, getCountedMs() - countedAtLastCheckMs);
    countedAtLastCheckMs = getCountedMs();
    if (elapsedMs < measureAfterMs) return;
    stopMeasuring ??= starvation.use();
    setSlow(starvation.isSlow || isBlind());
    deadline.hasExpired ||= getCountedMs() >= allowedMs || elapsedMs >= deadline.limitMs;
    if (deadline.hasExpired) expiry.resolve();
  }, checkIntervalMs);
  const observations = new Set<string>();
  const report = (observation: string) => {
    const end = observation.slice(-comparedChars);
    if (observations.has(end)) return;
    observations.add(end);
    allowedMs = Math.min(2 * timeoutMs, Math.max(allowedMs, getCountedMs() + progressGraceShare * timeoutMs));
  };
  try {
    return await work(deadline, report);
  } finally {
    clearInterval(timer);
    stopMeasuring?.();
    setSlow(false);
  }
}

/** Runs a command of a step. Its timeout is extended while the machine is slow, or the command prints something new. */
export function execPatiently(
  execution: ExecutionContext,
  stepRecord: StepRecord,
  nodeId: string,
  argv: readonly string[],
  options: ExecOptions,
): Promise<ExecResult> {
  return withPatience(execution, stepRecord, options.timeoutMs, (deadline, report) =>
    execution.engine.exec(nodeId, argv, {
      ...options,
      deadline,
      onOutput: (text) => {
        report(text);
        options.onOutput?.(text);
      },
    }),
  );
}

/** Sends an idempotent request of a step to the engine, and repeats it while the engine is too slow to respond. */
export function requestPatiently<T>(
  execution: ExecutionContext,
  stepRecord: StepRecord,
  request: () => Promise<T>,
): Promise<T> {
  return withPatience(execution, stepRecord, stepRecord.step.timeout, (deadline) =>
    repeatOnEngineTimeout(request, { deadline, signal: execution.signal }),
  );
}

/**
 * Waits until `unmet` returns null for the lab's view. The timeout is extended while the machine is slow, a node is
 * silent, or `unmet` returns something new.
 * @throws LabError 'step/timeout' | 'cancelled'
 */
export function waitPatiently(
  execution: ExecutionContext,
  stepRecord: StepRecord,
  unmet: (view: LabView) => string | null,
  { timeoutMs, onUnmet }: { readonly timeoutMs: number; readonly onUnmet?: (reason: string) => void },
): Promise<void> {
  const { labs, lab, signal } = execution;
  let lastView: LabView | undefined;
  const hasSilentNode = () =>
    lastView?.databases.some(({ replicas }) => replicas.some(({ silentSince }) => silentSince !== undefined)) === true;
  const wait = (deadline: Deadline | undefined, report: (observation: string) => void) =>
    labs.waitFor(lab, (view) => unmet((lastView = view)), {
      timeoutMs,
      deadline,
      signal,
      onUnmet: (reason) => {
        report(reason);
        onUnmet?.(reason);
      },
    });
  return withPatience(execution, stepRecord, timeoutMs, wait, hasSilentNode);
}
