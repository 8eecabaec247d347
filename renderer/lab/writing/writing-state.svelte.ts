import { createContext } from 'svelte';
import { isWritingOn, type WritingClient, type WritingView } from '../../../shared/model/writing.ts';
import type { Action } from '../../lib/actions.svelte.ts';
import type { Shell } from '../../lib/shell.svelte.ts';
import type { LabState } from '../lab-state.svelte.ts';
import { writingWords as words } from './words.ts';

/** Keep writing of a lab, which runs in the backend. */
export class WritingState {
  #view = $state.raw<WritingView | null>(null);
  #isBusy = $state(false);

  constructor(private readonly lab: Pick<LabState, 'client' | 'name' | 'live' | 'recipe'>) {}

  /** Whether the lab has a database and a test client, or had them when it was switched on. */
  get isOffered(): boolean {
    const { live, recipe } = this.lab;
    return this.isOn || (live?.databases.some(({ id }) => id === recipe?.drills?.database) ?? false);
  }

  /** While the backend switches it on or off. */
  get isBusy(): boolean {
    return this.#isBusy;
  }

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

  async toggle(shell: Pick<Shell, 'attempt'>): Promise<void> {
    if (this.#isBusy) return;
    this.#isBusy = true;
    await shell.attempt(this.lab.client.call(this.isOn ? 'writing.stop' : 'writing.start', { lab: this.lab.name }));
    this.#isBusy = false;
  }

  /** For the palette. */
  actions(shell: Pick<Shell, 'attempt'>): readonly Action[] {
    const title = this.isOn ? words.stop : words.start;
    const action = { id: 'writing', title, group: this.lab.name, also: words.also, run: () => void this.toggle(shell) };
    return this.isOffered ? [action] : [];
  }

  readonly watch = (): (() => void) =>
    this.lab.client.subscribe('writing', { lab: this.lab.name }, (view) => (this.#view = view));
}

export const [getWriting, setWriting] = createContext<WritingState>();
