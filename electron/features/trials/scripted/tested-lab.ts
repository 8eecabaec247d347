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

/** How long a headline must stay the same before a test relies on it (`isSteady`). */
const stableHeadlineMs = 3000;

/** The interval for polling a condition that depends on the time. */
const pollIntervalMs = 200;

/**
 * A recipe test's handle on a live lab. It tracks the latest view and whether the headline is stable, runs scripts and
 * faults, and remembers the faults that are still to be ended.
 */
export class TestedLab {
  /** The notes that the steps of the last run reported. */
  lastNotes: readonly string[] = [];
  readonly #changes = new ConditionWaiter(pollIntervalMs);
  #faults: TrialFaults;
  readonly #unwatch: () => void;
  #view: LabView;
  #verdict: Verdict;
  #changedAt: Millis = Date.now();

  /** @param timeoutFactor the timeout factor of the lab's engine */
  private constructor(
    private readonly backend: RecipeTestBackend,
    initialView: LabView,
    readonly timeoutFactor: number,
    readonly signal: AbortSignal,
  ) {
    this.#view = initialView;
    this.#faults = createRpcFaults(backend, initialView.name);
    this.#verdict = getIdleHeadline(initialView);
    const destroyedError = new LabError('internal', `${initialView.name} was destroyed during the test.`);
    this.#unwatch = backend.client.subscribe(
      'lab',
      { lab: initialView.name, usage: false },
      (view) => this.#onView(view),
      // When the subscription ends, all waits fail. Unless the engine has failed, the lab is taken to be gone.
      (error) => this.#changes.end(error?.code.startsWith('engine/') === true ? fromWireError(error) : destroyedError),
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

  get verdict(): Verdict {
    return this.#verdict;
  }

  /** Whether the headline has stayed the same for a while, and nothing was done to the lab meanwhile. */
  get isSteady(): boolean {
    return Date.now() - this.#changedAt >= stableHeadlineMs;
  }

  /** When the headline last changed, or something was last done to the lab. */
  get changedAt(): Millis {
    return this.#changedAt;
  }

  /** The nodes that are running and connected. */
  get usableNodes(): readonly string[] {
    return this.#view.nodes.filter(({ state, cut }) => state === 'running' && !cut).map(({ name }) => name);
  }

  /**
   * The {@link usableNodes} on which a client of this cluster can run. That excludes auxiliary nodes such as a load
   * balancer, and nodes whose server belongs to another cluster (`foreign`).
   */
  get members(): readonly string[] {
    const { nodes, databases } = this.#view;
    const nonMembers = [
      ...nodes.filter(({ auxiliary }) => auxiliary !== undefined).map(({ name }) => name),
      ...databases.flatMap(({ replicas }) => replicas.filter(({ foreign }) => foreign).map(({ node }) => node)),
    ];
    return this.usableNodes.filter((node) => !nonMembers.includes(node));
  }

  get client(): RecipeTestBackend['client'] {
    return this.backend.client;
  }

  /** Whether there are faults for {@link repair} to end. */
  get isBroken(): boolean {
    return this.#faults.hasRecordedFaults;
  }

  /**
   * Waits for a condition, checking it after each change of the lab and at an interval.
   * @returns false on timeout
   * @throws LabError 'cancelled'
   */
  waitUntil(timeoutMs: number, isMet: () => boolean | Promise<boolean>): Promise<boolean> {
    return this.#changes.waitAtMost(this, timeoutMs, isMet);
  }

  /** Runs a script in a node. @param timeoutMs is multiplied by {@link timeoutFactor} */
  run(node: string, script: ScriptCall, timeoutMs: number, signal = this.signal): Promise<ExecResult> {
    return this.backend.runScript(this.#view, node, script, { timeout: timeoutMs * this.timeoutFactor, signal });
  }

  /** Kills, pauses, disconnects or restarts nodes at the same time. */
  act(action: NodeAction, nodes: readonly string[]): Promise<void> {
    return this.change(() => this.#faults.actOnNodes(nodes, action));
  }

  /** Injects link faults or a partition, which {@link repair} heals. */
  setLinks(faults: { links: LinkInput[] } | { partition: Partition }): Promise<void> {
    return this.change(async () => {
      const { client, name: lab } = this;
      await ('links' in faults
        ? client.call('links.set', { lab, ...faults })
        : client.call('links.partition', { lab, ...faults }));
      // Record the link faults to restore on repair: none (`[]`). Do so only after the injection has succeeded, because
      // an engine that does not support link faults cannot heal them either.
      await this.#faults.prepareLinkFaults([]);
    });
  }

  /**
   * Makes a change to the lab, after which the headline has to become stable again.
   * @param repair undoes the change, and is run by {@link repair}
   */
  async change(work: () => Promise<unknown>, repair?: () => Promise<void>): Promise<void> {
    await work();
    if (repair !== undefined) this.#faults.addUndo(repair);
    this.#changedAt = Date.now();
  }

  /** Ends all faults. */
  async repair(): Promise<void> {
    const faults = this.#faults;
    this.forgetFaults();
    if (faults.hasRecordedFaults) await this.change(() => faults.end());
  }

  /** Forgets the faults without ending them, e.g. because their node is being removed. */
  forgetFaults(): void {
    this.#faults = createRpcFaults(this.backend, this.name);
  }

  /** Starts a run, and waits for its end. @throws LabError of the run */
  async perform<T extends { readonly runId: string }>(
    start: (client: RecipeTestBackend['client']) => Promise<T>,
  ): Promise<T> {
    const started = await start(this.backend.client);
    await this.change(async () => {
      this.lastNotes = (await waitForRunSteps(this.backend, started.runId, this.signal)).map(({ note }) => note);
    });
    return started;
  }

  /** Stops or starts all nodes. */
  actOnAll(action: 'stop' | 'start'): Promise<void> {
    return this.change(() => this.backend.client.call('lab.act', { lab: this.name, action, force: true }));
  }

  /** Runs the recipe's `leave` steps for a node, without removing the node. */
  leave(node: string): Promise<void> {
    return this.change(() => this.backend.leave(this.#view, node, this.signal));
  }

  /** Stops watching. */
  close(): void {
    this.#unwatch();
  }

  #onView(view: LabView): void {
    const getHeadlineKey = ({ text, expendable, healthy }: Verdict) => JSON.stringify([text, expendable, healthy]);
    const verdict = getIdleHeadline(view);
    if (getHeadlineKey(verdict) !== getHeadlineKey(this.#verdict)) this.#changedAt = Date.now();
    this.#view = view;
    this.#verdict = verdict;
    this.#changes.notify();
  }
}

/**
 * Creates a fault injector that uses the same RPC calls as a user. Its record stays in memory, since `quorate finish`
 * removes the whole lab of an interrupted test.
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
    putLinks: async () => void (await client.call('links.heal', { lab, force: true })),
    node: async (node) => {
      const container = (await engine.list(lab)).nodes.find((one) => one.node === node);
      if (container === undefined) return null;
      const act = async (action: NodeAction) =>
        void (await client.call('node.act', { lab, node, action, force: true }));
      return { state: container.state, cut: container.attached.length === 0, act };
    },
  };
  return new TrialFaults(breakable, store);
}
