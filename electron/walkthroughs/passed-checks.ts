import type { CheckView } from '../../shared/walkthrough-view.ts';
import type { CommandBlock } from '../../shared/walkthrough.ts';
import type { Task } from './tasks.ts';

type CheckViews = Readonly<Record<string, CheckView>>;

/** The checks of one step that the learner has gone past. A later task can undo them, e.g. start what an earlier one stopped. */
export class PassedChecks {
  readonly #wereDone = new Map<string, CheckView>();

  /** The views, in which a check that was done stays so once a later task has begun. */
  keep(tasks: readonly Task[], views: CheckViews, hasBegun: (command: CommandBlock) => boolean): CheckViews {
    for (const [id, view] of Object.entries(views)) if (view.state === 'done') this.#wereDone.set(id, view);
    const current = tasks.findLastIndex(({ commands, checks }) => checks.length > 0 && commands.some(hasBegun));
    const earlier = tasks.slice(0, Math.max(0, current)).flatMap(({ checks }) => checks);
    const kept = [...this.#wereDone].filter(([id]) => earlier.some((check) => check.id === id));
    return { ...views, ...Object.fromEntries(kept) };
  }

  clear(): void {
    this.#wereDone.clear();
  }
}
