import { setTimeout as sleep } from 'node:timers/promises';
import { LabError } from '../../../shared/errors.ts';
import type { NodeAction } from '../../../shared/model/node-action.ts';
import { isOwnerRunning, thisProcess } from '../../lib/process-liveness.ts';
import { waitForAll } from '../../lib/wait-for-all.ts';
import { ConditionWaiter, neverCancelled } from '../trials/condition-waiter.ts';
import type { RecipeTestBackend } from '../trials/scripted/backend.ts';
import type { TestedLab } from '../trials/scripted/tested-lab.ts';
import type { Finding } from './finding.ts';
import { bindToChallenge, type ChallengeRecord } from './record.ts';
import type { ChallengeStore } from './store.ts';

type LossTest = NonNullable<ChallengeRecord['lossTest']>;

/** Takes nodes out of the lab, runs `whileLost`, brings them back whatever happens, and waits for `isRecovered`. */
export type LoseNodes = <T>(
  nodes: readonly string[],
  round: { whileLost(): Promise<T>; isRecovered(): boolean; readonly recoveryTimeoutMs: number },
) => Promise<{ readonly result: T; readonly hasRecovered: boolean }>;

/** Runs a test that may take nodes out of the lab. */
export type LossTestRunner = (test: (loseNodes: LoseNodes) => Promise<Finding>) => Promise<Finding>;

interface LossTestDependencies extends Pick<RecipeTestBackend, 'client' | 'engine'> {
  readonly guardLossTestInBackground: (lab: string) => Promise<void>;
}

const guardPollIntervalMs = 500;
/** The time that a failover manager has to replace a lost primary, until which its return may be unsafe. */
const failoverTimeoutMs = 60_000;

/**
 * Takes nodes out of a challenge's lab for a check, and makes sure that they come back. A node is disconnected, which
 * the others cannot tell from a crash. Unlike a kill, that keeps the learner's terminals open, and keeps data and
 * repairs that are only in memory. Each loss is stored first, so that it also ends if this process is killed.
 */
export class LossTests {
  /** The labs in which this process runs a test. A stored test of this process without an entry here has failed. */
  readonly #testedLabs = new Set<string>();

  constructor(
    private readonly store: Pick<ChallengeStore, 'find' | 'update'>,
    private readonly dependencies: LossTestDependencies,
  ) {}

  /** Runs a test. @throws LabError 'lab/busy' if another one is running; the error of the test */
  async run(
    record: ChallengeRecord,
    lab: Pick<TestedLab, 'usableNodes' | 'applyChange' | 'waitUntil' | 'isHeadlineStable'>,
    test: Parameters<LossTestRunner>[0],
  ): Promise<Finding> {
    if (this.#testedLabs.has(record.lab)) throw createBusyError(record.lab);
    const idleTest: LossTest = { process: thisProcess(), lost: [], running: lab.usableNodes };
    const storeTest = (lossTest: LossTest) => this.store.update(record, (stored) => ({ ...stored, lossTest }));
    const loseNodes: LoseNodes = async (lost, round) => {
      const lossTest = { ...idleTest, lost };
      const bringBack = () => this.#bringBack(record, lossTest);
      await storeTest(lossTest);
      await lab.applyChange(() => waitForAll(lost.map((node) => this.#act(record, node, 'cut'))));
      const result = await round.whileLost();
      await lab.applyChange(bringBack);
      const hasRecovered = await lab.waitUntil(round.recoveryTimeoutMs, async () => {
        const areAllBack = idleTest.running.every((node) => lab.usableNodes.includes(node));
        // A failover manager can power a node off even after it has been reconnected.
        if (!areAllBack) await bringBack();
        return areAllBack && lab.isHeadlineStable && round.isRecovered();
      });
      return { result, hasRecovered };
    };
    this.#testedLabs.add(record.lab);
    try {
      await this.store.update(record, (stored) => ({ ...stored, lossTest: stored.lossTest ?? idleTest }));
      const owner = this.store.find(record.lab)?.lossTest?.process;
      if (owner?.pid !== idleTest.process.pid || owner.at !== idleTest.process.at) throw createBusyError(record.lab);
      try {
        await this.dependencies.guardLossTestInBackground(record.lab);
        return await test(loseNodes);
      } finally {
        await this.#finish(record.lab);
      }
    } finally {
      this.#testedLabs.delete(record.lab);
    }
  }

  /** Brings back the nodes of a test that was interrupted. @throws LabError 'lab/busy' if the test is still running */
  async finishInterrupted(lab: string): Promise<void> {
    if (this.#isRunning(lab)) throw createBusyError(lab);
    await this.#finish(lab);
  }

  /** Waits until the test in a lab has ended, and brings its nodes back if its process has not done so. */
  async guard(lab: string, signal: AbortSignal): Promise<void> {
    while (this.#isRunning(lab)) await sleep(guardPollIntervalMs, undefined, { signal });
    await this.#finish(lab);
  }

  #isRunning(lab: string): boolean {
    const owner = this.store.find(lab)?.lossTest?.process;
    if (owner === undefined) return false;
    return owner.pid === process.pid ? this.#testedLabs.has(lab) : isOwnerRunning(owner);
  }

  async #finish(lab: string): Promise<void> {
    const record = this.store.find(lab);
    if (record?.lossTest === undefined) return;
    await this.#bringBack(record, record.lossTest);
    await this.store.update(record, (stored) => ({ ...stored, lossTest: undefined, lossTestEndedAt: Date.now() }));
  }

  /** Reconnects and starts nodes, as their state requires. It is idempotent. */
  async #bringBack(record: ChallengeRecord, { lost, running }: LossTest): Promise<void> {
    const { nodes } = await bindToChallenge(this.dependencies, record).engine.list(record.lab);
    await waitForAll(
      nodes.map(async ({ node, state, attachedNetworks }) => {
        // Reconnect before starting, because the node's servers need their addresses when they start.
        if (lost.includes(node) && attachedNetworks.length === 0) await this.#act(record, node, 'reconnect');
        if (running.includes(node) && state !== 'running' && state !== 'paused') await this.#act(record, node, 'start');
      }),
    );
  }

  /**
   * Acts on a node as soon as the guard allows it, since one that returns with less data could overwrite the learner's
   * writes.
   * @throws LabError the guard's refusal if it lasts. The loss then stays stored
   */
  async #act(record: ChallengeRecord, node: string, action: NodeAction): Promise<void> {
    const { client } = bindToChallenge(this.dependencies, record);
    const act = () => client.call('node.act', { lab: record.lab, node, action, force: false });
    const tryToAct = () =>
      act().then(
        () => true,
        (error: unknown) => {
          if (error instanceof LabError && error.reason === 'loses-data') return false;
          throw error;
        },
      );
    const waiter = new ConditionWaiter(guardPollIntervalMs);
    if (!(await waiter.waitAtMost(neverCancelled, failoverTimeoutMs, tryToAct))) await act();
  }
}

const createBusyError = (lab: string): LabError =>
  new LabError('lab/busy', `The challenge in ${lab} is being checked.`, { fix: 'Wait until the check has ended.' });
