import type { DatabaseView } from '../../../shared/model/database.ts';
import { drillTimeoutSeconds, type DrillView, type DrillFault } from '../../../shared/model/drill.ts';
import type { WireError } from '../../../shared/errors.ts';
import type { NodeAction } from '../../../shared/model/node-action.ts';
import { hasFailed } from '../../../shared/model/observed.ts';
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
 * Starts, follows and cancels the drills of one lab, and repairs the node that a drill has broken. A drill is a run in
 * the backend. This class holds the latest state of the run that the drill panel shows.
 */
export class DrillTasks {
  #run = $state.raw<RunView | null>(null);
  /** Whether the last drill started from this page was to repair its node afterwards. A retry reuses this. */
  #shouldRepair = false;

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
  get stepAfterMeasurement(): { readonly title: string; readonly note: string } | null {
    const step = this.#run?.steps.find(({ state }) => state === 'running');
    const isMeasurementOver = this.drill?.outcome != null;
    return isMeasurementOver && step !== undefined ? step : null;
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

  /** Closes the drill panel. */
  close(): void {
    this.shell.dismissRun(this.lab.name);
  }

  async cancel(): Promise<void> {
    const runId = this.#run?.id;
    if (runId !== undefined) await this.shell.awaitOrShowError(this.lab.client.call('run.cancel', { runId }));
  }

  /**
   * The button that repairs the node which the drill left broken: its title, the action and its commands. Null if the
   * node is not broken. Reactive.
   */
  get repairButton(): {
    readonly title: string;
    readonly action: NodeAction;
    readonly lines: DrillView['remedy'];
  } | null {
    const { drill } = this;
    if (drill === null) return null;
    const { at: faultTime, remedy: repairCommands, restored: isRepaired } = drill;
    const hasUnrepairedFault = faultTime !== null && repairCommands.length > 0 && !isRepaired;
    if (!hasUnrepairedFault || this.isUnderWay) return null;
    if (!this.#isNodeBroken(drill)) return null;
    const { target, fault } = drill;
    const action = repairActions[fault];
    // If all commands go to the engine, the button is named after the node action, e.g. Start.
    const title =
      action !== null && repairCommands.every(({ on }) => on === 'engine')
        ? labWords.break.titleWithNode(labWords.break.titles[action], target.node)
        : words.bringBack(target.node);
    // A `process` fault has no node action, so its button borrows the icon of Start.
    return { title, action: action ?? 'start', lines: repairCommands };
  }

  /**
   * Whether the drill's node is still broken. After a `process` fault, that means its replica is unresponsive. After
   * any other fault, it means that the node is paused, stopped or cut.
   */
  #isNodeBroken({ target, fault, database: databaseTitle }: DrillView): boolean {
    const view = this.lab.liveView;
    const node = view?.nodes.find(({ name }) => name === target.node);
    if (node === undefined) return false;
    if (fault !== 'process') return node.state === 'paused' || node.state === 'stopped' || node.cut;
    const replicas = view?.databases.find(({ title }) => title === databaseTitle)?.replicas ?? [];
    return replicas.some((replica) => replica.node === target.node && hasFailed(replica));
  }

  /** Repairs the broken node. */
  async repair(): Promise<void> {
    const [runId, drill] = [this.#run?.id, this.drill];
    if (runId === undefined || drill === null) return;
    // A killed database process has no repair action. For the confirmation below, starting it again counts as a restart
    // of the node.
    const action = repairActions[drill.fault] ?? 'restart';
    // Bringing a former primary back can create a second primary. In that case, the user is asked whether to go on.
    const decision = await new RemedyRunner(this.shell).confirmSecondPrimaryRisk(this.lab.name, {
      do: action,
      nodes: [drill.target.node],
    });
    if (decision === 'no') return;
    const repairRun = await this.shell.awaitOrShowError(this.lab.client.call('drill.repair', { runId }));
    if (repairRun !== undefined) this.shell.followRun(this.lab.name, repairRun.runId, 'drill');
  }

  /**
   * Whether a drill can break this node now: no run is in progress, and the node is running and connected. A `process`
   * fault also needs a replica on the node. Reactive.
   */
  canBreak(fault: DrillFault, node: string): boolean {
    const database = this.database;
    const nodeView = this.lab.liveView?.nodes.find(({ name }) => name === node);
    if (database === undefined || !this.#isLabIdle || nodeView?.state !== 'running' || nodeView.cut) return false;
    return fault !== 'process' || database.replicas.some((replica) => replica.node === node && replica.kind !== 'none');
  }

  /** After confirmation, starts a drill that breaks the node, shows the measurement, and leaves the node broken. */
  async confirmAndStart(fault: DrillFault, node: string): Promise<void> {
    const view = this.lab.liveView;
    if (view === null) return;
    const question = buildFaultConfirmation(view, node, fault, {
      commandTemplates: this.lab.commandTemplates,
      isDrill: true,
      database: this.database?.id,
    });
    const shouldRepair = false;
    if (await this.shell.questions.confirm(question)) await this.#startOrShowError(fault, node, shouldRepair);
  }

  /** Whether the drill failed before injecting its fault, so that the lab is unchanged. Reactive. */
  get canRetry(): boolean {
    return this.error !== null && this.#isBeforeFault && this.#isLabIdle;
  }

  get #isBeforeFault(): boolean {
    return this.drill?.at === null;
  }

  get #isLabIdle(): boolean {
    return this.lab.liveView?.runId === null;
  }

  /** Starts the same drill again. The user has already agreed to its fault. */
  async retry(): Promise<void> {
    if (this.drill !== null) await this.#startOrShowError(this.drill.fault, this.drill.target.node, this.#shouldRepair);
  }

  /** Like `start`, but shows an error to the user instead of throwing it. */
  #startOrShowError(fault: DrillFault, node: string, shouldRepair: boolean): Promise<void> {
    return this.shell.awaitOrShowError(this.start(fault, node, shouldRepair));
  }

  /**
   * Starts a drill, and shows it beside the canvas.
   * @param shouldRepair whether the drill repairs the node after the measurement
   * @throws if the backend refuses the drill
   */
  async start(fault: DrillFault, target: string, shouldRepair: boolean): Promise<void> {
    const { name: lab, client } = this.lab;
    this.#shouldRepair = shouldRepair;
    await showTrial(
      this.shell,
      this.lab,
      'drill',
      client.call('lab.drill', { lab, fault, target, restore: shouldRepair, limit: drillTimeoutSeconds.usual }),
    );
  }

  /** The database that drills write to. */
  get database(): DatabaseView | undefined {
    return this.lab.liveView?.databases.find(({ id }) => id === this.lab.recipe?.drills?.database);
  }
}
