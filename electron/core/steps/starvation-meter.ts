import { buildNodeProgramCommand } from '../../engines/commands/program.ts';
import type { Engine } from '../../engines/engine.ts';
import { tryRead } from '../../lib/try-read.ts';
import { withFallback } from '../../lib/with-timeout.ts';

/** A round probes all nodes, which takes a second, and then pauses. The pause is too short for their agents to exit. */
const roundMs = 2000;
const probeTimeoutMs = 30_000;
/** The machine counts as slow if it withholds this share of the time. */
const slowShare = 0.5;

/**
 * Measures the time that a lab loses to a slow machine: while a program in one of its nodes waits for a processor or a
 * disk, or while the engine does not pass on a node's response. Any node counts, since a join waits for other members.
 */
export class StarvationMeter {
  #lostInEarlierRoundsMs = 0;
  /** Null between two rounds. */
  #roundStartedAt: number | null = null;
  #lastShare = 0;
  #userCount = 0;
  #isRunning = false;

  /** @param listNodeIds returns the engine's ids of the lab's nodes, which need not be running */
  constructor(
    private readonly engine: Pick<Engine, 'exec' | 'inspectNode'>,
    private readonly listNodeIds: () => readonly string[],
  ) {}

  /** The total while the meter was in use. It grows even while a probe is overdue. */
  get lostMs(): number {
    return this.#lostInEarlierRoundsMs + this.#overdueMs;
  }

  get isSlow(): boolean {
    return this.#lastShare >= slowShare || this.#overdueMs > roundMs;
  }

  get #overdueMs(): number {
    return this.#roundStartedAt === null ? 0 : Math.max(0, performance.now() - this.#roundStartedAt - roundMs);
  }

  /** Measures until the returned function is called. */
  use(): () => void {
    this.#userCount++;
    if (!this.#isRunning) void this.#measure();
    return () => void this.#userCount--;
  }

  async #measure(): Promise<void> {
    this.#isRunning = true;
    while (this.#userCount > 0) {
      this.#roundStartedAt = performance.now();
      const pause = new Promise((resolve) => setTimeout(resolve, roundMs).unref());
      const shares = await Promise.all(this.listNodeIds().map((id) => this.#probe(id)));
      await pause;
      const lostMs = Math.max(0, ...shares) * roundMs + this.#overdueMs;
      this.#lastShare = lostMs / (roundMs + this.#overdueMs);
      this.#lostInEarlierRoundsMs += lostMs;
    }
    this.#roundStartedAt = null;
    this.#lastShare = 0;
    this.#isRunning = false;
  }

  /** Returns the share of the time that a node loses. A probe that fails is no sign of a slow machine. */
  async #probe(id: string): Promise<number> {
    const probe = tryRead(this.engine.exec(id, buildNodeProgramCommand('starvation'), { timeoutMs: probeTimeoutMs }));
    const isOverdue = (await withFallback(probe, roundMs, null, { ref: false })) === null;
    // A pause freezes the probe too.
    if (isOverdue && (await tryRead(this.engine.inspectNode(id)))?.state === 'paused') return 0;
    const result = await probe;
    return result?.exitCode === 0 ? Math.min(1, Number(result.stdout) || 0) : 0;
  }
}
