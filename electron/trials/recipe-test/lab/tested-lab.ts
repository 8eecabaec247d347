import { fromWireError, LabError } from '../../../../shared/errors.ts';
import type { LabView, Millis } from '../../../../shared/model/lab.ts';
import type { LinkInput } from '../../../../shared/model/link.ts';
import type { NodeAction } from '../../../../shared/model/node-action.ts';
import type { Verdict } from '../../../../shared/verdict/judged.ts';
import { Changes } from '../../drill/changes.ts';
import type { ExecResult } from '../../../engines/node-access.ts';
import { headlineOf } from '../../proof/prediction.ts';
import { finished, type Backend, type ScriptCall } from './backend.ts';

/** Milliseconds for which a verdict must stay the same to count as a claim. */
const steadyTime = 3000;

/** Milliseconds between two looks at a condition that depends on the time. */
const interval = 200;

const opposites: Partial<Record<NodeAction, NodeAction>> = { kill: 'start', pause: 'resume', cut: 'restore' };

/** A lab of a test: its latest view, and the faults that are still to be ended. */
export class TestedLab {
  readonly #changes = new Changes(Date.now, interval);
  readonly #repairs: (() => Promise<void>)[] = [];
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
    this.#verdict = headlineOf(first);
    const gone = new LabError('internal', `${first.name} was destroyed during the test.`);
    this.#unwatch = backend.client.subscribe(
      'lab',
      { lab: first.name },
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

  /** The nodes that run and are connected. */
  get usable(): readonly string[] {
    return this.#view.nodes.filter(({ state, cut }) => state === 'running' && !cut).map(({ name }) => name);
  }

  /** Whether {@link repair} has anything to do. */
  get isBroken(): boolean {
    return this.#repairs.length > 0;
  }

  /** Checks a condition after each change of the lab. @param limit in ms @returns false at the limit @throws LabError 'cancelled' */
  async until(limit: number, isMet: () => boolean | Promise<boolean>): Promise<boolean> {
    const end = Date.now() + limit;
    let wasMet = false;
    const isOver = async () => (wasMet = await isMet()) || Date.now() >= end;
    await this.#changes.until(this, Number.POSITIVE_INFINITY, () => '', isOver);
    return wasMet;
  }

  /** @param timeout in ms, before {@link factor} */
  run(node: string, script: ScriptCall, timeout: number, signal = this.signal): Promise<ExecResult> {
    return this.backend.runScript(this.#view, node, script, { timeout: timeout * this.factor, signal });
  }

  /** Kills, pauses, disconnects or restarts nodes at the same time. */
  async act(action: NodeAction, nodes: readonly string[]): Promise<void> {
    const onAll = async (done: NodeAction) => {
      await Promise.all(
        nodes.map((node) => this.backend.client.call('node.act', { lab: this.name, node, action: done, force: true })),
      );
    };
    const opposite = opposites[action];
    await this.change(() => onAll(action), opposite && (() => onAll(opposite)));
  }

  /** Sets faults of links, which {@link repair} heals. */
  setLinks(links: readonly LinkInput[]): Promise<void> {
    const { client } = this.backend;
    const heal = async () => void (await client.call('links.heal', { lab: this.name }));
    return this.change(() => client.call('links.set', { lab: this.name, links: [...links] }), heal);
  }

  /** Does something after which the verdict has to become steady again. @param repair ends what it did */
  async change(work: () => Promise<unknown>, repair?: () => Promise<void>): Promise<void> {
    await work();
    if (repair !== undefined) this.#repairs.push(repair);
    this.#changedAt = Date.now();
  }

  /** Ends all faults, the last one first. */
  async repair(): Promise<void> {
    for (const repair of this.#repairs.splice(0).toReversed()) await this.change(repair);
  }

  /** For faults that need no end, because their node is removed. */
  forgetFaults(): void {
    this.#repairs.length = 0;
  }

  /** Starts a run, and waits for its end. @throws LabError of the run */
  async perform<T extends { readonly runId: string }>(start: (client: Backend['client']) => Promise<T>): Promise<T> {
    const started = await start(this.backend.client);
    await this.change(() => finished(this.backend, started.runId, this.signal));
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
