import { createContext } from 'svelte';
import { toWireError, type WireError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { LogicalNetwork } from '../../../shared/network/network.ts';
import type { PaletteAction } from '../../lib/actions.svelte.ts';
import type { DockState } from '../dock/dock-state.svelte.ts';
import type { LabState } from '../lab-state.svelte.ts';
import { indexNetwork, type IndexedNetwork } from './objects.ts';
import { ElkWorker } from './picture/elk.ts';
import { searchNetwork } from './search.ts';
import { TraceState } from './trace/trace-state.svelte.ts';
import { networkWords as words } from './words.ts';

/** The response to a request for a past network. `network` is null if none was recorded, or after an error. */
interface RecordedNetwork {
  readonly network: LogicalNetwork | null;
  readonly error: WireError | null;
}

/**
 * The state of OVN's logical network on the lab screen, including its search and its packet trace.
 * The live network comes from a subscription (`watch`), which starts only once a component has called `requestNetwork`.
 * While the flight recorder is at a past time, the network recorded at that time is fetched (`followRecorder`) and
 * shown instead.
 */
export class NetworkState {
  #isRequested = $state(false);
  #unindexedLive = $state.raw<LogicalNetwork | null>(null);
  /**
   * Set when the backend has ended the subscription to the network, e.g. because the lab was replaced. `view` is the
   * lab's view at that moment. Subscribing again at once could fail in a loop, so `watch` waits for a newer view.
   */
  #networkSubscriptionEnd = $state.raw<{ readonly view: LabView | null; readonly error: WireError | null } | null>(
    null,
  );
  /** The latest response for a past time. Null while the live network is shown. */
  #recorded = $state.raw<RecordedNetwork | null>(null);
  /** The time whose network is to be shown. Null in the present, and while the canvas does not show the network. */
  #wantedPastTime: number | null = null;
  #isFetching = false;
  readonly #shouldSubscribe: boolean;

  searchQuery = $state('');
  /** The current network, or null until OVN Northbound has responded. */
  readonly live: IndexedNetwork | null = $derived(
    this.#unindexedLive === null ? null : indexNetwork(this.#unindexedLive),
  );
  /** The network to display: the recorded one if the flight recorder is at a past time, otherwise `live`. */
  readonly shown: IndexedNetwork | null;
  /** The ids of the objects that match `searchQuery`. */
  readonly searchResults: readonly string[];
  readonly trace: TraceState;
  /** The worker that lays out the diagram, with the Eclipse Layout Kernel (ELK). */
  readonly elk = new ElkWorker();

  constructor(
    private readonly lab: LabState,
    private readonly dock: DockState,
  ) {
    this.trace = new TraceState(lab, () => this.live);
    // The lab's views have a subscription of their own, which ends if the lab was destroyed or does not exist.
    const isLabGone = () => lab.subscriptionEnd !== null;
    const awaitsNewerView = () => this.#networkSubscriptionEnd?.view === lab.liveView;
    this.#shouldSubscribe = $derived(this.#isRequested && !isLabGone() && !awaitsNewerView());
    this.shown = $derived.by(() => {
      if (this.#recorded === null) return this.live;
      return this.#recorded.network === null ? null : indexNetwork(this.#recorded.network);
    });
    this.searchResults = $derived(this.shown === null ? [] : searchNetwork(this.shown, this.searchQuery));
  }

  /** Whether `shown` is a recorded network. */
  get isPast(): boolean {
    return this.#recorded !== null;
  }

  /** The error that explains why there is no network to show, or null. */
  get error(): WireError | null {
    return (this.#recorded ?? this.#networkSubscriptionEnd)?.error ?? null;
  }

  /** Starts loading the network. Each component that needs it calls this. */
  readonly requestNetwork = (): void => {
    this.#isRequested = true;
  };

  /** Keeps `live` up to date. Call it in an `$effect`. */
  readonly watch = (): (() => void) | undefined => {
    if (!this.#shouldSubscribe) return;
    const { client, name } = this.lab;
    const unsubscribe = client.subscribe(
      'network',
      { lab: name },
      (network) => {
        this.#unindexedLive = network;
        this.#networkSubscriptionEnd = null;
      },
      (error) => (this.#networkSubscriptionEnd = { view: this.lab.liveView, error }),
    );
    return () => {
      unsubscribe();
      this.#unindexedLive = null;
    };
  };

  /** Keeps `shown` at the time selected in the flight recorder. Call it in an `$effect`. */
  readonly followRecorder = (): void => {
    this.#wantedPastTime = this.lab.canvasMode === 'network' ? this.lab.pastViews.requestedTime : null;
    if (this.#wantedPastTime === null) this.#recorded = null;
    else if (!this.#isFetching) void this.#fetchRecorded();
  };

  /**
   * Fetches the recorded network, one request at a time. Of the times selected during a request, only the last is
   * fetched next.
   */
  async #fetchRecorded(): Promise<void> {
    this.#isFetching = true;
    let fetchedTime: number | null = null;
    while (this.#wantedPastTime !== null && this.#wantedPastTime !== fetchedTime) {
      fetchedTime = this.#wantedPastTime;
      const recorded = await this.lab.client.call('network.past', { lab: this.lab.name, at: fetchedTime }).then(
        (network): RecordedNetwork => ({ network, error: null }),
        (error: unknown): RecordedNetwork => ({ network: null, error: toWireError(error) }),
      );
      // Discard the response if the user has returned to the present meanwhile.
      if (this.#wantedPastTime !== null) this.#recorded = recorded;
    }
    this.#isFetching = false;
  }

  /** Stops the background work: the trace and the layout worker. */
  close(): void {
    this.trace.clear();
    this.elk.close();
  }

  /** Selects a switch, router or port, and shows it in the diagram and the side panel. */
  select(id: string): void {
    this.lab.setCanvasMode('network');
    this.lab.selectObject(id);
  }

  /** Shows the dock's Trace tab, and the Network view above it. */
  openTrace(): void {
    this.lab.setCanvasMode('network');
    this.lab.updateLayout({ dockShown: true });
    this.dock.selectTab('trace');
  }

  /** Returns the command palette's entries for the Network view and the trace. */
  listPaletteActions(): readonly PaletteAction[] {
    const { lab } = this;
    if (lab.recipe?.hasNetwork !== true) return [];
    const { group } = words.palette;
    const otherCanvas = lab.canvasMode === 'network' ? 'cluster' : 'network';
    return [
      {
        id: `canvas:${otherCanvas}`,
        title: words.palette[otherCanvas],
        group,
        run: () => lab.setCanvasMode(otherCanvas),
      },
      { id: 'network:trace', title: words.palette.trace, group, run: () => this.openTrace() },
    ];
  }
}

/** The Svelte context with the logical network's state. lab.svelte sets it, and its descendants call `getNetwork()`. */
export const [getNetwork, setNetwork] = createContext<NetworkState>();
