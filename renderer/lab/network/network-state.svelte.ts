import { createContext } from 'svelte';
import { toWireError, type WireError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { LogicalNetwork } from '../../../shared/network/network.ts';
import type { Action } from '../../lib/actions.svelte.ts';
import type { DockState } from '../dock/dock-state.svelte.ts';
import type { LabState } from '../lab-state.svelte.ts';
import { indexed, type Indexed } from './objects.ts';
import { Elk } from './picture/elk.ts';
import { search } from './search.ts';
import { TraceState } from './trace/trace-state.svelte.ts';
import { networkWords as words } from './words.ts';

/** `network` is null if none was recorded, or after an error. */
interface Recorded {
  readonly network: LogicalNetwork | null;
  readonly error: WireError | null;
}

/** The logical network of a lab's screen. Nothing is loaded until the Network view or the trace is shown. */
export class NetworkState {
  #isWanted = $state(false);
  #live = $state.raw<LogicalNetwork | null>(null);
  /** The backend has ended the topic, e.g. because the lab was replaced. The next view of the lab starts it again. */
  #ended = $state.raw<{ readonly view: LabView | null; readonly error: WireError | null } | null>(null);
  #recorded = $state.raw<Recorded | null>(null);
  #wantedAt: number | null = null;
  #isAsking = false;
  readonly #isWatching: boolean;

  query = $state('');
  /** The present network. Null until the Northbound has responded. */
  readonly live: Indexed | null = $derived(this.#live === null ? null : indexed(this.#live));
  /** The network at the time of the recorder. */
  readonly shown: Indexed | null;
  /** Ids of what the search finds. */
  readonly found: readonly string[];
  readonly trace: TraceState;
  readonly elk = new Elk();

  constructor(
    private readonly lab: LabState,
    private readonly dock: DockState,
  ) {
    this.trace = new TraceState(lab, () => this.live);
    this.#isWatching = $derived(this.#isWanted && lab.end === null && this.#ended?.view !== lab.live);
    this.shown = $derived.by(() => {
      if (this.#recorded === null) return this.live;
      return this.#recorded.network === null ? null : indexed(this.#recorded.network);
    });
    this.found = $derived(this.shown === null ? [] : search(this.shown, this.query));
  }

  /** Whether `shown` is a recorded network. */
  get isPast(): boolean {
    return this.#recorded !== null;
  }

  /** Why there is no network to show. */
  get error(): WireError | null {
    return (this.#recorded ?? this.#ended)?.error ?? null;
  }

  /** Called by each component that needs the network. */
  readonly want = (): void => {
    this.#isWanted = true;
  };

  /** Keeps `live` up to date. For an effect. */
  readonly watch = (): (() => void) | undefined => {
    if (!this.#isWatching) return;
    const { client, name } = this.lab;
    const stop = client.subscribe(
      'network',
      { lab: name },
      (network) => {
        this.#live = network;
        this.#ended = null;
      },
      (error) => (this.#ended = { view: this.lab.live, error }),
    );
    return () => {
      stop();
      this.#live = null;
    };
  };

  /** Keeps `shown` at the time of the recorder. For an effect. */
  readonly followRecorder = (): void => {
    this.#wantedAt = this.lab.canvas === 'network' ? this.lab.past.asked : null;
    if (this.#wantedAt === null) this.#recorded = null;
    else if (!this.#isAsking) void this.#ask();
  };

  /** One call at a time. Of the times selected meanwhile, only the last is asked for. */
  async #ask(): Promise<void> {
    this.#isAsking = true;
    let at: number | null = null;
    while (this.#wantedAt !== null && this.#wantedAt !== at) {
      at = this.#wantedAt;
      const recorded = await this.lab.client.call('network.past', { lab: this.lab.name, at }).then(
        (network): Recorded => ({ network, error: null }),
        (error: unknown): Recorded => ({ network: null, error: toWireError(error) }),
      );
      if (this.#wantedAt !== null) this.#recorded = recorded;
    }
    this.#isAsking = false;
  }

  /** Ends what is running in the background. */
  close(): void {
    this.trace.clear();
    this.elk.close();
  }

  /** Selects a switch, router or port, and shows it in the picture and the side panel. */
  select(id: string): void {
    this.lab.showCanvas('network');
    this.lab.selectObject(id);
  }

  /** Shows the tab of the trace, and the network above it. */
  openTrace(): void {
    this.lab.showCanvas('network');
    this.lab.resize({ dockShown: true });
    this.dock.show('trace');
  }

  /** The entries of the palette. */
  actions(): readonly Action[] {
    const { lab } = this;
    if (lab.recipe?.hasNetwork !== true) return [];
    const { group } = words.palette;
    const other = lab.canvas === 'network' ? 'cluster' : 'network';
    return [
      { id: `canvas:${other}`, title: words.palette[other], group, run: () => lab.showCanvas(other) },
      { id: 'network:trace', title: words.palette.trace, group, run: () => this.openTrace() },
    ];
  }
}

/** lab.svelte sets it, and the components below it call `getNetwork()`. */
export const [getNetwork, setNetwork] = createContext<NetworkState>();
