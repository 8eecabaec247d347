import { EventEmitter, once } from 'node:events';

/**
 * Gives the whole machine to the images that a user waits for. An interrupted build loses only its current step, since
 * engines keep the layers of the earlier ones.
 */
export class BuildOrder {
  private readonly awaited = new Set<readonly string[]>();
  private readonly running = new Set<{ readonly name: string; readonly abort: AbortController }>();
  private readonly events = new EventEmitter().setMaxListeners(0);

  /** Runs work that a user waits for. @param names the images that it needs, whose background builds go on */
  async first<T>(names: readonly string[], work: () => Promise<T>): Promise<T> {
    const own = [...names];
    this.awaited.add(own);
    for (const { name, abort } of this.running) if (![...this.awaited].flat().includes(name)) abort.abort();
    try {
      return await work();
    } finally {
      this.awaited.delete(own);
      this.events.emit('ended');
    }
  }

  /**
   * Runs a background build when no user waits. If one begins to wait for other images, it is aborted, and started
   * again afterwards.
   */
  async later(name: string, build: (signal: AbortSignal) => Promise<unknown>, signal: AbortSignal): Promise<void> {
    for (;;) {
      while (this.awaited.size > 0) await once(this.events, 'ended', { signal });
      const job = { name, abort: new AbortController() };
      this.running.add(job);
      try {
        await build(AbortSignal.any([signal, job.abort.signal]));
        return;
      } catch (error) {
        if (signal.aborted || !job.abort.signal.aborted) throw error;
      } finally {
        this.running.delete(job);
      }
    }
  }
}
