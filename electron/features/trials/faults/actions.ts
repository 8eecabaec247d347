import { LabError } from '../../../../shared/errors.ts';
import { quoted } from '../../../../shared/verdict/remedy.ts';
import { usableNodes } from '../trial-lab.ts';
import type { Trial } from '../trial.ts';
import { forceParameter, hasForce } from '../../../core/recipes/losses.ts';
import type { ActionInput } from '../../../core/requests/read-next.ts';
import type { RunPlan } from '../../../core/runs/run-plan.ts';
import { OwnData } from './own-data.ts';
import type { Stage } from '../stage.ts';
import { commandsStep } from '../../../core/recipes/commands.ts';
import type { Step } from '../../../core/steps/step.ts';
import { whyNot } from '../changes.ts';

/** Plans an action of the recipe for the lab as it is now. @throws LabError 'input/*' */
export type PlanAction = (asked: ActionInput) => Promise<Pick<RunPlan, 'title' | 'steps'>>;

/** The copies that an action replaces, and the node whose copy it keeps. */
export interface Replaced {
  readonly nodes: readonly string[];
  readonly keeper: string | null;
}

/**
 * Runs actions of the recipe. They may erase the clients' rows, but other data only with the user's consent
 * (docs/headline.md).
 */
export class Actions {
  constructor(
    private readonly stage: Stage,
    private readonly trial: Trial,
    private readonly plan: PlanAction,
    private readonly force: boolean,
  ) {}

  /**
   * @param replaced if it is known; otherwise any running node can be among them
   * @throws LabError of the action; 'input/invalid' if it would erase the user's data
   */
  async run(asked: ActionInput, replaced?: Replaced): Promise<void> {
    const { lab } = this.trial;
    const info = lab.recipe.info.actions.find(({ id }) => id === asked.action);
    const refusesItself = info !== undefined && hasForce(info);
    if (!refusesItself && lab.canary.byHand?.replaceCopies.includes(asked.action) !== true)
      return this.runAsItIs(asked);
    const held = refusesItself && !this.force && info.repairs === 'old primary' ? await this.#hold(asked.node) : [];
    try {
      await this.#runChecked(asked, refusesItself, replaced);
    } catch (error) {
      // A server that the action has left stopped cannot be asked. The failed step shows that, and the first error is
      // the cause.
      await whyNot(this.stage.run(held, { whole: true }));
      throw error;
    }
  }

  /**
   * With `force`, an action also erases what arrives after {@link OwnData} has looked. So an old primary refuses writes
   * from now on.
   * @returns the steps that end this
   */
  async #hold(node: string | undefined): Promise<readonly Step[]> {
    const { stage, trial } = this;
    const commands = node === undefined ? undefined : trial.lab.canary.byHand?.holdWrites?.(node);
    const view = await stage.look();
    const [leaders, usable] = [trial.leadersIn(view), usableNodes(view)];
    if (commands === undefined || leaders.length < 2 || !leaders.some((one) => one === node && usable.includes(one)))
      return [];
    await stage.run([commandsStep('hold', `Refuse writes on ${node}`, [commands.hold])], { whole: true });
    return [commandsStep('release', `Accept writes on ${node} again`, [commands.release])];
  }

  /** @param refusesItself the action has the setting `force` */
  async #runChecked(asked: ActionInput, refusesItself: boolean, replaced: Replaced | undefined): Promise<void> {
    const { name } = this.trial;
    const why = this.force ? null : await this.#atStake(asked, replaced);
    if (why !== null && !refusesItself) {
      const { action, node, settings = {} } = asked;
      const command = quoted(name, { do: 'action', action, settings, ...(node === undefined ? {} : { node }) });
      throw new LabError('input/invalid', `Data could be lost. ${why}`, { fix: `To give them up: ${command}` });
    }
    const forced = why === null && refusesItself ? { [forceParameter.key]: true } : {};
    await this.runAsItIs({ ...asked, settings: { ...forced, ...asked.settings } });
  }

  /**
   * Never adds `force`. A cancel waits for its end, so that no server is left stopped.
   * @throws LabError of the action
   */
  async runAsItIs(asked: ActionInput): Promise<void> {
    const { stage, trial } = this;
    const { title, steps } = await this.plan(asked);
    const { node = null } = asked;
    if (node !== null && asked.action === trial.lab.canary.byHand?.promote)
      await trial.note({ leaders: [...trial.record.leaders, node] });
    await trial.timeline.during(title, node, () => stage.run(steps, { whole: true }));
    if (steps.some(({ kind }) => kind === 'nodes')) await trial.followContainers();
  }

  async #atStake(asked: ActionInput, replaced: Replaced | undefined): Promise<string | null> {
    const { stage, trial } = this;
    const digest = trial.lab.canary.byHand?.digest;
    if (digest === undefined) return 'The data of this recipe cannot be compared.';
    const { nodes, keeper } = replaced ?? (await this.#mayReplace(asked));
    return new OwnData(stage, trial, digest).atStake(nodes, keeper);
  }

  async #mayReplace({ action, node }: ActionInput): Promise<Replaced> {
    const { stage, trial } = this;
    const view = await stage.look();
    const info = trial.lab.recipe.info.actions.find(({ id }) => id === action);
    if (info?.repairs === 'old primary' && node !== undefined) {
      const [keeper = null, another] = trial.leadersIn(view).filter((one) => one !== node);
      return { nodes: [node], keeper: another === undefined ? keeper : null };
    }
    // Commands also reach a node that is disconnected, and one that the user has brought back meanwhile.
    const running = usableNodes({ nodes: view.nodes.map((one) => ({ ...one, cut: false })) });
    if (action !== trial.lab.canary.byHand?.promote) return { nodes: running, keeper: null };
    return { nodes: running.filter((one) => one !== node), keeper: node ?? null };
  }
}
