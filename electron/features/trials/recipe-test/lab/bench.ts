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
  /** Which version of the recipe, and where its labs run. */
  readonly request: Pick<RequestInput, 'recipe' | 'recipeVersion' | 'on' | 'vm'>;
  readonly nextName: () => string;
  readonly signal: AbortSignal;
}

/** What a lab was like after its deploy. */
interface Baseline {
  readonly margin: number;
  readonly warnings: number;
  readonly isGreen: boolean;
}

/** The one lab that a series of cases uses. It is kept for the next case of the same shape, and replaced otherwise. */
export class Bench {
  #name: string | null = null;
  #lab: TestedLab | null = null;
  #shape = '';
  #baseline: Baseline | null = null;
  /** Says what is being done. */
  note: (words: string) => void = () => undefined;

  constructor(private readonly options: BenchOptions) {}

  /** The lab as it is. Null if there is none. */
  get lab(): TestedLab | null {
    return this.#lab;
  }

  /** Milliseconds in which a lab has to work again, before its factor. */
  get recovery(): number {
    return Math.max(90, 3 * (this.options.recipe.canary?.failover ?? 0)) * 1000;
  }

  /**
   * A lab in which everything works.
   * @throws LabError of its deploy, 'step/timeout' if its verdict does not become steady
   */
  async healthy(shape: Shape): Promise<TestedLab> {
    const isSame = this.#shape === JSON.stringify(shape);
    if (isSame && this.#lab?.isBroken === false && (await this.whyNotBack()) === null) return this.#lab;
    await this.deploy(shape);
    const lab = await this.open();
    const why = await this.whyNotBack();
    if (why !== null) throw new LabError('step/timeout', `The new lab does not work: ${why}.`);
    this.#shape = JSON.stringify(shape);
    this.#baseline = {
      margin: lab.verdict.margin,
      warnings: lab.view.warnings.length,
      isGreen: lab.verdict.mark === 'ok',
    };
    return lab;
  }

  /** Replaces the lab. One whose deploy fails is left as it is. @throws LabError of the deploy */
  async deploy({ nodes, settings }: Shape): Promise<void> {
    const { backend, request, nextName, signal } = this.options;
    await this.discard();
    if (signal.aborted) throw new LabError('cancelled', 'Cancelled.');
    const name = (this.#name = nextName());
    this.note(`deploying ${name}`);
    const { runId } = await backend.client.call('lab.deploy', { ...request, name, nodes, settings });
    await allEnded([backend.openTrials.write(name, newRecord('recipe-test', null)), finished(backend, runId, signal)]);
  }

  /** Begins to watch the lab of {@link deploy}. */
  async open(): Promise<TestedLab> {
    if (this.#name === null) throw new LabError('internal', 'No lab was deployed.');
    return (this.#lab ??= await TestedLab.open(this.options.backend, this.#name, this.options.signal));
  }

  /**
   * Waits until the lab works as it did after its deploy.
   * @returns what is still missing at the limit, without a full stop; else null
   */
  async whyNotBack(): Promise<string | null> {
    const lab = await this.open();
    if (await lab.until(this.recovery * lab.factor, () => lab.isSteady && this.missing(lab) === null)) return null;
    return this.missing(lab) ?? `its verdict keeps changing, now "${lab.verdict.text}"`;
  }

  /** Destroys the lab, if there is one. @throws LabError 'engine/refused' if something of it is left */
  async discard(): Promise<void> {
    const name = this.#name;
    this.#lab?.close();
    if (name === null) return;
    this.note(`removing ${name}`);
    const left = await removeLab(this.options.backend, name);
    this.#clear();
    if (left.length > 0)
      throw new LabError('engine/refused', `The engine still has ${listed(left)}.`, {
        fix: `\`quorate destroy ${name}\``,
      });
  }

  /**
   * Leaves the lab to the user, so that `finish` completes it like any other.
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
    this.#shape = '';
  }

  /** What keeps a lab from working as it did after its deploy, without a full stop. Null if nothing does. */
  missing({ view, verdict }: TestedLab): string | null {
    // A setting can cause a warning on purpose, so only more of them than after the deploy count.
    const { margin, warnings, isGreen } = this.#baseline ?? { margin: 0, warnings: Infinity, isGreen: false };
    return (
      whyUnhealthy(view.warnings.length > warnings ? view : { ...view, warnings: [] }) ??
      (verdict.margin < margin ? `the verdict is "${verdict.text}", but it could lose any ${margin} before` : null) ??
      (isGreen && verdict.mark !== 'ok' ? `the verdict "${verdict.text}" is not green` : null)
    );
  }
}
