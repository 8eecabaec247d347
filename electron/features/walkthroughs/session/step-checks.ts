import type { BackendClient } from '../../../../shared/rpc/client.ts';
import type { CheckView } from '../../../../shared/walkthrough/view.ts';
import type { CommandBlock, WalkthroughStep } from '../../../../shared/walkthrough/walkthrough.ts';
import { LiveChecks } from './live-checks.ts';
import type { StepCommands } from './step-commands.ts';
import { listStepChecks, groupIntoTasks } from '../tasks.ts';

type CheckViews = Readonly<Record<string, CheckView>>;

interface StepChecksDeps {
  readonly client: Pick<BackendClient, 'subscribe'>;
  readonly commands: Pick<StepCommands, 'shell' | 'states'>;
  /** Whether the user has allowed the command with which a check tests this condition. */
  readonly isCommandAllowed: (condition: string) => boolean;
}

/**
 * Evaluates the checks of the walkthrough step that is shown. A step consists of tasks, each with commands and the
 * checks that they fulfil.
 */
export class StepChecks {
  readonly #lastDoneViewById = new Map<string, CheckView>();
  #liveChecks: LiveChecks | null = null;
  #views: CheckViews = {};

  constructor(
    private readonly deps: StepChecksDeps,
    private readonly onChange: () => void,
  ) {}

  /** The states of the checks by ID. Empty while no step is being evaluated. */
  get views(): CheckViews {
    return this.#views;
  }

  areDone({ blocks }: WalkthroughStep): boolean {
    return listStepChecks(blocks).every(({ id }) => this.#views[id]?.state === 'done');
  }

  /** Starts evaluating the checks of a step, instead of those of the previous one. */
  start(step: WalkthroughStep): void {
    this.stop();
    const checks = listStepChecks(step.blocks);
    if (checks.length === 0) return;
    const { client, commands, isCommandAllowed } = this.deps;
    const onChange = (views: CheckViews) => {
      this.#views = this.#withEarlierChecksDone(step, views);
      this.onChange();
    };
    this.#liveChecks = new LiveChecks({ shell: commands.shell, client, checks, isCommandAllowed, onChange });
    this.#views = this.#liveChecks.checkViews;
  }

  stop(): void {
    this.#liveChecks?.close();
    this.#liveChecks = null;
    this.#views = {};
  }

  /** Forgets which checks were done, because the lab has been restored to an earlier state. */
  forgetResults(): void {
    this.#lastDoneViewById.clear();
  }

  /**
   * Returns the checks' states, in which a check of an earlier task stays done if it has been done once. This is needed
   * because a later task can undo such a check, e.g. by starting what the earlier task stopped.
   */
  #withEarlierChecksDone({ blocks }: WalkthroughStep, views: CheckViews): CheckViews {
    for (const [id, view] of Object.entries(views)) if (view.state === 'done') this.#lastDoneViewById.set(id, view);
    const hasBegun = (command: CommandBlock) => this.deps.commands.states.get(command).state !== 'todo';
    const tasks = groupIntoTasks(blocks);
    // The current task is the last one that has checks, and in which a command has begun.
    const currentTaskIndex = tasks.findLastIndex(
      ({ commands, checks }) => checks.length > 0 && commands.some(hasBegun),
    );
    const earlierChecks = tasks.slice(0, Math.max(0, currentTaskIndex)).flatMap(({ checks }) => checks);
    const stillDone = [...this.#lastDoneViewById].filter(([id]) => earlierChecks.some((check) => check.id === id));
    return { ...views, ...Object.fromEntries(stillDone) };
  }
}
