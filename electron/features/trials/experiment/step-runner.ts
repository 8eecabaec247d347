import { assertNever } from '../../../../shared/errors.ts';
import type { LinksChanged } from '../../../../shared/model/link.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import { bringsNodeBack } from '../../../../shared/verdict/second-primary.ts';
import { editLinks, partitionLab, setLinks, type LinkChangeHooks } from '../../../core/links/change-links.ts';
import type { EngineCallRecorder, StepTaskContext } from '../../../core/steps/step.ts';
import type { TrialActions } from '../faults/trial-actions.ts';
import type { EndingFaults } from '../faults/guard.ts';
import type { FailoverDriver } from '../faults/failover-driver.ts';
import type { TrialStage } from '../trial-stage.ts';
import type { Trial } from '../trial.ts';
import { listStepLinks, toStepPartition, describeScheduleStep, type ScheduleStep } from './file/schedule.ts';
import { RoleResolver } from './role-resolver.ts';
import type { TrialDisks } from '../faults/trial-disks.ts';
import { formatNodeOrRole } from '../../../../shared/text/link-text.ts';
import { expandZones } from '../../../../shared/verdict/targets.ts';
import { withClientsAsNodes } from '../../../../shared/model/client-node.ts';
import { listNamedClients } from '../../../engines/clients.ts';

type LinkStep = Extract<ScheduleStep, { kind: 'link' | 'partition' }>;

interface StepRunnerDependencies {
  readonly actions: TrialActions;
  readonly failoverDriver: FailoverDriver;
  readonly disks: TrialDisks;
  /** Whether the user accepts that their data may be erased. */
  readonly force: boolean;
  /**
   * Waits until faults can be ended without losing the user's data. That is unsafe if a returning replica with less
   * data would become the source of the others. Called before each step that ends faults.
   * @param ending the faults that are about to end; by default, all
   */
  readonly waitUntilSafe: (ending?: EndingFaults) => Promise<void>;
  /**
   * Whether the experiment's cached view (its results so far, as users see them) has expired, and so lacks the latest
   * writes.
   */
  readonly isViewExpired: () => boolean;
}

/**
 * Executes the steps of an experiment's schedule: waits, faults of nodes, links and disks, actions, failovers and
 * recoveries. `stage.runStep` shows a piece of work as a step of the run. Actions, disk faults and failovers add their
 * own steps to the run. For the first two, the step that is added here only finds their nodes.
 */
export class ScheduleStepRunner {
  readonly #roles: RoleResolver;

  constructor(
    private readonly stage: TrialStage,
    private readonly trial: Trial,
    private readonly dependencies: StepRunnerDependencies,
  ) {
    this.#roles = new RoleResolver(stage, trial);
  }

  /** Executes one step. @throws LabError */
  async run(step: ScheduleStep): Promise<void> {
    const { stage, trial, dependencies } = this;
    const title = describeScheduleStep(step, trial.lab.recipe.info.actions);

    switch (step.kind) {
      case 'wait':
        return stage.runStep('wait', title, (task) => this.#wait(task, step.ms));
      case 'node':
        return stage.runStep(step.action, title, async (task, onCommand) => {
          const nodes = expandZones(trial.lab.view, (await this.#withResolvedNodes(step, task)).nodes);
          if (bringsNodeBack(step.action)) await dependencies.waitUntilSafe({ nodes });
          await trial.faults.actOnNodes(nodes, step.action, onCommand);
        });
      case 'link':
      case 'partition':
        return stage.runStep(step.kind, title, async (task, onCommand) =>
          this.#injectLinkFault(await this.#withResolvedNodes(step, task), onCommand),
        );
      case 'action': {
        const { nodes } = await stage.runStep('do', title, (task) => this.#withResolvedNodes(step, task));
        return dependencies.actions.runForcingIfOnlyTestRows({
          action: step.action,
          node: nodes[0],
          settings: step.settings,
        });
      }
      case 'disk': {
        const { nodes } = await stage.runStep('disk', `Find ${formatList(step.nodes.map(formatNodeOrRole))}`, (task) =>
          this.#withResolvedNodes(step, task),
        );
        return dependencies.disks.inject(expandZones(trial.lab.view, nodes), step.fault, dependencies.force);
      }
      case 'heal':
        await dependencies.disks.heal();
        return stage.runStep('heal', title, async (_task, onCommand) => {
          await dependencies.waitUntilSafe({ nodes: [], links: 'heal' });
          await trial.faults.heal(onCommand);
        });
      case 'failover':
        return dependencies.failoverDriver.failover(title);
      case 'recover':
        return this.#recover(title);
      default:
        return assertNever(step);
    }
  }

  /** Replaces the roles among a step's nodes, such as the leader, by names. Shows the nodes of roles and zones. */
  async #withResolvedNodes<S extends ScheduleStep>(step: S, task: StepTaskContext): Promise<S> {
    const nodes = await this.#roles.resolveStepNodes(step, task);
    const nodeNames = expandZones(this.trial.lab.view, nodes);
    if (nodeNames.join() !== step.nodes.join()) task.note(formatList(nodeNames));
    return { ...step, nodes };
  }

  /**
   * Ends all faults and repairs a split brain: heals the disks, starts stopped servers, ends node and link faults,
   * replaces wiped nodes, waits for the servers, and makes them follow one leader. Meanwhile, the clients of the old
   * primaries are paused, as an administrator would do.
   */
  async #recover(title: string): Promise<void> {
    const { stage, trial } = this;
    const { failoverDriver } = this.dependencies;
    const { leaders: leaderHistory } = trial.record;
    const oldPrimaryClients = trial.clients.nodeClients.filter(
      ({ node }) => leaderHistory.includes(node) && node !== leaderHistory.at(-1),
    );
    for (const client of oldPrimaryClients) client.areWritesPaused = true;
    await this.dependencies.disks.heal();
    await failoverDriver.startServers();
    await this.dependencies.actions.blockOldPrimariesForApplication();
    await stage.runStep('recover', title, async (_task, onCommand) => {
      await this.dependencies.waitUntilSafe();
      await trial.faults.end(onCommand);
    });
    await this.dependencies.disks.replaceWiped();
    await failoverDriver.waitUntilSettled();
    await failoverDriver.makeAllFollowLeader();
    for (const client of oldPrimaryClients) client.areWritesPaused = false;
  }

  /** Lets the clients write for `durationMs`, and keeps the experiment's view up to date meanwhile. */
  async #wait(task: StepTaskContext, durationMs: number): Promise<void> {
    const { waiter } = this.trial.clients;
    // The waiter only checks its deadline after a change in the clients or at its next poll, so wake it right on time.
    const wakeTimer = setTimeout(() => waiter.notify(), durationMs);
    // This serves as the wait's condition only to be called at each of those checks. It is never met, so the wait takes
    // its full duration. `notifyChange` makes the run's watchers read the view, which rebuilds an expired one.
    const refreshExpiredView = () => {
      if (this.dependencies.isViewExpired()) task.notifyChange();
      return false;
    };
    await waiter.waitAtMost(task, durationMs, refreshExpiredView).finally(() => clearTimeout(wakeTimer));
  }

  /**
   * Applies a link fault or a partition, and records it in the timeline.
   * @param step with its nodes already resolved to names
   */
  async #injectLinkFault(step: LinkStep, onCommand: EngineCallRecorder): Promise<void> {
    const { deps, name, timeline } = this.trial;
    // `editLinks` returns the faulty links, so an edit that changes nothing serves to read them.
    const previousFaultyLinks = (await editLinks(deps, name, (currentLinks) => currentLinks)).links;
    timeline.recordLinkChange(await this.#applyLinkStep(step, onCommand), {
      title: describeScheduleStep(step, []),
      previousFaultyLinks,
    });
  }

  /**
   * Changes the links once that is safe. It can be unsafe, because a new fault may replace a cut and so reconnect
   * nodes.
   */
  async #applyLinkStep(step: LinkStep, onCommand: EngineCallRecorder): Promise<LinksChanged> {
    const { deps, name: lab, record } = this.trial;
    const hooks: LinkChangeHooks = {
      onCommand,
      beforeChange: (links) => this.dependencies.waitUntilSafe({ nodes: [], links }),
    };
    if (step.kind === 'partition')
      return partitionLab(deps, { lab, partition: toStepPartition(step), network: step.network }, hooks);
    const clients = listNamedClients(await deps.labs.requireResources(lab));
    const allNodes = [...record.clients, ...clients.map(({ name }) => name)];
    return setLinks(
      deps,
      { lab, links: listStepLinks(step, allNodes, withClientsAsNodes({ ...this.trial.lab.view, clients })) },
      hooks,
    );
  }
}
