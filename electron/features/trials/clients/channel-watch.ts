import { LabError } from '../../../../shared/errors.ts';
import type { ObservationGap } from '../../../../shared/model/gap.ts';
import type { NodeView } from '../../../../shared/model/node.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import { nodeTimers } from '../../../lib/node-timers.ts';

/**
 * A ping that takes longer is late. Together with the interval, this is less than the shortest pause of writes
 * (`getPauseThresholdMs`), so no silence can pass for one.
 */
const latePingMs = 500;
const defaultIntervalMs = 250;
/** Each ping of a stopped node costs a call to the engine. */
const intervalAfterFailureMs = 1000;
/** After a silence, a client needs up to this long to replace the connections that have timed out. */
const maxReconnectMs = 2000;
const maxSilences = 500;

/**
 * Records when the channel to a node was silent, by sending pings that involve no server. It is silent if the engine
 * holds or breaks the connection, or if the node or this process gets no processor. What a test client in that node
 * seems to suffer meanwhile says nothing about the cluster.
 */
export class ChannelWatch {
  #endedSilences: readonly ObservationGap[] = [];
  #lastResponseAt: Millis | null = null;
  #startedAt: Millis = 0;
  #pendingSince: Millis | null = null;
  #isBroken = false;
  #isExcused = false;
  #isClosed = false;
  #cancelTimer: () => void = () => {};

  /** @param ping resolves with false if the channel has broken, and must not reject */
  constructor(
    private readonly ping: () => Promise<boolean>,
    private readonly timeoutFactor = 1,
    private readonly intervalMs = defaultIntervalMs,
  ) {}

  get isSilent(): boolean {
    const isPingLate = Date.now() - (this.#pendingSince ?? Infinity) > latePingMs * this.timeoutFactor;
    return !this.#isExcused && (this.#isBroken || isPingLate);
  }

  /** The periods of silence, oldest first. */
  get silences(): readonly ObservationGap[] {
    const from = this.#lastResponseAt ?? this.#startedAt;
    return this.isSilent ? [...this.#endedSilences, { from, to: null }] : this.#endedSilences;
  }

  /** The silences, each prolonged by the time in which a client may still suffer from it. */
  get disturbances(): readonly ObservationGap[] {
    return this.silences.map(({ from, to }) => ({ from, to: to && to + Math.min(maxReconnectMs, to - from) }));
  }

  /** Whether the failure or the latency of a request may be the channel's doing. */
  hasDisturbed({ sentAt, endedAt }: { readonly sentAt: Millis; readonly endedAt: Millis | null }): boolean {
    return this.disturbances.some(({ from, to }) => from <= (endedAt ?? Infinity) && sentAt <= (to ?? Infinity));
  }

  start(): void {
    this.#startedAt = Date.now();
    void this.#sendPing();
  }

  /** Records that a connection to the node has broken, which the pings before and after it would not show. */
  recordBreak(): void {
    this.#isBroken ||= this.#lastResponseAt !== null;
  }

  /**
   * Takes what the engine says about the node. If it is down or has been restarted, that explains the present silence,
   * which is then ignored.
   */
  followNode(node: Pick<NodeView, 'state' | 'since'> | undefined): void {
    const wasRestarted = (node?.since ?? 0) > (this.#lastResponseAt ?? this.#startedAt);
    this.#isExcused ||= wasRestarted || node?.state !== 'running';
  }

  close(): void {
    this.#isClosed = true;
    this.#cancelTimer();
  }

  async #sendPing(): Promise<void> {
    this.#pendingSince = Date.now();
    const hasResponded = await this.ping();
    if (hasResponded) {
      const now = Date.now();
      this.#endedSilences = this.silences.map(({ from, to }) => ({ from, to: to ?? now })).slice(-maxSilences);
      this.#lastResponseAt = now;
      this.#isExcused = false;
    }
    this.#isBroken = !hasResponded;
    this.#pendingSince = null;
    const delayMs = hasResponded ? this.intervalMs : intervalAfterFailureMs;
    if (!this.#isClosed) this.#cancelTimer = nodeTimers.after(delayMs, () => void this.#sendPing());
  }
}

/** Creates the error of a trial or a check whose result would rest on a time in which nodes were not observed. */
export const createUnmeasuredError = (subject: string, nodes: string): LabError =>
  new LabError('step/timeout', `Quorate could not measure ${subject}, because it did not hear from ${nodes} in time.`, {
    fix: 'This computer or the engine is busy, which says nothing about the cluster. Try again when there is less load.',
  });
