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

interface StepParts {
  readonly actions: Actions;
  readonly takeover: Takeover;
  readonly disks: Disks;
  /** Whether the user accepts that their data is erased. */
  readonly force: boolean;
  /** The guard in front of the end of faults. */
  readonly whenSafe: (ending?: Ending) => Promise<void>;
  /** Whether a wait should show what the clients have written meanwhile. */
  readonly isViewOld: () => boolean;
}

/** Runs the steps of an experiment's file. */
export class Steps {
  readonly #roles: Roles;

  constructor(
    private readonly stage: Stage,
    private readonly trial: Trial,
    private readonly parts: StepParts,
  ) {
    this.#roles = new Roles(stage, trial);
  }

  /** @throws LabError */
  async run(step: ScheduleStep): Promise<void> {
    const { stage, trial, parts } = this;
    const title = stepWords(step, trial.lab.recipe.info.actions);
    const named = async <S extends ScheduleStep>(own: S, task: Task): Promise<S> => {
      const nodes = await this.#roles.nodesOf(own, task);
      if (nodes.join() !== own.nodes.join()) task.note(listed(nodes));
      return { ...own, nodes };
    };
    switch (step.kind) {
      case 'wait':
        return stage.work('wait', title, (task) => this.#wait(task, step.ms));
      case 'node':
        return stage.work(step.action, title, async (task, onCommand) => {
          const { nodes } = await named(step, task);
          if (isWayBack(step.action)) await parts.whenSafe({ nodes });
          await trial.faults.onNodes(nodes, step.action, onCommand);
        });
      case 'link':
      case 'partition':
        return stage.work(step.kind, title, async (task, onCommand) =>
          this.#onLinks(await named(step, task), onCommand),
        );
      case 'action': {
        const { nodes } = await stage.work('do', title, (task) => named(step, task));
        return parts.actions.run({ action: step.action, node: nodes[0], settings: step.settings });
      }
      case 'disk': {
        const { nodes } = await stage.work('disk', `Find ${listed(step.nodes.map(nodeOrRole))}`, (task) =>
          named(step, task),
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

  /** As an operator would, it keeps the clients away from an old primary until that follows the new one. */
  async #recover(title: string): Promise<void> {
    const { stage, trial } = this;
    const { takeover } = this.parts;
    const { leaders } = trial.record;
    const held = trial.clients.onNodes.filter(({ node }) => leaders.includes(node) && node !== leaders.at(-1));
    for (const client of held) client.isHeld = true;
    await this.parts.disks.heal();
    await takeover.startServers();
    await stage.work('recover', title, async (_task, onCommand) => {
      await this.parts.whenSafe();
      await trial.faults.end(onCommand);
    });
    await this.parts.disks.replaceWiped();
    await takeover.settle();
    await takeover.reunite();
    for (const client of held) client.isHeld = false;
  }

  async #wait(task: Task, ms: number): Promise<void> {
    const { changes } = this.trial.clients;
    const wake = setTimeout(() => changes.notify(), ms);
    const show = () => {
      if (this.parts.isViewOld()) task.changed();
      return false;
    };
    await changes.within(task, ms, show).finally(() => clearTimeout(wake));
  }

  /** @param step with the names of its nodes */
  async #onLinks(step: LinkStep, onCommand: OnCommand): Promise<void> {
    const { deps, name, timeline } = this.trial;
    const before = (await editLinks(deps, name, (now) => now)).links;
    timeline.onLinks(await this.#change(step, onCommand), { title: stepWords(step, []), before });
  }

  #change(step: LinkStep, onCommand: OnCommand): Promise<LinksChanged> {
    const { deps, name: lab, record } = this.trial;
    const options: LinkOptions = { onCommand, check: (links) => this.parts.whenSafe({ nodes: [], links }) };
    if (step.kind === 'partition')
      return partitionLab(deps, { lab, partition: partitionOf(step), network: step.network }, options);
    return setLinks(deps, { lab, links: linksOf(step, record.clients) }, options);
  }
}
