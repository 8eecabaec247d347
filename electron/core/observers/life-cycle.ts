import type { Millis } from '../../../shared/model/observed.ts';
import type { LabRequest } from '../../../shared/model/request.ts';
import { isSameProblem, type Warning } from '../../../shared/model/warning.ts';
import { noLinks, type KnownLinks } from '../../../shared/verdict/known-links.ts';
import type { FoundNode } from '../../engines/found-resources.ts';
import type { NodeAccess } from '../../engines/node-access.ts';
import type { LabSockets } from '../../engines/nodes/lab-sockets.ts';
import type { NodeSockets } from '../../engines/nodes/node-sockets.ts';
import { LabNodes } from './lab-nodes.ts';
import { NodeChannels } from './node-channels.ts';
import { withSilentNodes } from './silent-nodes.ts';
import { ProblemDebouncer } from './problem-debouncer.ts';
import { NodeSources, toWatchedNodes } from './node-sources.ts';
import type { Observations, ObserveContext, Observer } from './observer.ts';
import { diskFaultsKey } from '../../../shared/model/disk.ts';
import { watchDisks } from './disk-watch.ts';
import { probePeers } from './peer-probe.ts';
import type {
  NodeFilter,
  ObservedLab,
  OpenSource,
  OpenWatch,
  ObserverPart,
  ObserverSource,
  ProductWatch,
} from './observed-lab.ts';
import { fullPace, type Pace } from '../../lib/pace.ts';

/** The delay of the new view after a response that changes nothing. Many such responses then share one view. */
const unchangedViewDelayMs = 1500;

/**
 * Builds a recipe's `observe` function around a *watch*, which is the product-specific part of an observer. The
 * observer opens and closes the watch's sources as nodes start and stop. To the watch's observations, it adds the disk
 * faults, if the lab supports them.
 * @param probesPeers also test the connections between followers, and add the results; for products that elect a
 *   leader, on nodes that can have firewalls
 */
export function observeWith(openWatch: OpenWatch, { probesPeers = false } = {}): (context: ObserveContext) => Observer {
  return (context) => {
    const channels = new NodeChannels(
      context.engine,
      {
        onSilenceChange: () => lifeCycle.reportChange(),
        onReconnected: () => lifeCycle.follow(channels.nodes),
      },
      context.pace,
    );
    const lifeCycle = new LifeCycle({ ...context, engine: channels.engine }, channels.sockets, openWatch);
    // Each of these starts its own polling, and returns a function that adds its results to the observations.
    const decorators = [
      ...(context.request.settings[diskFaultsKey] === true ? [watchDisks(lifeCycle)] : []),
      ...(probesPeers ? [probePeers(lifeCycle)] : []),
      (observations: Observations) => withSilentNodes(observations, channels.mapSilentNodes(lifeCycle.settled)),
    ];
    return {
      updateNodes: (nodes) => {
        channels.follow(nodes, () => lifeCycle.follow(channels.nodes));
      },
      current: () => decorators.reduce((observations, decorate) => decorate(observations), lifeCycle.current()),
      isSettled: () => lifeCycle.settled,
      awaitsWarnings: () => lifeCycle.waiting,
      close: () => {
        lifeCycle.close();
        channels.sockets.close();
      },
    };
  };
}

/**
 * Runs one watch and the *parts* that the watch registers, such as sources and probes. The watch gets this object as
 * its `ObservedLab`. Each member of a part is optional:
 * - `follow` gets each new list of nodes.
 * - `reactToChange` runs after any part has reported a change, before the new view is built.
 * - `settled` is false until the part has its first results.
 * - `waiting` is true while the part sees a problem that may soon become a warning.
 * - `close` ends the part.
 */
class LifeCycle implements ObservedLab {
  readonly request: LabRequest;
  readonly engine: NodeAccess;
  readonly now: () => Millis;
  readonly pace: Pace;
  readonly nodes = new LabNodes();
  readonly #parts: ObserverPart[] = [];
  readonly #debouncer: ProblemDebouncer;
  readonly #watch: ProductWatch;
  /** Suppresses change reports before the first list of nodes, and while the parts process a new list. */
  #isMuted = true;
  #isClosed = false;
  /** True while the watch is asked what it would report if its problems were due. */
  #isSupposing = false;
  #hasWatchSuspects = false;
  #settledAt: Millis | null = null;
  #cancelDelayedView: (() => void) | null = null;

  constructor(
    private readonly context: ObserveContext,
    private readonly labSockets: LabSockets,
    openWatch: OpenWatch,
  ) {
    this.request = context.request;
    this.engine = context.engine;
    this.now = context.now;
    this.pace = context.pace ?? fullPace;
    this.#debouncer = this.addPart(new ProblemDebouncer(this.reportChange, this.pace));
    this.#watch = this.addPart(openWatch(this));
  }

  get links(): KnownLinks {
    return this.context.getLinks?.() ?? noLinks;
  }

  get isFormed(): boolean {
    return this.context.isFormed?.() ?? true;
  }

  /** Returns the milliseconds since all parts had their first results, and 0 until then. */
  readonly getSettledMs = (): number => (this.#settledAt === null ? 0 : this.now() - this.#settledAt);

  readonly getSockets = (id: string): NodeSockets => this.labSockets.getForNode(id);

  /** Lets each part react to a change, and then requests a new view at once, in place of any delayed view. */
  readonly reportChange = (): void => {
    this.#cancelDelayedView?.();
    this.#cancelDelayedView = null;
    if (this.#isMuted || this.#isClosed) return;
    for (const part of this.#parts) part.reactToChange?.();
    if (this.#settledAt === null && this.settled) this.#settledAt = this.now();
    this.context.onChange();
  };

  /** Reports a response that changed nothing. The new view is delayed, unless a real change comes first. */
  readonly reportUnchanged = (): void => {
    if (!this.#isClosed) this.#cancelDelayedView ??= this.pace.after(unchangedViewDelayMs, this.reportChange);
  };

  addPart<P extends ObserverPart>(part: P): P {
    this.#parts.push(part);
    return part;
  }

  /** Maintains one source on each node that passes the filter. A source stops polling while its node is paused. */
  openSources<S extends ObserverSource>(
    openSource: OpenSource<S>,
    nodeFilter: NodeFilter = () => true,
  ): NodeSources<S> {
    const { now, reportChange: onChange } = this;
    const sources = new NodeSources((node) =>
      openSource({ node: node.name, sockets: this.getSockets(node.id), now, onChange }, node),
    );
    this.addPart({
      follow: () => {
        const nodes = toWatchedNodes(this.nodes.all.filter(nodeFilter));
        sources.syncWithNodes(nodes);
        // While the engine does not respond, the state of its nodes is unknown, so their sources stay as they are.
        for (const { name, state } of nodes)
          if (state !== 'unreachable') sources.get(name)?.setPaused(state === 'paused');
      },
      get settled() {
        const runningNodes = sources.nodes.filter(({ state }) => state === 'running');
        return runningNodes.every(({ name }) => sources.get(name)?.settled !== false);
      },
      close: () => sources.close(),
    });
    return sources;
  }

  /** Runs another watch on some of the nodes, and returns a function that gets its observations. */
  nestWatch(openWatch: OpenWatch, nodeFilter: NodeFilter = () => true): () => Observations {
    const nested = new LifeCycle({ ...this.context, onChange: this.reportChange }, this.labSockets, openWatch);
    this.addPart({
      follow: () => nested.follow(this.nodes.all.filter(nodeFilter)),
      get settled() {
        return nested.settled;
      },
      get waiting() {
        return nested.waiting;
      },
      get hasSuspects() {
        return nested.#hasSuspects;
      },
      close: () => nested.close(),
    });
    return () => (this.#isSupposing ? nested.#suppose() : nested.#observe());
  }

  follow(nodes: readonly FoundNode[]): void {
    this.nodes.set(nodes);
    const watched = toWatchedNodes(nodes);
    // Report this as one change, since a view in between would show a node in two states at once.
    this.#isMuted = true;
    for (const part of this.#parts) part.follow?.(watched);
    this.#isMuted = false;
    this.reportChange();
  }

  /** Returns the watch's observations, with the warnings that are not confirmed yet. */
  current(): Observations {
    const observations = this.#observe();
    if (!this.#hasSuspects) return observations;
    const isNew = (warning: Warning) => !observations.warnings.some((known) => isSameProblem(known, warning));
    return { ...observations, unconfirmed: this.#suppose().warnings.filter(isNew) };
  }

  get settled(): boolean {
    return this.#parts.every(({ settled }) => settled !== false);
  }

  get waiting(): boolean {
    return this.#parts.some(({ waiting }) => waiting === true);
  }

  close(): void {
    this.#isClosed = true;
    this.#cancelDelayedView?.();
    for (const part of this.#parts) part.close?.();
  }

  get #hasSuspects(): boolean {
    return this.#hasWatchSuspects || this.#parts.some(({ hasSuspects }) => hasSuspects === true);
  }

  /** `hasPersisted` lets the watch ignore a problem until it has lasted a while. */
  #observe(): Observations {
    const observations = this.#debouncer.runRound(this.now(), (hasPersisted) =>
      this.#watch.getObservations(hasPersisted),
    );
    this.#hasWatchSuspects = (observations.unconfirmed ?? []).length > 0;
    return observations;
  }

  /** Returns what the watch would report if the problems that it is timing were due. */
  #suppose(): Observations {
    this.#isSupposing = true;
    try {
      const { unconfirmed = [], ...observations } = this.#watch.getObservations(this.#debouncer.isSuspected);
      return { ...observations, warnings: [...observations.warnings, ...unconfirmed] };
    } finally {
      this.#isSupposing = false;
    }
  }
}
