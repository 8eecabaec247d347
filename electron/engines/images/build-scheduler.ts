import { EventEmitter, once } from 'node:events';

/**
 * Gives image builds that a user waits for priority over background builds, which are interrupted to free the machine.
 * An interrupted build loses only its current step, since engines cache the layers of earlier steps.
 */
export class BuildScheduler {
  private readonly imagesByForegroundWork = new Set<readonly string[]>();
  private readonly backgroundBuilds = new Set<{
    readonly imageName: string;
    readonly abortController: AbortController;
  }>();
  private readonly events = new EventEmitter().setMaxListeners(0);

  /**
   * Runs work that a user waits for, and interrupts unrelated background builds.
   * @param imageNames the images that the work needs, whose background builds continue
   */
  async runInForeground<T>(imageNames: readonly string[], work: () => Promise<T>): Promise<T> {
    // A copy, so that each call has its own entry in the set.
    const neededImages = [...imageNames];
    this.imagesByForegroundWork.add(neededImages);
    for (const { imageName, abortController } of this.backgroundBuilds) {
      const isNeededInForeground = [...this.imagesByForegroundWork].flat().includes(imageName);
      if (!isNeededInForeground) abortController.abort();
    }
    try {
      return await work();
    } finally {
      this.imagesByForegroundWork.delete(neededImages);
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
      while (this.imagesByForegroundWork.size > 0) await once(this.events, 'ended', { signal });
      const backgroundBuild = { imageName: name, abortController: new AbortController() };
      this.backgroundBuilds.add(backgroundBuild);
      try {
        await build(AbortSignal.any([signal, backgroundBuild.abortController.signal]));
        return;
      } catch (error) {
        const wasInterrupted = backgroundBuild.abortController.signal.aborted && !signal.aborted;
        if (!wasInterrupted) throw error;
      } finally {
        this.backgroundBuilds.delete(backgroundBuild);
      }
    }
  }
}
