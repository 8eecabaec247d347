import { createContext } from 'svelte';
import { isWritingOn, type WritingClient, type WritingView } from '../../../shared/model/writing.ts';
import type { LabState } from '../lab-state.svelte.ts';

/** Keep writing of a lab, which runs in the backend. */
export class WritingState {
  #view = $state.raw<WritingView | null>(null);

  constructor(private readonly lab: Pick<LabState, 'client' | 'name'>) {}

  /** Also after it has ended. Null if it was never on. */
  get view(): WritingView | null {
    return this.#view;
  }

  get isOn(): boolean {
    return isWritingOn(this.#view);
  }

  /** The view while the switch is on, else null. */
  get live(): WritingView | null {
    return this.isOn ? this.#view : null;
  }

  /** The client on the side with these nodes. Null if there is none, so that only a forecast can be shown. */
  clientOn(side: readonly string[]): WritingClient | null {
    return this.live?.clients.find((client) => client.side !== null && side.includes(client.node)) ?? null;
  }

  readonly watch = (): (() => void) =>
    this.lab.client.subscribe('writing', { lab: this.lab.name }, (view) => (this.#view = view));
}

export const [getWriting, setWriting] = createContext<WritingState>();
