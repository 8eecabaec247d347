import { assertNever } from '../../../../shared/errors.ts';
import type { LinksChanged } from '../../../../shared/model/link.ts';
import { listed } from '../../../../shared/text/sentences.ts';
import { isWayBack } from '../../../../shared/verdict/second-primary.ts';
import { editLinks, partitionLab, setLinks, type LinkOptions } from '../../../core/links/change-links.ts';
import type { OnCommand, Task } from '../../../core/steps/step.ts';
import type { Actions } from '../faults/actions.ts';
import type { Ending } from '../faults/guard.ts';
import type { Takeover } from '../faults/takeover.ts';
import type { Stage } from '../stage.ts';
import type { Trial } from '../trial.ts';
import { linksOf, partitionOf, stepWords, type ScheduleStep } from './file/schedule.ts';
import { Roles } from './roles.ts';
import type { Disks } from '../faults/disks.ts';
import { nodeOrRole } from '../../../../shared/text/link-words.ts';

type LinkStep = Extract<ScheduleStep, { kind: 'link' | 'partition' }>;

interface StepRunnerDependencies {
  readonly actions: Actions;
  readonly takeover: Takeover;
  readonly disks: Disks;
  /** Whether the user accepts that their data may be erased. */
  readonly force: boolean;
  /** Waits until faults can be ended without losing the user's data. Called before each step that ends faults. */
  readonly whenSafe: (ending?: Ending) => Promise<void>;
  /** Whether the experiment's cached view has expired, so that a wait should refresh it to show the latest writes. */
  readonly isViewOld: () => boolean;
}

/**
 * Executes the steps of an experiment's schedule (wait, node, link and disk faults, actions, failover, recovery), each
 * as a visible step of the run.
 */
export class Steps {
  readonly #roles: Roles;

  constructor(
    private readonly stage: Stage,
    private readonly trial: Trial,
    private readonly parts: StepRunnerDependencies,
  ) {
    this.#roles = new Roles(stage, trial);
  }

  /** Executes one step. @throws LabError */
  async run(step: ScheduleStep): Promise<void> {
    const { stage, trial, parts } = this;
    const title = stepWords(step, trial.lab.recipe.info.actions);
    const withResolvedNodes = async <S extends ScheduleStep>(unresolved: S, task: Task): Promise<S> => {
      const nodes = await this.#roles.nodesOf(unresolved, task);
      if (nodes.join() !== unresolved.nodes.join()) task.note(listed(nodes));
      return { ...unresolved, nodes };
    };
    switch (step.kind) {
      case 'wait':
        return stage.work('wait', title, (task) => this.#wait(task, step.ms));
      case 'node':
        return stage.work(step.action, title, async (task, onCommand) => {
          const { nodes } = await withResolvedNodes(step, task);
          if (isWayBack(step.action)) await parts.whenSafe({ nodes });
          await trial.faults.onNodes(nodes, step.action, onCommand);
        });
      case 'link':
      case 'partition':
        return stage.work(step.kind, title, async (task, onCommand) =>
          this.#injectLinkFault(await withResolvedNodes(step, task), onCommand),
        );
      case 'action': {
        const { nodes } = await stage.work('do', title, (task) => withResolvedNodes(step, task));
        return parts.actions.run({ action: step.action, node: nodes[0], settings: step.settings });
      }
      case 'disk': {
        const { nodes } = await stage.work('disk', `Find ${listed(step.nodes.map(nodeOrRole))}`, (task) =>
          withResolvedNodes(step, task),
        );
        return parts.disks.break(nodes, step.fault, parts.force);
      }
      case 'heal':
        await parts.disks.heal();
        return stage.work('heal', title, async (_task, onCommand) => {
          await parts.whenSafe({ nodes: [], links: 'heal' });
          await trial.faults.heal(onCommand);
        });
      case 'failover':
        return parts.takeover.failover(title);
      case 'recover':
        return this.#recover(title);
      default:
        return assertNever(step);
    }
  }

  /**
   * Ends all faults and repairs a split brain. As an administrator would, it pauses the clients of an old primary until
   * that follows the new one.
   */
  async #recover(title: string): Promise<void> {
    const { stage, trial } = this;
    const { takeover } = this.parts;
    const { leaders } = trial.record;
    const oldPrimaryClients = trial.clients.onNodes.filter(
      ({ node }) => leaders.includes(node) && node !== leaders.at(-1),
    );
    for (const client of oldPrimaryClients) client.isHeld = true;
    await this.parts.disks.heal();
    await takeover.startServers();
    await stage.work('recover', title, async (_task, onCommand) => {
      await this.parts.whenSafe();
      await trial.faults.end(onCommand);
    });
    await this.parts.disks.replaceWiped();
    await takeover.settle();
    await takeover.reunite();
    for (const client of oldPrimaryClients) client.isHeld = false;
  }

  async #wait(task: Task, durationMs: number): Promise<void> {
    const { changes } = this.trial.clients;
    const wakeTimer = setTimeout(() => changes.notify(), durationMs);
    const refreshView = () => {
      if (this.parts.isViewOld()) task.changed();
      return false;
    };
    await changes.within(task, durationMs, refreshView).finally(() => clearTimeout(wakeTimer));
  }

  /**
   * Applies a link fault or a partition, and records it in the timeline.
   * @param step with its nodes already resolved to names
   */
  async #injectLinkFault(step: LinkStep, onCommand: OnCommand): Promise<void> {
    const { deps, name, timeline } = this.trial;
    const before = (await editLinks(deps, name, (currentLinks) => currentLinks)).links;
    timeline.onLinks(await this.#applyLinkStep(step, onCommand), { title: stepWords(step, []), before });
  }

  #applyLinkStep(step: LinkStep, onCommand: OnCommand): Promise<LinksChanged> {
    const { deps, name: lab, record } = this.trial;
    const options: LinkOptions = { onCommand, check: (links) => this.parts.whenSafe({ nodes: [], links }) };
    if (step.kind === 'partition')
      return partitionLab(deps, { lab, partition: partitionOf(step), network: step.network }, options);
    return setLinks(deps, { lab, links: linksOf(step, record.clients) }, options);
  }
}
