import type { FollowUpState } from '../../../shared/model/request.ts';
import type { Engine } from '../../engines/engine.ts';
import type { Step } from '../steps/step.ts';
import { writeStates, type FollowUpList } from './recovery/follow-up-states.ts';

/**
 * The actions that a run performs after the deploy. Their states are stored on the nodes, so that a later run can
 * continue if the backend is killed. In all methods, `done` is the number of actions that this run has already
 * completed.
 */
export class FollowUps {
  #states: readonly FollowUpState[];
  #seq: number;

  constructor(
    private readonly engine: Pick<Engine, 'list' | 'copyInto'>,
    private readonly lab: string,
    /** Index of the first action to run. Earlier ones are skipped. */
    private readonly from: number,
    before: Pick<FollowUpList, 'actions' | 'seq'>,
    /** Plans an action from what exists now. */
    private readonly plan: (index: number) => Promise<readonly Step[]>,
  ) {
    const skipped = (state: FollowUpState) => (state === 'done' ? state : ('left' as const));
    this.#states = before.actions.map(({ state }, index) => (index < from ? skipped(state) : 'todo'));
    this.#seq = before.seq;
  }

  /** The steps of the next action; null if there are no more. */
  async steps(done: number): Promise<readonly Step[] | null> {
    return this.from + done < this.#states.length ? this.plan(this.from + done) : null;
  }

  /** Stores that no action has started. Called as soon as the nodes run. */
  async ready(): Promise<void> {
    await this.#write(this.#states);
  }

  /**
   * Stores the state of the next action, before its first command and after its last one.
   * @throws LabError if no node can store it
   */
  async mark(done: number, state: 'begun' | 'done'): Promise<void> {
    await this.#write(this.#states.with(this.from + done, state));
  }

  async #write(states: readonly FollowUpState[]): Promise<void> {
    // Set this first: if writing fails, the next attempt includes this change.
    this.#states = states;
    await writeStates(this.engine, this.lab, { seq: ++this.#seq, states });
  }
}
