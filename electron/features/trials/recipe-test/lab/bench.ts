import { LabError } from '../../../../../shared/errors.ts';
import type { RequestInput } from '../../../../../shared/model/request.ts';
import { listed } from '../../../../../shared/text/sentences.ts';
import { whyUnhealthy } from '../../../../../shared/verdict/health.ts';
import type { Tested } from '../../scripted/tested.ts';
import type { Shape } from '../../scripted/shape.ts';
import { finished, removeLab, type Backend } from '../../scripted/backend.ts';
import { TestedLab } from '../../scripted/tested-lab.ts';
import { newRecord } from '../../open-trials.ts';
import { allEnded } from '../../../../lib/all-ended.ts';

export interface BenchOptions {
  readonly backend: Backend;
  readonly recipe: Tested;
  /** The recipe, its version, and the engine target on which its labs run. */
  readonly request: Pick<RequestInput, 'recipe' | 'recipeVersion' | 'on' | 'vm'>;
  readonly nextName: () => string;
  readonly signal: AbortSignal;
}

/** The state of a lab right after its deploy, to which a recovery is compared. */
interface Baseline {
  readonly margin: number;
  readonly warnings: number;
  readonly isGreen: boolean;
}

/**
 * Owns the one lab that a worker of a recipe test uses. The lab is reused by the next case if it has the same shape
 * (node count and settings) and is healthy, and is replaced otherwise.
 */
export class Bench {
  #name: string | null = null;
  #lab: TestedLab | null = null;
  #shapeJson = '';
  #baseline: Baseline | null = null;
  /** Reports progress. The running case sets it. */
  note: (text: string) => void = () => undefined;

  constructor(private readonly options: BenchOptions) {}

  /** The current lab, in whatever state. Null if none is open. */
  get lab(): TestedLab | null {
    return this.#lab;
  }

  /** The time in which a lab has to work again, before it is multiplied by the lab's timeout factor. */
  get recovery(): number {
    return Math.max(90, 3 * (this.options.recipe.canary?.failover ?? 0)) * 1000;
  }

  /**
   * Returns a healthy lab of this shape, reusing the current one if possible.
   * @throws LabError of its deploy, 'step/timeout' if its headline does not become stable and healthy
   */
  async healthy(shape: Shape): Promise<TestedLab> {
    const isSameShape = this.#shapeJson === JSON.stringify(shape);
    if (isSameShape && this.#lab?.isBroken === false && (await this.whyNotBack()) === null) return this.#lab;
    await this.deploy(shape);
    const lab = await this.open();
    const problem = await this.whyNotBack();
    if (problem !== null) throw new LabError('step/timeout', `The new lab does not work: ${problem}.`);
    this.#shapeJson = JSON.stringify(shape);
    this.#baseline = {
      margin: lab.verdict.margin,
      warnings: lab.view.warnings.length,
      isGreen: lab.verdict.mark === 'ok',
    };
    return lab;
  }

  /**
   * Destroys the current lab and deploys a new one. A lab whose deploy fails is left in place.
   * @throws LabError of the deploy
   */
  async deploy({ nodes, settings }: Shape): Promise<void> {
    const { backend, request, nextName, signal } = this.options;
    await this.discard();
    if (signal.aborted) throw new LabError('cancelled', 'Cancelled.');
    const name = (this.#name = nextName());
    this.note(`deploying ${name}`);
    const { runId } = await backend.client.call('lab.deploy', { ...request, name, nodes, settings });
    await allEnded([backend.openTrials.write(name, newRecord('recipe-test', null)), finished(backend, runId, signal)]);
  }

  /** Starts watching the lab that {@link deploy} created, and returns it. */
  async open(): Promise<TestedLab> {
    if (this.#name === null) throw new LabError('internal', 'No lab was deployed.');
    return (this.#lab ??= await TestedLab.open(this.options.backend, this.#name, this.options.signal));
  }

  /**
   * Waits until the lab works as it did after its deploy.
   * @returns null on success; on timeout, what is still wrong, without a full stop
   */
  async whyNotBack(): Promise<string | null> {
    const lab = await this.open();
    if (await lab.until(this.recovery * lab.factor, () => lab.isSteady && this.missing(lab) === null)) return null;
    return this.missing(lab) ?? `its verdict keeps changing, now "${lab.verdict.text}"`;
  }

  /** Destroys the lab, if there is one. @throws LabError 'engine/refused' if some of its resources remain */
  async discard(): Promise<void> {
    const name = this.#name;
    this.#lab?.close();
    if (name === null) return;
    this.note(`removing ${name}`);
    const leftovers = await removeLab(this.options.backend, name);
    this.#clear();
    if (leftovers.length > 0)
      throw new LabError('engine/refused', `The engine still has ${listed(leftovers)}.`, {
        fix: `\`quorate destroy ${name}\``,
      });
  }

  /**
   * Hands the lab over to the user, so that `quorate finish` completes it like any other lab.
   * @returns its name; null if there is none
   */
  async abandon(): Promise<string | null> {
    const name = this.#name;
    this.#clear();
    if (name !== null) await this.options.backend.openTrials.forget(name);
    return name;
  }

  #clear(): void {
    this.#lab?.close();
    this.#name = this.#lab = this.#baseline = null;
    this.#shapeJson = '';
  }

  /** Describes how a lab is worse than after its deploy, without a full stop. Null if it is not. */
  missing({ view, verdict }: TestedLab): string | null {
    // A setting can cause a warning on purpose, so warnings only count if there are more than after the deploy.
    const { margin, warnings, isGreen } = this.#baseline ?? { margin: 0, warnings: Infinity, isGreen: false };
    return (
      whyUnhealthy(view.warnings.length > warnings ? view : { ...view, warnings: [] }) ??
      (verdict.margin < margin ? `the verdict is "${verdict.text}", but it could lose any ${margin} before` : null) ??
      (isGreen && verdict.mark !== 'ok' ? `the verdict "${verdict.text}" is not green` : null)
    );
  }
}
