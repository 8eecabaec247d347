import { fromWireError, LabError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { LinkInput, Partition } from '../../../../shared/model/link.ts';
import type { NodeAction } from '../../../../shared/model/node-action.ts';
import type { Verdict } from '../../../../shared/verdict/judged.ts';
import { Changes } from '../changes.ts';
import type { ExecResult } from '../../../engines/node-access.ts';
import { headlineOf } from '../checks/prediction.ts';
import { finished, type Backend, type ScriptCall } from './backend.ts';
import { Faults, type Breakable, type FaultNotes } from '../faults/faults.ts';

/** Milliseconds for which a verdict must stay the same to count as a claim. */
const steadyTime = 3000;

/** Milliseconds between two looks at a condition that depends on the time. */
const interval = 200;

/** A lab of a test: its latest view, and the faults that are still to be ended. */
export class TestedLab {
  /** What the steps of the last run have reported. */
  lastNotes: readonly string[] = [];
  readonly #changes = new Changes(interval);
  #faults: Faults;
  readonly #unwatch: () => void;
  #view: LabView;
  #verdict: Verdict;
  #changedAt: Millis = Date.now();

  /** @param factor how many times as long as usual everything may take on its engine */
  private constructor(
    private readonly backend: Backend,
    first: LabView,
    readonly factor: number,
    readonly signal: AbortSignal,
  ) {
    this.#view = first;
    this.#faults = faultsThrough(backend, first.name);
    this.#verdict = headlineOf(first);
    const gone = new LabError('internal', `${first.name} was destroyed during the test.`);
    this.#unwatch = backend.client.subscribe(
      'lab',
      { lab: first.name, usage: false },
      (view) => this.#see(view),
      (error) => this.#changes.end(error?.code.startsWith('engine/') === true ? fromWireError(error) : gone),
    );
  }

  /** Begins to watch a lab that exists. */
  static async open(backend: Backend, lab: string, signal: AbortSignal): Promise<TestedLab> {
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

  /** Whether the verdict has stayed the same for a while, and nothing was done to the lab meanwhile. */
  get isSteady(): boolean {
    return Date.now() - this.#changedAt >= steadyTime;
  }

  /** When the verdict last changed, or something was last done to the lab. */
  get changedAt(): Millis {
    return this.#changedAt;
  }

  /** The nodes that run and are connected. */
  get usable(): readonly string[] {
    return this.#view.nodes.filter(({ state, cut }) => state === 'running' && !cut).map(({ name }) => name);
  }

  /**
   * Those of {@link usable} that have a client of this cluster. A load balancer has none, and a foreign server is that
   * of another one.
   */
  get members(): readonly string[] {
    const { nodes, databases } = this.#view;
    const others = [
      ...nodes.filter(({ auxiliary }) => auxiliary !== undefined).map(({ name }) => name),
      ...databases.flatMap(({ replicas }) => replicas.filter(({ foreign }) => foreign).map(({ node }) => node)),
    ];
    return this.usable.filter((node) => !others.includes(node));
  }

  get client(): Backend['client'] {
    return this.backend.client;
  }

  /** Whether {@link repair} has anything to do. */
  get isBroken(): boolean {
    return this.#faults.areNoted;
  }

  /**
   * Checks a condition after each change of the lab.
   * @param limit in ms
   * @returns false at the limit
   * @throws LabError 'cancelled'
   */
  until(limit: number, isMet: () => boolean | Promise<boolean>): Promise<boolean> {
    return this.#changes.within(this, limit, isMet);
  }

  /** @param timeout in ms, before {@link factor} */
  run(node: string, script: ScriptCall, timeout: number, signal = this.signal): Promise<ExecResult> {
    return this.backend.runScript(this.#view, node, script, { timeout: timeout * this.factor, signal });
  }

  /** Kills, pauses, disconnects or restarts nodes at the same time. */
  act(action: NodeAction, nodes: readonly string[]): Promise<void> {
    return this.change(() => this.#faults.onNodes(nodes, action));
  }

  /** Sets faults of links, which {@link repair} heals. */
  setLinks(faults: { links: LinkInput[] } | { partition: Partition }): Promise<void> {
    return this.change(async () => {
      const { client, name: lab } = this;
      await ('links' in faults
        ? client.call('links.set', { lab, ...faults })
        : client.call('links.partition', { lab, ...faults }));
      // Afterwards, since an engine without faults of links cannot heal them either.
      await this.#faults.aimAtLinks([]);
    });
  }

  /** Does something after which the verdict has to become steady again. @param repair ends what it did */
  async change(work: () => Promise<unknown>, repair?: () => Promise<void>): Promise<void> {
    await work();
    if (repair !== undefined) this.#faults.undoneBy(repair);
    this.#changedAt = Date.now();
  }

  /** Ends all faults. */
  async repair(): Promise<void> {
    const faults = this.#faults;
    this.forgetFaults();
    if (faults.areNoted) await this.change(() => faults.end());
  }

  /** For faults that need no end, because their node is removed. */
  forgetFaults(): void {
    this.#faults = faultsThrough(this.backend, this.name);
  }

  /** Starts a run, and waits for its end. @throws LabError of the run */
  async perform<T extends { readonly runId: string }>(start: (client: Backend['client']) => Promise<T>): Promise<T> {
    const started = await start(this.backend.client);
    await this.change(async () => {
      this.lastNotes = (await finished(this.backend, started.runId, this.signal)).map(({ note }) => note);
    });
    return started;
  }

  /** Stops or starts all nodes. */
  actOnAll(action: 'stop' | 'start'): Promise<void> {
    return this.change(() => this.backend.client.call('lab.act', { lab: this.name, action, force: true }));
  }

  /** See {@link Backend.leave}. */
  leave(node: string): Promise<void> {
    return this.change(() => this.backend.leave(this.#view, node, this.signal));
  }

  /** Stops watching. */
  close(): void {
    this.#unwatch();
  }

  #see(view: LabView): void {
    const keyOf = ({ text, expendable, healthy }: Verdict) => JSON.stringify([text, expendable, healthy]);
    const verdict = headlineOf(view);
    if (keyOf(verdict) !== keyOf(this.#verdict)) this.#changedAt = Date.now();
    this.#view = view;
    this.#verdict = verdict;
    this.#changes.notify();
  }
}

/** Faults by the calls that a user makes. Their notes need no file, since `finish` removes the whole lab of a test. */
function faultsThrough({ client, engine }: Backend, lab: string): Faults {
  const notes = {
    record: { broken: [], links: null } as FaultNotes['record'],
    note: (change: Partial<FaultNotes['record']>) =>
      Promise.resolve(void (notes.record = { ...notes.record, ...change })),
  };
  const breakable: Breakable = {
    putLinks: async () => void (await client.call('links.heal', { lab, force: true })),
    node: async (node) => {
      const found = (await engine.list(lab)).nodes.find((one) => one.node === node);
      if (found === undefined) return null;
      const act = async (action: NodeAction) =>
        void (await client.call('node.act', { lab, node, action, force: true }));
      return { state: found.state, cut: found.attached.length === 0, act };
    },
  };
  return new Faults(breakable, notes);
}
