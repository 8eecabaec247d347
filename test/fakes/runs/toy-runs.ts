import { FakeEngine } from '../engines/fake-engine.ts';
import { LabError } from '../../../shared/errors.ts';
import type { LabEvent } from '../../../shared/model/event.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { RequestInput } from '../../../shared/model/request.ts';
import type { RunView } from '../../../shared/model/run.ts';
import { deferred } from '../../../electron/lib/deferred.ts';
import type { ExecResult } from '../../../electron/engines/node-access.ts';
import type { RunsDeps } from '../../../electron/core/runs/deps.ts';
import type { LiveRunsDependencies } from '../../../electron/core/runs/live-runs.ts';
import { Runs } from '../../../electron/core/runs/runs.ts';
import { toyRecipe } from './toy-recipe.ts';

/**
 * A fixture for tests of `Runs` (which executes plans) with a fake engine and `toyRecipe`. Its lab is `a`, and its
 * methods wait until the run that they start has ended.
 */
export class ToyRuns {
  readonly engine = new FakeEngine();
  /** The commands that were run on nodes. */
  typed: string[] = [];
  events: Omit<LabEvent, 'timestamp'>[] = [];
  /** How often terminals were closed. */
  closed = 0;
  /** Returns the result of each command line. Commands succeed by default. */
  answer: (commandLine: string) => Partial<ExecResult> | Promise<Partial<ExecResult>> = () => ({});
  onRun: NonNullable<LiveRunsDependencies['onRun']> = () => undefined;
  runs: Runs;

  constructor() {
    this.engine.imageTags.add('quorate/ovn:1');
    this.engine.onExec = ({ command }) => {
      this.typed.push(command.join(' '));
      return this.answer(command.join(' '));
    };
    this.runs = this.#createBackend();
  }

  /** Deploys the lab, followed by the follow-up actions in `then`. */
  async deploy(then?: RequestInput['then']): Promise<RunView> {
    const { runId } = await this.runs.deploy({ recipe: 'toy', name: 'a', ...(then === undefined ? {} : { then }) });
    return this.runs.waitUntilSettled(runId);
  }

  async action(actionRequest: Parameters<Runs['startAction']>[1]): Promise<RunView> {
    return this.runs.waitUntilSettled((await this.runs.startAction('a', actionRequest)).runId);
  }

  async finish(from?: number): Promise<RunView> {
    return this.runs.waitUntilSettled((await this.runs.finish('a', from)).runId);
  }

  async retry(runId: string): Promise<RunView> {
    await this.runs.retry(runId);
    return this.runs.waitUntilSettled(runId);
  }

  async undo(runId: string): Promise<RunView> {
    await this.runs.undo(runId);
    return this.runs.waitUntilSettled(runId);
  }

  /** Lists the deploy's follow-up actions with their states, e.g. `cut node-2 done`. */
  async followUps(): Promise<readonly string[]> {
    const actions = await this.runs.listFollowUps('a');
    return actions.map((one) => [one.do, ...(one.on === undefined ? [] : [one.on]), one.state].join(' '));
  }

  /**
   * Deploys the lab, and simulates a crash of the backend while it runs `commandLine`. The command never exits, and the
   * replacement backend knows only what the engine stores.
   */
  async killDuring(commandLine: string, then: RequestInput['then']): Promise<void> {
    const reached = deferred();
    this.answer = (currentLine) => {
      if (currentLine !== commandLine) return {};
      reached.resolve();
      return new Promise<never>(() => undefined);
    };
    await this.runs.deploy({ recipe: 'toy', name: 'a', ...(then === undefined ? {} : { then }) });
    await reached.promise;
    this.runs = this.#createBackend();
    this.answer = () => ({});
    this.typed = [];
  }

  #createBackend(): Runs {
    const view = (name: string) =>
      ({ name, nodes: [], networks: [], databases: [], members: [], state: 'complete' }) as unknown as LabView;
    const labs: RunsDeps['labs'] = {
      requireResources: async (lab) => {
        const found = await this.engine.list(lab);
        if (found.nodes.length === 0) throw new LabError('input/unknown', `There is no lab ${lab}.`);
        return found;
      },
      inspect: async (lab) => view(lab),
      keepObserving: () => () => undefined,
      waitFor: async (lab, unmet) => void unmet(view(lab)),
      setRun: () => undefined,
      recordEvent: (_lab, event) => this.events.push(event),
    };
    const tag = async (name: string) => `quorate/${name}:1`;
    return new Runs({
      engine: this.engine,
      labs,
      images: { tag, ensure: tag },
      recipes: new Map([['toy', toyRecipe]]),
      closeTerminals: () => ++this.closed,
      onRun: (run) => this.onRun(run),
    });
  }
}

/** Lists the steps of a run with their states, e.g. `form done`. */
export const stepStates = (run: RunView) => run.steps.map(({ id, state }) => `${id} ${state}`);
