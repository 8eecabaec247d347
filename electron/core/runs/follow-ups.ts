import type { FollowUpState } from '../../../shared/model/request.ts';
import type { Engine } from '../../engines/engine.ts';
import type { Step } from '../steps/step.ts';
import { writeFollowUpStates, type FollowUpList } from './recovery/follow-up-states.ts';

/**
 * Tracks the follow-up actions that a run performs after the deploy. Their states are stored on the nodes, so that a
 * later run can continue if the backend is killed. Each write has a higher sequence number, which identifies the newest
 * among the nodes' copies.
 */
export class FollowUps {
  #states: readonly FollowUpState[];
  #sequenceNumber: number;

  constructor(
    private readonly engine: Pick<Engine, 'list' | 'copyInto'>,
    private readonly labName: string,
    /** Index of the first action to run. Earlier ones are skipped. */
    private readonly firstIndex: number,
    storedList: Pick<FollowUpList, 'actions' | 'seq'>,
    /** Plans the action at `index` from the lab's current state. */
    private readonly planAction: (index: number) => Promise<readonly Step[]>,
  ) {
    const skipped: FollowUpState = 'left';
    const toSkippedState = (state: FollowUpState): FollowUpState => (state === 'done' ? state : skipped);
    this.#states = storedList.actions.map(({ state }, index) => (index < firstIndex ? toSkippedState(state) : 'todo'));
    this.#sequenceNumber = storedList.seq;
  }

  /**
   * Returns the steps of the next action, or null if there are no more actions.
   * @param completedCount the number of actions that this run has completed
   */
  async planNext(completedCount: number): Promise<readonly Step[] | null> {
    return this.firstIndex + completedCount < this.#states.length
      ? this.planAction(this.firstIndex + completedCount)
      : null;
  }

  /** Stores the initial states, in which no action has started. Called as soon as the nodes are running. */
  async storeInitialStates(): Promise<void> {
    await this.#write(this.#states);
  }

  /**
   * Stores the state of the next action: 'begun' before its first command, 'done' after its last.
   * @throws LabError if no node can store it
   */
  async storeState(completedCount: number, state: 'begun' | 'done'): Promise<void> {
    await this.#write(this.#states.with(this.firstIndex + completedCount, state));
  }

  async #write(states: readonly FollowUpState[]): Promise<void> {
    // Update the states in memory first: if the write fails, the next write still includes this change.
    this.#states = states;
    this.#sequenceNumber++;
    await writeFollowUpStates(this.engine, this.labName, { seq: this.#sequenceNumber, states });
  }
}
