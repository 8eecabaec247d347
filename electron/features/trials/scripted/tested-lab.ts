import { fromWireError, LabError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { LinkInput, Partition } from '../../../../shared/model/link.ts';
import type { NodeAction } from '../../../../shared/model/node-action.ts';
import type { Verdict } from '../../../../shared/verdict/verdict-types.ts';
import { ConditionWaiter } from '../condition-waiter.ts';
import type { ExecResult } from '../../../engines/node-access.ts';
import { getIdleHeadline } from '../checks/prediction.ts';
import { waitForRunSteps, type RecipeTestBackend, type ScriptCall } from './backend.ts';
import { TrialFaults, type BreakableLab, type FaultRecordStore } from '../faults/trial-faults.ts';

/** How long a headline must stay the same before a test relies on it. */
const stableHeadlineMs = 3000;

/** The interval for polling conditions that can change without a new view. */
const pollIntervalMs = 200;

/**
 * A recipe test's handle on a live lab. It tracks the latest view and whether the headline is stable, runs scripts,
 * injects faults, and remembers the faults that are still to be repaired.
 */
export class TestedLab {
  /** The notes of the steps of the last run. */
  lastRunNotes: readonly string[] = [];
  readonly #waiter = new ConditionWaiter(pollIntervalMs);
  #faults: TrialFaults;
  readonly #unwatch: () => void;
  #view: LabView;
  #headline: Verdict;
  #lastChangeAt: Millis = Date.now();

  /** @param timeoutFactor the timeout factor of the lab's engine */
  private constructor(
    private readonly backend: RecipeTestBackend,
    initialView: LabView,
    readonly timeoutFactor: number,
    readonly signal: AbortSignal,
  ) {
    this.#view = initialView;
    this.#faults = createRpcFaults(backend, initialView.name);
    this.#headline = getIdleHeadline(initialView);
    const destroyedError = new LabError('internal', `${initialView.name} was destroyed during the test.`);
    this.#unwatch = backend.client.subscribe(
      'lab',
      { lab: initialView.name, usage: false },
      (view) => this.#onView(view),
      // When the subscription ends, all waits fail. Unless the engine has failed, the lab is taken to be gone.
      (error) =>
        this.#waiter.abortAll(error?.code.startsWith('engine/') === true ? fromWireError(error) : destroyedError),
    );
  }

  /** Starts watching an existing lab. */
  static async open(backend: RecipeTestBackend, lab: string, signal: AbortSignal): Promise<TestedLab> {
    const { nodes } = await backend.engine.list(lab);
    const view = await backend.client.call('lab.inspect', { lab, usage: false });
    return new TestedLab(backend, view, nodes[0]?.timeoutFactor ?? 1, signal);
  }

  get name(): string {
    return this.#view.name;
  }

  get view(): LabView {
    return this.#view;
  }

  get headline(): Verdict {
    return this.#headline;
  }

  /** Whether the headline has stayed the same for a while, and nothing was done to the lab meanwhile. */
  get isHeadlineStable(): boolean {
    return Date.now() - this.#lastChangeAt >= stableHeadlineMs;
  }

  /** When the headline last changed, or something was last done to the lab. */
  get lastChangeAt(): Millis {
    return this.#lastChangeAt;
  }

  /** The nodes that are running and connected. */
  get usableNodes(): readonly string[] {
    return this.#view.nodes.filter(({ state, cut }) => state === 'running' && !cut).map(({ name }) => name);
  }

  /**
   * The {@link usableNodes} on which a client of this cluster can run. That excludes auxiliary nodes, and nodes whose
   * server belongs to another cluster.
   */
  get clientNodes(): readonly string[] {
    const { nodes, databases } = this.#view;
    const excludedNodes = [
      ...nodes.filter(({ auxiliary }) => auxiliary !== undefined).map(({ name }) => name),
      ...databases.flatMap(({ replicas }) =>
        replicas.filter(({ foreign: isInOtherCluster }) => isInOtherCluster).map(({ node }) => node),
      ),
    ];
    return this.usableNodes.filter((node) => !excludedNodes.includes(node));
  }

  get client(): RecipeTestBackend['client'] {
    return this.backend.client;
  }

  /** Whether there are faults to {@link repair}. */
  get isBroken(): boolean {
    return this.#faults.hasRecordedFaults;
  }

  /**
   * Waits for a condition, checking it after each change of the lab and at an interval.
   * @returns false on timeout
   * @throws LabError 'cancelled'
   */
  waitUntil(timeoutMs: number, isMet: () => boolean | Promise<boolean>): Promise<boolean> {
    return this.#waiter.waitAtMost(this, timeoutMs, isMet);
  }

  /** Runs a script in a node. @param timeoutMs is multiplied by {@link timeoutFactor} */
  runScript(node: string, script: ScriptCall, timeoutMs: number, signal = this.signal): Promise<ExecResult> {
    return this.backend.runScript(this.#view, node, script, { timeoutMs: timeoutMs * this.timeoutFactor, signal });
  }

  /** Kills, pauses, disconnects or restarts nodes at the same time. */
  actOnNodes(action: NodeAction, nodes: readonly string[]): Promise<void> {
    return this.applyChange(() => this.#faults.actOnNodes(nodes, action));
  }

  /** Injects link faults or a partition, which {@link repair} heals. */
  injectLinkFaults(faults: { links: LinkInput[] } | { partition: Partition }): Promise<void> {
    return this.applyChange(async () => {
      const { client, name: lab } = this;
      await ('links' in faults
        ? client.call('links.set', { lab, ...faults })
        : client.call('links.partition', { lab, ...faults }));
      // Record that the lab had no link faults before, so that a repair heals all links. Do so only after the injection
      // has succeeded, because an engine that cannot inject link faults cannot heal them either.
      await this.#faults.prepareLinkFaults([]);
    });
  }

  /**
   * Makes a change to the lab, after which the headline has to become stable again.
   * @param undo is run by {@link repair}
   */
  async applyChange(work: () => Promise<unknown>, undo?: () => Promise<void>): Promise<void> {
    await work();
    if (undo !== undefined) this.#faults.addUndo(undo);
    this.#lastChangeAt = Date.now();
  }

  /** Repairs all faults. */
  async repair(): Promise<void> {
    const faults = this.#faults;
    this.forgetFaults();
    if (faults.hasRecordedFaults) await this.applyChange(() => faults.end());
  }

  /** Forgets the faults without repairing them, e.g. because their node is being removed. */
  forgetFaults(): void {
    this.#faults = createRpcFaults(this.backend, this.name);
  }

  /** Starts a run, and waits for its end. @throws LabError if the run fails */
  async performRun<T extends { readonly runId: string }>(
    start: (client: RecipeTestBackend['client']) => Promise<T>,
  ): Promise<T> {
    const started = await start(this.backend.client);
    await this.applyChange(async () => {
      this.lastRunNotes = (await waitForRunSteps(this.backend, started.runId, this.signal)).map(({ note }) => note);
    });
    return started;
  }

  /** Stops or starts all nodes. */
  actOnAllNodes(action: 'stop' | 'start'): Promise<void> {
    return this.applyChange(() => this.backend.client.call('lab.act', { lab: this.name, action, force: true }));
  }

  /** Runs the recipe's `leave` steps for a node, without removing the node. */
  runLeaveSteps(node: string): Promise<void> {
    return this.applyChange(() => this.backend.runLeaveSteps(this.#view, node, this.signal));
  }

  /** Stops watching. */
  close(): void {
    this.#unwatch();
  }

  #onView(view: LabView): void {
    const getHeadlineKey = ({ text, expendable, healthy }: Verdict) => JSON.stringify([text, expendable, healthy]);
    const headline = getIdleHeadline(view);
    if (getHeadlineKey(headline) !== getHeadlineKey(this.#headline)) this.#lastChangeAt = Date.now();
    this.#view = view;
    this.#headline = headline;
    this.#waiter.notify();
  }
}

/**
 * Creates a fault injector that uses the same RPC calls as a user. Its record of the faults is not stored on disk,
 * since `quorate finish` removes the whole lab of an interrupted test.
 */
function createRpcFaults({ client, engine }: RecipeTestBackend, lab: string): TrialFaults {
  const store = {
    record: { broken: [], links: null } as FaultRecordStore['record'],
    updateRecord: (change: Partial<FaultRecordStore['record']>) => {
      store.record = { ...store.record, ...change };
      return Promise.resolve();
    },
  };
  const breakable: BreakableLab = {
    // A test lab begins without link faults, so restoring its links always means healing all of them.
    replaceLinkFaults: async () => void (await client.call('links.heal', { lab, force: true })),
    findNode: async (node) => {
      const container = (await engine.list(lab)).nodes.find((one) => one.node === node);
      if (container === undefined) return null;
      const act = async (action: NodeAction) =>
        void (await client.call('node.act', { lab, node, action, force: true }));
      const hasNoNetwork = container.attachedNetworks.length === 0;
      return { state: container.state, cut: hasNoNetwork, runAction: act };
    },
  };
  return new TrialFaults(breakable, store);
}
