import { LabError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { formatList, plural } from '../../../../shared/text/sentences.ts';
import { describeInstability, describePendingRepair } from '../checks/stable.ts';
import { commandsStep } from '../../../core/recipes/commands.ts';
import { getSeriesOwner } from '../../../core/recipes/series.ts';
import type { StepTaskContext } from '../../../core/steps/step.ts';
import type { TrialActions } from './trial-actions.ts';
import { listLabLinks, findPartitionSides } from '../../../../shared/links/reach.ts';
import { neverCancelled } from '../condition-waiter.ts';
import { areWritesWorking } from '../checks/writes-work.ts';
import type { RollbackAttempt } from '../run-trial.ts';
import { listUsableNodes, findWrittenDatabase } from '../trial-lab.ts';
import type { Trial } from '../trial.ts';
import type { TrialStage } from '../trial-stage.ts';
import type { TrialDisks } from './trial-disks.ts';

/** `election`: until a cluster has elected another leader. `settle`: until all servers are back after the faults. */
const timeoutsMs = { election: 60_000, settle: 120_000 } as const;

/**
 * Returns the sides of the current network partition, largest first: groups of running, connected client nodes that can
 * reach each other.
 */
export function listPartitionSides({ record }: Trial, view: LabView): readonly (readonly string[])[] {
  const nodes = listUsableNodes(view).filter((node) => record.clients.includes(node));
  return findPartitionSides(listLabLinks(view), nodes).toSorted((a, b) => b.length - a.length);
}

/**
 * Acts as the administrator during an experiment: promotes a standby when the leader is lost, makes the old leader
 * follow when it returns, and restores the lab at the end. For products with automatic failover, it only waits.
 *
 * `canary.byHand` holds the recipe's actions for a manual failover, and is absent if failover is automatic. In a split
 * brain, the *survivor* is the leader whose data stays, and the other leaders are its *rivals*. *Test rows* are the
 * rows that the trial's clients write.
 *
 * In `trial.record`, `clients` are the nodes with a test client, `leaders` are the initial leader and each node
 * promoted since, and `broken` are the nodes that had a node fault or a disk fault.
 */
export class FailoverDriver {
  constructor(
    private readonly stage: TrialStage,
    private readonly trial: Trial,
    private readonly actions: TrialActions,
    private readonly disks: TrialDisks,
  ) {}

  /**
   * Ends all faults, and makes all servers follow one leader. It implements `TrialPlan.undo`, and needs nothing but the
   * trial's stored record.
   * @param attempt runs one part of the rollback. If the part fails, it records the given message and returns false
   * @returns whether all faults were ended
   */
  async undo(attempt: RollbackAttempt): Promise<boolean> {
    const { stage, trial } = this;
    if (!trial.record.hasBegun) return true;
    const areHealed = await attempt('Not all disks were healed', () => this.disks.heal());
    await attempt('A server did not start', () => this.startServers());
    const areFaultsEnded = await attempt('Not all faults were ended', async () => {
      await stage.runStep('end', 'End all faults', (_task, onCommand) => trial.faults.end(onCommand));
      await this.disks.replaceWiped();
    });
    await attempt('The lab has not recovered', async () => {
      const unmetReason = await this.settle();
      if (unmetReason !== null) throw new LabError('step/timeout', unmetReason);
    });
    await attempt('Not all servers follow one leader', async () => {
      await this.#removeRowsFromRivals();
      await this.reunite();
    });
    return areFaultsEnded && areHealed;
  }

  /**
   * Runs an experiment's `failover` step: promotes the best standby if the product fails over manually, and otherwise
   * waits for writes. A timeout is a result, not an error.
   * @throws LabError of the promotion
   */
  async failover(title: string): Promise<void> {
    const { stage, trial } = this;
    const { byHand } = trial.lab.canary;
    if (byHand === undefined) return stage.runStep('failover', title, (task) => this.#awaitWrites(task));
    const rankedNodes = await stage.runStep('failover', title, (task) => this.#rankCandidates(task));
    const view = await stage.inspectLab();
    // A disconnected leader has test rows that the candidate lacks, because the leader's own client has continued to
    // write. The guard would refuse the promotion because of those rows. In that case use `actions.run`, which forces
    // the promotion if only test rows are at risk. `actions.runUnchecked` never adds force.
    const isLeaderCut = view.nodes.some(({ name, cut }) => cut === true && name === trial.findLeader(view));
    for (const node of rankedNodes) {
      try {
        const input = { action: byHand.promoteActionId, node };
        return await (isLeaderCut ? this.actions.run(input) : this.actions.runUnchecked(input));
      } catch (error) {
        // A standby can have received more data than it shows, in which case the guard refuses to promote another one.
        // Try the next candidate.
        const isRefusal = error instanceof LabError && error.code === 'input/invalid';
        const isLastCandidate = node === rankedNodes.at(-1);
        if (isLastCandidate || !isRefusal) throw error;
      }
    }
  }

  /**
   * Starts the servers that a promotion has stopped, or a fault has killed. Call this method before starting any
   * stopped node, because the server of such a node starts by itself.
   */
  async startServers(): Promise<void> {
    const { record, lab } = this.trial;
    const hasPromoted = record.leaders.length > 1;
    const affectedNodes = hasPromoted ? record.clients : record.broken;
    if (affectedNodes.length === 0 || lab.canary.startServer === undefined) return;
    const view = await this.stage.inspectLab();
    const isRunning = (node: string) => view.nodes.some(({ name, state }) => name === node && state === 'running');
    const chains = (findWrittenDatabase(this.trial.lab, view)?.replicas ?? [])
      .filter(({ node, kind }) => kind === 'stopped' && affectedNodes.includes(node) && isRunning(node))
      .flatMap(({ node }) => lab.canary.startServer?.(node) ?? [])
      .map((command) => [command]);
    if (chains.length > 0) await this.stage.run([commandsStep('servers', 'Start the stopped servers', chains)]);
  }

  /**
   * Waits until all servers respond and agree on a leader. With manual failover, any leader is enough.
   * @returns what is still missing on timeout, or null
   */
  settle(): Promise<string | null> {
    const { stage, trial } = this;
    const { database, byHand } = trial.lab.canary;
    const unmet = (view: LabView) => {
      const pendingRepair = trial.record.clients.flatMap(
        (node) => describePendingRepair(view, database, node) ?? [],
      )[0];
      if (pendingRepair !== undefined) return pendingRepair;
      if (byHand === undefined) return describeInstability(view, database, null);
      return trial.listLeaders(view).length === 0 ? 'No server accepts writes.' : null;
    };
    return stage.runStep('settle', 'Wait until all servers are back', async (task) => {
      await stage.inspectLab();
      return stage.waitFor(task, timeoutsMs.settle, unmet);
    });
  }

  /**
   * Makes every server follow the one that was promoted last, one node at a time and rivals first. Does nothing if
   * failover is automatic.
   * @throws LabError of an action, including its refusal if the user's data is at risk
   */
  async reunite(): Promise<void> {
    const { stage, trial } = this;
    const { byHand } = trial.lab.canary;
    const handledNodes = new Set<string>();
    if (byHand === undefined) return;
    for (;;) {
      const view = await stage.inspectLab();
      const survivor = trial.findLeader(view);
      if (survivor === null) return;
      const rivals = trial.listLeaders(view).filter((node) => node !== survivor);
      // Stray followers are those that still replicate (`sync`) from another node than the survivor after a promotion.
      const hasPromoted = trial.record.leaders.length > 1;
      const strayFollowers = (findWrittenDatabase(trial.lab, view)?.replicas ?? []).flatMap(
        ({ node, answers, leads, sync }) =>
          hasPromoted && answers && leads === false && sync?.node !== survivor ? [node] : [],
      );
      const node = [...rivals, ...strayFollowers].find(
        (one) => !handledNodes.has(one) && trial.record.clients.includes(one),
      );
      if (node === undefined) return;
      handledNodes.add(node);
      const isRival = rivals.includes(node);
      // The second argument names the replicas that can be overwritten, so that they are checked for the user's data.
      await this.actions.run(byHand.chooseFollowAction(node, survivor, isRival), {
        nodes: isRival ? rivals : [node],
        survivor,
      });
    }
  }

  /**
   * Removes the test rows from the rivals in a split brain. The repair can save a rival's data to a file, and that file
   * should not contain test rows. Rows that remain are removed later.
   */
  async #removeRowsFromRivals(): Promise<void> {
    const { stage, trial } = this;
    const view = await stage.inspectLab();
    const survivor = trial.findLeader(view);
    const rivals = trial.listLeaders(view).filter((node) => node !== survivor && trial.isClientPinned(node));
    // A pinned client connects only to the server on its own node. The timeout of 0 means a single attempt.
    if (survivor !== null && rivals.length > 0) await trial.rows.removeFromNodes(neverCancelled, rivals, 0);
  }

  /**
   * Returns the standbys to promote: those on the largest side without the leader, most test rows first. Returns none
   * if the leader's side is larger than every other.
   */
  async #rankCandidates(task: StepTaskContext): Promise<readonly string[]> {
    const { stage, trial } = this;
    const view = await stage.inspectLab();
    // Without a leader, the empty name is on no side, so `leaderSide` is empty.
    const leader = trial.findLeader(view) ?? '';
    const sides = listPartitionSides(trial, view);
    const leaderSide = sides.find((side) => side.includes(leader)) ?? [];
    const otherSide = sides.find((side) => side !== leaderSide) ?? [];
    if (leaderSide.length > otherSide.length) {
      task.note(`${leader} still leads`);
      return [];
    }
    const standbys = (findWrittenDatabase(trial.lab, view)?.replicas ?? []).filter(
      ({ answers, leads }) => answers && leads === false,
    );
    const candidates = trial.clients.nodeClients.filter(
      ({ node }) => otherSide.includes(node) && standbys.some((one) => one.node === node),
    );
    const rowCounts = candidates.map(async ({ node, server }) => {
      const rows = await server.query((connection) => connection.list()).catch(ignoreLabError);
      const trialSeries = [...(rows ?? [])].filter(([series]) => getSeriesOwner(series) === trial.record.id);
      return { node, count: trialSeries.reduce((sum, [, numbers]) => sum + numbers.size, 0) };
    });
    const rankedNodes = (await Promise.all(rowCounts)).toSorted((a, b) => b.count - a.count).map(({ node }) => node);
    const [best] = rankedNodes;
    task.note(best === undefined ? 'no standby can take over' : `no standby there has more rows than ${best}`);
    return rankedNodes;
  }

  /** Waits until a client on the largest side can write again, and notes the result or the timeout in the step. */
  async #awaitWrites(task: StepTaskContext): Promise<void> {
    const { stage, trial } = this;
    const startedAt = Date.now();
    const [largestSide = []] = listPartitionSides(trial, await stage.inspectLab());
    const clients = trial.clients.nodeClients.filter(({ node }) => largestSide.includes(node));
    const timeoutMs = stage.scaleTimeout(timeoutsMs.election);
    const listWritingNodes = () =>
      clients.filter(({ history }) => areWritesWorking(history, startedAt, Date.now())).map(({ node }) => node);
    let writingNodes: readonly string[] = [];
    await trial.clients.changes.waitAtMost(task, timeoutMs, () => {
      task.notifyChange();
      writingNodes = listWritingNodes();
      return writingNodes.length > 0;
    });
    const successNote = `${formatList(writingNodes)} can write`;
    task.note(
      writingNodes.length > 0
        ? successNote
        : `no write within ${timeoutMs / 1000} s on ${largestSide.length} ${plural(largestSide.length, 'node', 'nodes')}`,
    );
  }
}

function ignoreLabError(error: unknown): null {
  if (error instanceof LabError) return null;
  throw error;
}
