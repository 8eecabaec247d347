import { LabError } from '../../../../shared/errors.ts';
import type { Replica } from '../../../../shared/model/replica.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { formatList, plural } from '../../../../shared/text/sentences.ts';
import { describeInstability, describePendingRepair } from '../checks/stable.ts';
import { commandsStep } from '../../../core/recipes/commands.ts';
import { getSeriesPrefix } from '../../../core/recipes/series.ts';
import type { StepTaskContext } from '../../../core/steps/step.ts';
import type { TrialActions } from './trial-actions.ts';
import { listLabLinks, findPartitionSides } from '../../../../shared/links/reach.ts';
import { tryRead } from '../../../lib/try-read.ts';
import { neverCancelled } from '../condition-waiter.ts';
import { areWritesWorking } from '../checks/writes-work.ts';
import type { RollbackAttempt } from '../run-trial.ts';
import { listUsableNodes, findWrittenDatabase } from '../trial-lab.ts';
import type { Trial } from '../trial.ts';
import type { TrialStage } from '../trial-stage.ts';
import type { TrialDisks } from './trial-disks.ts';

/** How long a cluster may take to elect another leader. */
const electionTimeoutMs = 60_000;
/** How long the servers may take to come back after the faults. */
const settleTimeoutMs = 120_000;

/** Whether the trial has promoted a node. Its record lists the initial leader, and then each promoted node. */
const hasPromotedNode = (record: Trial['record']): boolean => record.leaders.length > 1;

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
 * follow when it returns, and repairs the lab at the end. A recipe describes how in `manualFailover`. Without that, the
 * product fails over by itself, and the driver only waits.
 *
 * - *Leader* also stands for a primary. In a split brain, the *survivor* is the leader whose data stays: the one that
 *   was promoted last (`trial.findLeader`). The other leaders are its *rivals*.
 * - The *client nodes* (`record.clients`) are the nodes that run a test client. *Test rows* are the rows that these
 *   clients write. Unlike the user's data, they may be discarded.
 */
export class FailoverDriver {
  constructor(
    private readonly stage: TrialStage,
    private readonly trial: Trial,
    private readonly actions: TrialActions,
    private readonly disks: TrialDisks,
  ) {}

  /**
   * Ends all faults, and makes all servers follow one leader. It needs nothing but the trial's stored record.
   * @param attempt runs one part of the rollback. If the part fails, it records the given message and returns false
   * @returns whether all faults were ended
   */
  async undo(attempt: RollbackAttempt): Promise<boolean> {
    const { stage, trial } = this;
    if (!trial.record.hasBegun) return true;
    const areDisksHealed = await attempt('Not all disks were healed', () => this.disks.heal());
    await attempt('A server did not start', () => this.startServers());
    await attempt('An old primary kept accepting writes', () => this.actions.blockOldPrimariesForApplication());
    const areFaultsEnded = await stage.workOnNodes({ kind: 'return', nodes: trial.record.broken }, async () => {
      const areEnded = await attempt('Not all faults were ended', async () => {
        await stage.runStep('end', 'End all faults', (_task, onCommand) => trial.faults.end(onCommand));
        await this.disks.replaceWiped();
      });
      await attempt('The lab has not recovered', async () => {
        const unmetReason = await this.waitUntilSettled();
        if (unmetReason !== null) throw new LabError('step/timeout', unmetReason);
      });
      return areEnded;
    });
    await attempt('Not all servers follow one leader', async () => {
      await this.#removeRowsFromRivals();
      await this.makeAllFollowLeader();
    });
    return areFaultsEnded && areDisksHealed;
  }

  /**
   * Runs an experiment's `failover` step: promotes the best standby if the product fails over manually, and otherwise
   * waits for writes. A timeout is a result, not an error.
   * @throws LabError of the promotion
   */
  async failover(title: string): Promise<void> {
    const { stage, trial } = this;
    const { manualFailover } = trial.lab.canary;
    if (manualFailover === undefined) return stage.runStep('failover', title, (task) => this.#awaitWrites(task));
    const rankedNodes = await trial.timeline.recordCheck(() =>
      stage.runStep('failover', title, (task) => this.#rankCandidates(task)),
    );
    await this.#promoteFirstAccepted(rankedNodes, manualFailover.promoteActionId);
  }

  /**
   * Promotes the first candidate that the guard accepts. The guard refuses one if another standby has received more
   * data, which the ranking by test rows does not always show.
   */
  async #promoteFirstAccepted(rankedNodes: readonly string[], promoteActionId: string): Promise<void> {
    const { stage, trial, actions } = this;
    const view = await trial.timeline.recordCheck(() => stage.inspectLab());
    // A disconnected leader's own client keeps writing, and no candidate has those test rows. So the promotion is then
    // forced, once the trial has checked that only test rows are at risk. Otherwise the trial adds no check of its own,
    // and leaves the decision to the guard.
    const isLeaderCut = view.nodes.some(({ name, cut }) => cut === true && name === trial.findLeader(view));
    for (const node of rankedNodes) {
      try {
        const input = { action: promoteActionId, node };
        return await (isLeaderCut ? actions.runForcingIfOnlyTestRows(input) : actions.runWithoutDataCheck(input));
      } catch (error) {
        const isRefusal = error instanceof LabError && error.code === 'input/invalid';
        const isLastCandidate = node === rankedNodes.at(-1);
        if (isLastCandidate || !isRefusal) throw error;
      }
    }
  }

  /**
   * Starts the servers that a promotion has stopped, or a fault has killed, on nodes that are running. Call this before
   * starting any stopped node: such a node starts its own server, which must not be started twice.
   */
  async startServers(): Promise<void> {
    const { record, lab } = this.trial;
    // Only start servers that the trial may have stopped: after a promotion on any client node, and otherwise on the
    // nodes that it has broken.
    const affectedNodes = hasPromotedNode(record) ? record.clients : record.broken;
    if (affectedNodes.length === 0 || lab.canary.buildStartServerCommand === undefined) return;
    const view = await this.stage.inspectLab();
    const isRunning = (node: string) => view.nodes.some(({ name, state }) => name === node && state === 'running');
    const chains = this.#listReplicas(view)
      .filter(({ node, kind }) => kind === 'stopped' && affectedNodes.includes(node) && isRunning(node))
      .flatMap(({ node }) => lab.canary.buildStartServerCommand?.(node) ?? [])
      .map((command) => [command]);
    if (chains.length > 0) await this.stage.runSteps([commandsStep('servers', 'Start the stopped servers', chains)]);
  }

  /**
   * Waits until all servers respond and agree on a leader. With manual failover, any leader is enough.
   * @returns what is still missing on timeout, or null
   */
  waitUntilSettled(): Promise<string | null> {
    const { stage, trial } = this;
    const { database, manualFailover } = trial.lab.canary;
    const unmet = (view: LabView) => {
      // `describePendingRepair` says why a node does not count as back yet, or returns null.
      const [notBackReason] = trial.record.clients.flatMap((node) => describePendingRepair(view, database, node) ?? []);
      if (notBackReason !== undefined) return notBackReason;
      const isFailoverAutomatic = manualFailover === undefined;
      if (isFailoverAutomatic) return describeInstability(view, database, /* ignoredNode */ null);
      return trial.listLeaders(view).length === 0 ? 'No server accepts writes.' : null;
    };
    return stage.runStep('settle', 'Wait until all servers are back', async (task) => {
      await stage.inspectLab();
      return stage.waitWithProgress(task, settleTimeoutMs, unmet);
    });
  }

  /**
   * Makes every server on a client node follow the survivor, one node at a time and rivals first. Does nothing if
   * failover is automatic.
   * @throws LabError of an action, including its refusal if the user's data is at risk
   */
  async makeAllFollowLeader(): Promise<void> {
    const { stage, trial } = this;
    const { manualFailover } = trial.lab.canary;
    if (manualFailover === undefined) return;
    const handledNodes = new Set<string>();
    const isPending = (node: string) => !handledNodes.has(node) && trial.record.clients.includes(node);
    // Inspect the lab anew for each node, because one action can change the roles of several.
    for (;;) {
      const view = await stage.inspectLab();
      const survivor = trial.findLeader(view);
      if (survivor === null) return;
      const rivals = trial.listLeaders(view).filter((node) => node !== survivor);
      const node = [...rivals, ...this.#listStrayFollowers(view, survivor)].find(isPending);
      if (node === undefined) return;
      handledNodes.add(node);
      const isRival = rivals.includes(node);
      // The action for one rival may overwrite all rivals, so the user's data on all of them is checked.
      const overwrittenReplicas = { nodes: isRival ? rivals : [node], survivor };
      await this.actions.runForcingIfOnlyTestRows(
        manualFailover.chooseFollowAction(node, survivor, isRival),
        overwrittenReplicas,
      );
    }
  }

  /** Lists the standbys that have missed a promotion of the trial: their source (`sync.node`) is not the survivor. */
  #listStrayFollowers(view: LabView, survivor: string): readonly string[] {
    if (!hasPromotedNode(this.trial.record)) return [];
    return this.#listStandbys(view)
      .filter(({ sync }) => sync?.node !== survivor)
      .map(({ node }) => node);
  }

  /** Lists the replicas of the database that the test clients write to. */
  #listReplicas(view: LabView): readonly Replica[] {
    return findWrittenDatabase(this.trial.lab, view)?.replicas ?? [];
  }

  /** Lists the replicas that respond, and are known not to lead. */
  #listStandbys(view: LabView): readonly Replica[] {
    return this.#listReplicas(view).filter(({ answers, leads }) => answers && leads === false);
  }

  /**
   * Removes the test rows from the rivals in a split brain. Making a rival follow can save its data to a file, which
   * should not contain test rows. If the removal fails here, the trial's final cleanup removes them.
   */
  async #removeRowsFromRivals(): Promise<void> {
    const { stage, trial } = this;
    // The removal would be a write that the rival's log cannot tell from one of the user.
    if (trial.lab.canary.manualFailover?.hasOnlyTestWrites !== undefined) return;
    const view = await stage.inspectLab();
    const survivor = trial.findLeader(view);
    // A rival's rows are removed by the client on its node. That client must always use its own node's server, since
    // one that discovers a server could reach the survivor instead.
    const rivals = trial.listLeaders(view).filter((node) => node !== survivor && trial.hasClientOfOwnServer(node));
    const noRetryMs = 0;
    if (survivor !== null && rivals.length > 0) await trial.rows.removeFromNodes(neverCancelled, rivals, noRetryMs);
  }

  /**
   * Returns the candidates for promotion: the standbys on the largest side that does not have the leader, most test
   * rows first. Returns none if the leader's side is larger than every other.
   */
  async #rankCandidates(task: StepTaskContext): Promise<readonly string[]> {
    const { stage, trial } = this;
    const view = await stage.inspectLab();
    const leader = trial.findLeader(view);
    const sides = listPartitionSides(trial, view);
    const leaderSide = sides.find((side) => leader !== null && side.includes(leader)) ?? [];
    const otherSide = sides.find((side) => side !== leaderSide) ?? [];
    if (leaderSide.length > otherSide.length) {
      task.note(`${leader} still leads`);
      return [];
    }
    const standbys = this.#listStandbys(view);
    const candidateClients = trial.clients.nodeClients.filter(
      ({ node }) => otherSide.includes(node) && standbys.some((standby) => standby.node === node),
    );
    const rowCounts = await Promise.all(
      candidateClients.map(async ({ node, writeConnection }) => {
        const rows = await tryRead(writeConnection.query((connection) => connection.readAllRows()));
        return { node, count: countTestRows(rows ?? [], trial.record.id) };
      }),
    );
    const rankedNodes = rowCounts.toSorted((a, b) => b.count - a.count).map(({ node }) => node);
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
    const timeoutMs = stage.scaleTimeout(electionTimeoutMs);
    const listWritingNodes = () =>
      clients.filter(({ history }) => areWritesWorking(history, startedAt, Date.now())).map(({ node }) => node);
    let writingNodes: readonly string[] = [];
    await trial.clients.waiter.waitAtMost(task, timeoutMs, () => {
      task.notifyChange();
      writingNodes = listWritingNodes();
      return writingNodes.length > 0;
    });
    task.note(
      writingNodes.length > 0
        ? `${formatList(writingNodes)} can write`
        : `no write within ${timeoutMs / 1000} s on ${largestSide.length} ${plural(largestSide.length, 'node', 'nodes')}`,
    );
  }
}

/** Counts the rows of one trial. The names of its series have the trial's id as their prefix. */
function countTestRows(rowsBySeries: Iterable<readonly [string, ReadonlySet<unknown>]>, trialId: string): number {
  return [...rowsBySeries]
    .filter(([series]) => getSeriesPrefix(series) === trialId)
    .reduce((sum, [, rows]) => sum + rows.size, 0);
}
