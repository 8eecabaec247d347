import { EventEmitter, once } from 'node:events';

/**
 * Gives image builds that a user waits for priority over background builds, which are interrupted to free the machine.
 * An interrupted build loses only its current step, since engines cache the layers of earlier steps.
 */
export class BuildScheduler {
  private readonly foregroundImages = new Set<readonly string[]>();
  private readonly backgroundJobs = new Set<{ readonly name: string; readonly abort: AbortController }>();
  private readonly events = new EventEmitter().setMaxListeners(0);

  /**
   * Runs work that a user waits for, and interrupts unrelated background builds.
   * @param names the images that the work needs, whose background builds continue
   */
  async runInForeground<T>(names: readonly string[], work: () => Promise<T>): Promise<T> {
    // A copy, so that each call has its own entry in the set.
    const entry = [...names];
    this.foregroundImages.add(entry);
    for (const { name, abort } of this.backgroundJobs) {
      const isNeededInForeground = [...this.foregroundImages].flat().includes(name);
      if (!isNeededInForeground) abort.abort();
    }
    try {
      return await work();
    } finally {
      this.foregroundImages.delete(entry);
      this.events.emit('ended');
    }
  }

  /**
   * Runs a background build once no foreground work is pending. If a user starts waiting for other images, the build is
   * aborted and restarted afterwards.
   */
  async runInBackground(
    name: string,
    build: (signal: AbortSignal) => Promise<unknown>,
    signal: AbortSignal,
  ): Promise<void> {
    for (;;) {
      while (this.foregroundImages.size > 0) await once(this.events, 'ended', { signal });
      const job = { name, abort: new AbortController() };
      this.backgroundJobs.add(job);
      try {
        await build(AbortSignal.any([signal, job.abort.signal]));
        return;
      } catch (error) {
        const wasInterrupted = job.abort.signal.aborted && !signal.aborted;
        if (!wasInterrupted) throw error;
      } finally {
        this.backgroundJobs.delete(job);
      }
    }
  }
}
