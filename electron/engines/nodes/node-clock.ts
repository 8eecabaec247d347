import type { Millis } from '../../../shared/model/observed.ts';
import type { Timers } from '../../../shared/ovsdb/session.ts';
import { nodeTimers } from '../../lib/node-timers.ts';

const timesMs = {
  /** Most requests are answered within this time, and so cost no ping. */
  firstSlice: 400,
  /** A ping that returns this fast shows that the request before it was not held up either. */
  prompt: 250,
  /** A node whose ping takes longer is silent. */
  silence: 2000,
  /** The same for the first ping, which waits for the start of the relay. */
  firstSilence: 6000,
} as const;

/** A timeout is measured in this many slices, with a ping after each. */
const sliceCount = 4;

/** How a {@link NodeClock} reaches its node. */
export interface ClockChannel {
  /** Sends a ping through the channel of the node's requests. {@link NodeClock.handlePong} takes the reply. */
  readonly sendPing: () => void;
  readonly getTimeoutFactor: () => number;
  /** Called when {@link NodeClock.silentSince} has changed. */
  readonly onChange: () => void;
}

/**
 * Timers for the requests to one node, which only run while Quorate's program in that node shows that it does too. A
 * timeout is then evidence about the server. It says nothing about the engine, a starved node or this process, since
 * any of them stops the clock.
 *
 * While a timer is pending, the clock pings that program. Requests, responses and pings share one ordered channel, so
 * a pong proves that no earlier response is still on its way.
 */
export class NodeClock implements Timers {
  /** Since when the node has not answered a ping in time. Null while it does, and while it is known to be down. */
  silentSince: Millis | null = null;
  /** Counts the times that the node was silent, or that its channel broke. */
  lapseCount = 0;
  /** What to do on the pong of each unanswered ping, oldest first. */
  #pings: (() => void)[] = [];
  #hasAnswered = false;
  #isDown = false;

  constructor(private readonly channel: ClockChannel) {}

  get unansweredPingCount(): number {
    return this.#pings.length;
  }

  get isDown(): boolean {
    return this.#isDown;
  }

  after(ms: number, run: () => void): () => void {
    let isCancelled = false;
    let stopTimer = () => {};
    const countDown = (remainingMs: number, isFirst: boolean) => {
      if (remainingMs <= 0) return run();
      const sliceMs = Math.min(remainingMs, Math.max(timesMs.firstSlice, isFirst ? 0 : ms / sliceCount));
      stopTimer = nodeTimers.after(sliceMs, () =>
        this.#ping((isOnTime, elapsedMs) => {
          // Until the first pong, the request itself may not have arrived.
          const counts = isOnTime && (!isFirst || elapsedMs <= timesMs.prompt);
          const countedMs = counts ? sliceMs + Math.min(elapsedMs, timesMs.prompt) : 0;
          if (!isCancelled) countDown(remainingMs - countedMs, false);
        }),
      );
    };
    countDown(Math.max(1, ms), true);
    return () => {
      isCancelled = true;
      stopTimer();
    };
  }

  /** Resolves once the node has answered a ping, or is known to be down. */
  waitForContact(): Promise<void> {
    return new Promise((resolve) => this.#ping(() => resolve()));
  }

  /** Takes the reply to the oldest ping. */
  handlePong(): void {
    this.#hasAnswered = true;
    this.#pings.shift()?.();
  }

  /** Takes the news that the channel has broken. The next one must send all unanswered pings again. */
  handleBreak(): void {
    this.lapseCount++;
  }

  /** Takes the engine's word that the node is paused or stopped. That explains its silence, so timers run as usual. */
  setDown(isDown: boolean): void {
    this.#isDown = isDown;
    if (!isDown) return;
    this.silentSince = null;
    // A paused node still answers these pings when it resumes.
    const pings = this.#pings;
    this.#pings = pings.map(() => () => {});
    for (const end of pings) end();
  }

  #ping(onPong: (isOnTime: boolean, elapsedMs: number) => void): void {
    if (this.#isDown) return onPong(true, 0);
    const sentAt = Date.now();
    const limitMs = (this.#hasAnswered ? timesMs.silence : timesMs.firstSilence) * this.channel.getTimeoutFactor();
    const stopTimer = nodeTimers.after(limitMs, () => this.#setSilentSince(this.silentSince ?? sentAt));
    this.#pings.push(() => {
      stopTimer();
      const elapsedMs = Date.now() - sentAt;
      const isOnTime = elapsedMs < limitMs || this.#isDown;
      if (isOnTime) this.#setSilentSince(null);
      else this.lapseCount++;
      // Only a pong on time ends the silence, or a channel that is slow throughout would flicker.
      if (!isOnTime && this.#pings.length === 0) void this.waitForContact();
      onPong(isOnTime, elapsedMs);
    });
    this.channel.sendPing();
  }

  #setSilentSince(since: Millis | null): void {
    if (since === this.silentSince) return;
    this.silentSince = since;
    this.channel.onChange();
  }
}
