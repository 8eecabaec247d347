import { LabError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { RunsDeps } from '../../core/runs/deps.ts';
import { inspectTimeout } from '../../core/runs/read-lab.ts';
import type { Conductor } from '../../core/runs/run-plan.ts';
import type { Step, StepOf, Task } from '../../core/steps/step.ts';

/** In ms, for steps that have limits of their own. */
const outerLimit = 900_000;

type Work = StepOf<'work'>;

/** A function as a step. @param lines the commands that it will run */
export const workStep = (id: string, title: string, run: Work['run'], lines: Work['lines'] = []): Step => ({
  kind: 'work',
  id,
  title,
  timeout: outerLimit,
  lines,
  run,
});

/** The run in which trials take place: it shows their steps, and has the view of their lab. */
export class Stage {
  readonly #ids = new Set<string>();
  #isEnding = false;

  constructor(
    readonly deps: RunsDeps,
    readonly lab: string,
    private readonly conductor: Conductor,
  ) {}

  /** Adds steps to the run, and runs them. @param whole a cancel waits for their end @throws LabError */
  async run(steps: readonly Step[], { whole = false } = {}): Promise<void> {
    if (steps.length === 0) return;
    const own = steps.map((step) => {
      const id = this.#ids.has(step.id) ? `${this.#ids.size + 1}:${step.id}` : step.id;
      this.#ids.add(id);
      return { ...step, id };
    });
    await (whole || this.#isEnding ? this.conductor.finish(own) : this.conductor.run(own));
  }

  /** Runs a function as one step. @throws LabError */
  async work<T>(id: string, title: string, run: (...given: Parameters<Work['run']>) => Promise<T>): Promise<T> {
    const results: T[] = [];
    await this.run([workStep(id, title, async (...given) => void results.push(await run(...given)))]);
    return results[0] as T;
  }

  /** A cancel stops none of the steps that `work` adds. */
  async toItsEnd<T>(work: () => Promise<T>): Promise<T> {
    const before = this.#isEnding;
    this.#isEnding = true;
    return work().finally(() => (this.#isEnding = before));
  }

  /** A limit in ms for this engine. */
  limit(ms: number): number {
    return ms * (this.deps.engine.traits.timeoutFactor ?? 1);
  }

  /** A view with the present states of the nodes and links. */
  look(): Promise<LabView> {
    return this.deps.labs.inspect(this.lab, { timeout: inspectTimeout });
  }

  /** The first view that meets a condition. Nothing cancels the wait. @throws LabError 'step/timeout' */
  async viewWhen(ms: number, unmet: (view: LabView) => string | null): Promise<LabView> {
    let last = await this.look();
    const wait = { timeout: this.limit(ms), signal: new AbortController().signal };
    await this.deps.labs.waitFor(this.lab, (view) => unmet((last = view)), wait);
    return last;
  }

  /** @returns what is still missing at the limit, or null */
  async waitFor(task: Task, ms: number, unmet: (view: LabView) => string | null): Promise<string | null> {
    let last = 'no node responds';
    const onUnmet = (words: string) => task.note((last = words));
    try {
      await this.deps.labs.waitFor(this.lab, unmet, { timeout: this.limit(ms), signal: task.signal, onUnmet });
      task.note('');
      return null;
    } catch (error) {
      if (!(error instanceof LabError) || error.code !== 'step/timeout') throw error;
      return last;
    }
  }
}
