import { LabError } from '../../../../../shared/errors.ts';
import type { RequestInput } from '../../../../../shared/model/request.ts';
import { formatList } from '../../../../../shared/text/sentences.ts';
import { explainUnhealthy } from '../../../../../shared/verdict/health.ts';
import type { RecipeUnderTest } from '../../scripted/recipe-under-test.ts';
import type { LabShape } from '../../scripted/lab-shape.ts';
import { waitForRunSteps, destroyTestLab, type RecipeTestBackend } from '../../scripted/backend.ts';
import { TestedLab } from '../../scripted/tested-lab.ts';
import { createTrialRecord } from '../../open-trials.ts';
import { waitForAll } from '../../../../lib/wait-for-all.ts';

export interface LabFixtureOptions {
  readonly backend: RecipeTestBackend;
  readonly recipe: RecipeUnderTest;
  /** The recipe, its version, and the engine target on which its labs run. */
  readonly request: Pick<RequestInput, 'recipe' | 'recipeVersion' | 'on' | 'vm'>;
  readonly createLabName: () => string;
  readonly signal: AbortSignal;
}

/** The state of a lab right after its deploy, to which a recovery is compared. */
interface Baseline {
  readonly margin: number;
  readonly warningCount: number;
  readonly isGreen: boolean;
}

/**
 * Owns the one lab that a worker of a recipe test uses. The next case reuses the lab if it is healthy and has the same
 * `LabShape` (node count and settings). Otherwise the lab is replaced.
 */
export class LabFixture {
  #labName: string | null = null;
  #lab: TestedLab | null = null;
  /** The `LabShape` of the current lab as JSON. Null until that lab has been found healthy. */
  #shapeJson: string | null = null;
  #baseline: Baseline | null = null;
  /** Reports progress. The running case sets it. */
  reportProgress: (text: string) => void = () => undefined;

  constructor(private readonly options: LabFixtureOptions) {}

  /** The current lab, in whatever state. Null if none is open. */
  get lab(): TestedLab | null {
    return this.#lab;
  }

  /** The time that a lab gets to recover. Callers multiply it by the lab's timeout factor. */
  get recoveryTimeoutMs(): number {
    const failoverSeconds = this.options.recipe.canary?.failover ?? 0;
    return Math.max(90, 3 * failoverSeconds) * 1000;
  }

  /**
   * Returns a healthy lab of this shape, reusing the current one if possible.
   * @throws LabError of its deploy, 'step/timeout' if its headline does not become stable and healthy
   */
  async getHealthyLab(shape: LabShape): Promise<TestedLab> {
    const isSameShape = this.#shapeJson === JSON.stringify(shape);
    if (isSameShape && this.#lab?.isBroken === false && (await this.awaitRecovery()) === null) return this.#lab;
    await this.deploy(shape);
    const lab = await this.open();
    const problem = await this.awaitRecovery();
    if (problem !== null) throw new LabError('step/timeout', `The new lab does not work: ${problem}.`);
    this.#shapeJson = JSON.stringify(shape);
    this.#baseline = {
      margin: lab.headline.margin,
      warningCount: lab.view.warnings.length,
      isGreen: lab.headline.mark === 'ok',
    };
    return lab;
  }

  /**
   * Destroys the current lab and deploys a new one. A lab whose deploy fails is left in place.
   * @throws LabError of the deploy
   */
  async deploy({ nodes, settings }: LabShape): Promise<void> {
    const { backend, request, createLabName, signal } = this.options;
    await this.destroyLab();
    if (signal.aborted) throw new LabError('cancelled', 'Cancelled.');
    const name = createLabName();
    this.#labName = name;
    this.reportProgress(`deploying ${name}`);
    const { runId } = await backend.client.call('lab.deploy', { ...request, name, nodes, settings });
    await waitForAll([
      backend.openTrials.write(name, createTrialRecord('recipe-test', null)),
      waitForRunSteps(backend, runId, signal),
    ]);
  }

  /** Starts watching the lab that {@link deploy} created, and returns it. */
  async open(): Promise<TestedLab> {
    if (this.#labName === null) throw new LabError('internal', 'No lab was deployed.');
    this.#lab ??= await TestedLab.open(this.options.backend, this.#labName, this.options.signal);
    return this.#lab;
  }

  /**
   * Waits until the lab works as it did after its deploy.
   * @returns null on success; on timeout, what is still wrong, without a full stop
   */
  async awaitRecovery(): Promise<string | null> {
    const lab = await this.open();
    const isRecovered = () => lab.isHeadlineStable && this.describeDegradation(lab) === null;
    if (await lab.waitUntil(this.recoveryTimeoutMs * lab.timeoutFactor, isRecovered)) return null;
    return this.describeDegradation(lab) ?? `its headline keeps changing, now "${lab.headline.text}"`;
  }

  /** Destroys the lab, if there is one. @throws LabError 'engine/refused' if some of its resources remain */
  async destroyLab(): Promise<void> {
    const name = this.#labName;
    this.#lab?.close();
    if (name === null) return;
    this.reportProgress(`removing ${name}`);
    const leftovers = await destroyTestLab(this.options.backend, name);
    this.#clear();
    if (leftovers.length > 0)
      throw new LabError('engine/refused', `The engine still has ${formatList(leftovers)}.`, {
        fix: `\`quorate destroy ${name}\``,
      });
  }

  /**
   * Hands the lab over to the user. Its trial record is removed, so `quorate finish` treats it like any other lab.
   * @returns its name; null if there is none
   */
  async handOverToUser(): Promise<string | null> {
    const name = this.#labName;
    this.#clear();
    if (name !== null) await this.options.backend.openTrials.removeRecord(name);
    return name;
  }

  /**
   * Runs a trial, such as a drill, in the current lab. A lab has only one trial record, so that of the recipe test
   * yields meanwhile. If the process is killed then, the next recipe test removes the lab.
   */
  async runTrial(lab: TestedLab, start: Parameters<TestedLab['performRun']>[0]): Promise<void> {
    const { openTrials } = this.options.backend;
    await openTrials.removeRecord(lab.name);
    try {
      await lab.performRun(start);
    } finally {
      await openTrials.write(lab.name, createTrialRecord('recipe-test', null));
    }
  }

  #clear(): void {
    this.#lab?.close();
    this.#labName = this.#lab = this.#baseline = this.#shapeJson = null;
  }

  /** Describes how a lab is worse than after its deploy, without a full stop. Null if it is not. */
  describeDegradation({ view, headline }: TestedLab): string | null {
    // Right after the deploy there is no baseline yet, and these defaults then accept any healthy lab.
    const { margin, warningCount, isGreen } = this.#baseline ?? { margin: 0, warningCount: Infinity, isGreen: false };
    // A setting can cause a warning on purpose, so warnings only count if there are more than after the deploy.
    const hasNewWarnings = view.warnings.length > warningCount;
    const problem = explainUnhealthy(hasNewWarnings ? view : { ...view, warnings: [] });
    if (problem !== null) return problem;
    if (headline.margin < margin) return `the headline is "${headline.text}", but it could lose any ${margin} before`;
    return isGreen && headline.mark !== 'ok' ? `the headline "${headline.text}" is not green` : null;
  }
}
