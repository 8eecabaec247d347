import { LabError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import { verdictOf } from '../../../shared/verdict/verdict.ts';

/**
 * In ms. `ask`: between two questions, since no engine reports the end. `recover`: for the servers to respond again
 * afterwards.
 */
const times = { ask: 1000, recover: 15_000 } as const;

/** A snapshot for which a process of this machine has paused the nodes. */
export interface Taking {
  readonly name: string;
  readonly since: Millis;
  /** It is a run of its own in this backend, which the flight recorder knows already. */
  readonly isOwnRun: boolean;
}

interface Parts {
  readonly ask: () => Promise<Taking | null>;
  readonly onChange: () => void;
  readonly onTaking: (edge: 'start' | 'end', taking: Taking) => void;
  readonly now: () => Millis;
}

/**
 * Marks the views in which a lab only looks broken because a snapshot has paused its nodes, and gives them the warnings
 * from before.
 */
export class SnapshotCalm {
  /** The last complete view before it. */
  #before: LabView | null = null;
  #paused: readonly string[] = [];
  #taking: Taking | null = null;
  #endedAt: Millis = 0;
  #isAsking = false;
  #isClosed = false;
  #timer: NodeJS.Timeout | undefined;

  constructor(private readonly parts: Parts) {}

  /** False while it is not known why a node is paused. No view is sent then. */
  get isKnown(): boolean {
    return !this.#isAsking || this.#taking !== null;
  }

  /** To be called with each list of the engine. */
  follow(nodes: readonly { readonly id: string; readonly state: string }[]): void {
    const before = this.#paused;
    this.#paused = nodes.filter(({ state }) => state === 'paused').map(({ id }) => id);
    if (this.#taking === null && !this.#isAsking && this.#paused.some((id) => !before.includes(id))) void this.#look();
  }

  /** @param isSettled every source has responded, or was given up */
  mark(view: LabView, isSettled: boolean): LabView {
    const before = this.#before;
    if (this.#taking === null && (view.at - this.#endedAt > times.recover || (isSettled && isBack(before, view)))) {
      this.#endedAt = 0;
      if (this.isKnown && isSettled) this.#before = view;
      return view;
    }
    const lab = before && { state: before.state, nodes: before.nodes, databases: before.databases };
    return { ...view, warnings: before?.warnings ?? [], saving: { before: lab } };
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
  }

  async #look(): Promise<void> {
    const { ask, onChange, onTaking, now } = this.parts;
    const before = this.#taking;
    this.#isAsking = true;
    try {
      this.#taking = await ask();
    } catch (error) {
      // The nodes show that their engine does not respond.
      if (!(error instanceof LabError)) throw error;
      this.#taking = null;
    } finally {
      this.#isAsking = false;
    }
    if (this.#isClosed) return;
    if (before === null && this.#taking !== null) onTaking('start', this.#taking);
    if (before !== null && this.#taking === null) {
      onTaking('end', before);
      this.#endedAt = now();
    }
    const next = this.#taking === null ? onChange : () => void this.#look();
    if (before !== null || this.#taking !== null)
      this.#timer = setTimeout(next, this.#taking === null ? times.recover + 1 : times.ask).unref();
    onChange();
  }
}

function isBack(before: LabView | null, view: LabView): boolean {
  const [then, now] = [before, view].map((one) => one && verdictOf({ ...one, state: 'complete' }, 0));
  if (before === null) return now?.healthy === true;
  return then?.text === now?.text && then?.mark === now?.mark && view.warnings.length <= before.warnings.length;
}
