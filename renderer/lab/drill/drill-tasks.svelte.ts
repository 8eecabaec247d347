import type { DatabaseView } from '../../../shared/model/database.ts';
import { drillTimeoutSeconds, type DrillView, type DrillFault } from '../../../shared/model/drill.ts';
import type { WireError } from '../../../shared/errors.ts';
import type { NodeAction } from '../../../shared/model/node-action.ts';
import type { RunView } from '../../../shared/model/run.ts';
import type { ReturnAction } from '../../../shared/verdict/second-primary.ts';
import { RemedyRunner } from '../../lib/remedies.ts';
import type { Shell } from '../../lib/shell.svelte.ts';
import { buildFaultConfirmation } from '../breaking/fault-confirmation.ts';
import type { LabState } from '../lab-state.svelte.ts';
import { showTrial } from '../test/show-trial.ts';
import { labWords } from '../words.ts';

const words = labWords.drill;

/**
 * For each fault, the node action that repairs it. A killed database process (`process`) has none, because its repair
 * is a command inside the node.
 */
const repairActions: Readonly<Record<DrillFault, ReturnAction | null>> = {
  kill: 'start',
  pause: 'resume',
  cut: 'reconnect',
  process: null,
};

/**
 * Starts, follows and cancels the drills of one lab, and repairs the node that a drill has broken.
 * A drill is a run in the backend. This class holds the latest state of the run that the drill's card shows. In a
 * `DrillView`, `at` is the time of the fault, or null before the fault, and `remedy` lists the commands that repair the
 * node.
 */
export class DrillTasks {
  #run = $state.raw<RunView | null>(null);
  /** Whether the last drill started from this page was asked to restore its node afterwards. A retry reuses this. */
  #shouldRestore = false;

  constructor(
    private readonly shell: Shell,
    private readonly lab: LabState,
  ) {}

  /** The results of the drill that is shown, or null if there is none. Reactive. */
  get drill(): DrillView | null {
    return this.#run?.drill ?? null;
  }

  get run(): RunView | null {
    return this.#run;
  }

  get isUnderWay(): boolean {
    return this.#run?.state === 'running' || this.#run?.state === 'undoing';
  }

  /** The error with which the drill failed, or null. */
  get error(): WireError | null {
    return this.#run?.error ?? null;
  }

  get title(): string {
    return this.#run?.title ?? '';
  }

  /** The running step after the measurement, e.g. bringing the node back. Null if there is none. Reactive. */
  get currentStep(): { readonly title: string; readonly note: string } | null {
    const step = this.#run?.steps.find(({ state }) => state === 'running');
    return this.drill?.outcome == null || step === undefined ? null : step;
  }

  /** Subscribes to a drill's run and shows it. Returns the function that unsubscribes. */
  follow(runId: string): () => void {
    const unsubscribe = this.lab.client.subscribe(
      'run',
      { runId },
      (run) => (this.#run = run),
      () => this.close(),
    );
    return () => {
      unsubscribe();
      this.#run = null;
    };
  }

  /** Closes the drill's card. */
  close(): void {
    this.shell.dismissRun(this.lab.name);
  }

  async cancel(): Promise<void> {
    const id = this.#run?.id;
    if (id !== undefined) await this.shell.attempt(this.lab.client.call('run.cancel', { runId: id }));
  }

  /**
   * The repair for the node that the drill left broken: the button's title, the action and its commands. Null if the
   * node is not broken. Reactive.
   */
  get remedy(): { readonly title: string; readonly action: NodeAction; readonly lines: DrillView['remedy'] } | null {
    const { drill } = this;
    if (drill === null) return null;
    const hasUnrepairedFault = drill.at !== null && drill.remedy.length > 0 && !drill.restored;
    if (!hasUnrepairedFault || this.isUnderWay) return null;
    if (!this.#isBroken(drill)) return null;
    const { target, fault, remedy: lines } = drill;
    const action = repairActions[fault];
    // If only the engine is involved, the button is named after the node action, e.g. Start.
    const title =
      action !== null && lines.every(({ on }) => on === 'engine')
        ? labWords.break.of(labWords.break.titles[action], target.node)
        : words.bringBack(target.node);
    // A `process` fault has no node action, so its button borrows the icon of Start.
    return { title, action: action ?? 'start', lines };
  }

  /**
   * Whether the drill's node is still broken. After a `process` fault, that means its replica is unresponsive. After
   * any other fault, it means that the node is paused, stopped or cut.
   */
  #isBroken({ target, fault, database }: DrillView): boolean {
    const view = this.lab.liveView;
    const node = view?.nodes.find(({ name }) => name === target.node);
    if (node === undefined) return false;
    if (fault !== 'process') return node.state === 'paused' || node.state === 'stopped' || node.cut;
    const replicas = view?.databases.find(({ title }) => title === database)?.replicas ?? [];
    return replicas.some((replica) => replica.node === target.node && !replica.answers);
  }

  /** Repairs the broken node. */
  async repair(): Promise<void> {
    const [id, drill] = [this.#run?.id, this.drill];
    if (id === undefined || drill === null) return;
    // For the check below, starting a killed process again counts as a restart of the node.
    const action = repairActions[drill.fault] ?? 'restart';
    // Bringing a former primary back can create a second primary. In that case, `check` asks the user whether to go on.
    const decision = await new RemedyRunner(this.shell).check(this.lab.name, {
      do: action,
      nodes: [drill.target.node],
    });
    if (decision === 'no') return;
    const started = await this.shell.attempt(this.lab.client.call('drill.repair', { runId: id }));
    if (started !== undefined) this.shell.followRun(this.lab.name, started.runId, 'drill');
  }

  /**
   * Whether a drill can break this node now: no run is in progress, and the node is running and connected. A `process`
   * fault also needs a replica on the node. Reactive.
   */
  canBreak(fault: DrillFault, node: string): boolean {
    const database = this.database;
    const nodeView = this.lab.liveView?.nodes.find(({ name }) => name === node);
    if (database === undefined || this.lab.liveView?.runId !== null || nodeView?.state !== 'running' || nodeView.cut)
      return false;
    return fault !== 'process' || database.replicas.some((replica) => replica.node === node && replica.kind !== 'none');
  }

  /** After confirmation, starts a drill that breaks the node, shows the measurement, and leaves the node broken. */
  async confirmAndBegin(fault: DrillFault, node: string): Promise<void> {
    const view = this.lab.liveView;
    if (view === null) return;
    const question = buildFaultConfirmation(view, node, fault, { lines: this.lab.nodeLines, measured: true });
    const shouldRestore = false;
    if (await this.shell.questions.ask(question)) await this.#beginOrReport(fault, node, shouldRestore);
  }

  /** Whether the drill failed before injecting its fault, so that the lab is unchanged. Reactive. */
  get canRetry(): boolean {
    return this.error !== null && this.drill?.at === null && this.lab.liveView?.runId === null;
  }

  /** Starts the same drill again. The user has already agreed to its fault. */
  async retry(): Promise<void> {
    if (this.drill !== null) await this.#beginOrReport(this.drill.fault, this.drill.target.node, this.#shouldRestore);
  }

  /** Like `begin`, but shows an error to the user instead of throwing it. */
  #beginOrReport(fault: DrillFault, node: string, restore: boolean): Promise<void> {
    return this.shell.attempt(this.begin(fault, node, restore));
  }

  /**
   * Starts a drill, and shows it beside the canvas.
   * @param restore whether the drill repairs the node after the measurement
   * @throws if the backend refuses the drill
   */
  async begin(fault: DrillFault, target: string, restore: boolean): Promise<void> {
    const { name: lab, client } = this.lab;
    this.#shouldRestore = restore;
    await showTrial(
      this.shell,
      this.lab,
      'drill',
      client.call('lab.drill', { lab, fault, target, restore, limit: drillTimeoutSeconds.usual }),
    );
  }

  /** The database that drills write to. */
  get database(): DatabaseView | undefined {
    return this.lab.liveView?.databases.find(({ id }) => id === this.lab.recipe?.drills?.database);
  }
}
