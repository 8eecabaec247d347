import type { Millis } from '../../../shared/model/observed.ts';
import type { FoundNode } from '../../engines/found-resources.ts';
import type { NodeAccess } from '../../engines/node-access.ts';
import { LabSockets } from '../../engines/nodes/lab-sockets.ts';
import type { ChannelListener } from '../../engines/nodes/node-sockets.ts';
import { withOverrides } from '../../lib/with-overrides.ts';
import type { ObservedNode } from './node-sources.ts';
import { repeatUntilObserved } from './silent-nodes.ts';
import type { Pace } from '../../lib/pace.ts';

/** The channels through which one observer reaches the nodes of a lab, and what is known about their state. */
export class NodeChannels {
  readonly sockets: LabSockets;
  /** The engine, except that a command only fails or times out if that says something about its node. */
  readonly engine: NodeAccess;
  #nodes: readonly FoundNode[] = [];
  /** By the id of a node: how often its channel was opened again. */
  readonly #reconnections = new Map<string, number>();
  /** By the id of a node that the engine does not reach, or whose new sources have yet to respond: since when. */
  readonly #unobservedSince = new Map<string, Millis>();

  constructor(engine: NodeAccess, { onSilenceChange, onReconnected }: ChannelListener, pace?: Pace) {
    const observe = (id: string): ChannelListener => ({
      onSilenceChange,
      onReconnected: () => {
        this.#reconnections.set(id, (this.#reconnections.get(id) ?? 0) + 1);
        this.#unobservedSince.set(id, this.#getClock(id)?.silentSince ?? Date.now());
        onReconnected();
      },
    });
    this.sockets = new LabSockets(engine, observe, pace);
    const exec: NodeAccess['exec'] = (id, argv, options) =>
      repeatUntilObserved(
        this.#getClock(id),
        () => engine.exec(id, argv, options),
        ({ timedOut }) => timedOut,
      );
    this.engine = withOverrides(engine, { exec });
  }

  get nodes(): readonly ObservedNode[] {
    return this.#nodes.map((node) => {
      const reconnections = this.#reconnections.get(node.id);
      return reconnections === undefined ? node : { ...node, reconnections };
    });
  }

  /**
   * Takes a new listing of the nodes.
   * @param updateSources closes the sources of stopped nodes, which must not see their connections fail before that
   */
  follow(nodes: readonly FoundNode[], updateSources: () => void): void {
    this.#nodes = nodes;
    const isDown = ({ state }: FoundNode) => state !== 'running' && state !== 'unreachable';
    for (const { id, state } of nodes)
      if (state === 'unreachable' && !this.#unobservedSince.has(id)) this.#unobservedSince.set(id, Date.now());
    this.sockets.setTimeoutFactors(nodes);
    for (const node of nodes) if (!isDown(node)) this.sockets.getForNode(node.id).setDown(false);
    updateSources();
    for (const node of nodes) if (isDown(node)) this.sockets.getForNode(node.id).setDown(true);
    this.sockets.retainOnly(nodes);
  }

  /**
   * Returns, for each node that is silent, since when it is.
   * @param areSourcesSettled whether the sources that were opened after a broken channel have responded
   */
  mapSilentNodes(areSourcesSettled: boolean): ReadonlyMap<string, Millis> {
    for (const { id, state } of this.#nodes)
      if (state !== 'unreachable' && (areSourcesSettled || state !== 'running')) this.#unobservedSince.delete(id);
    return new Map(
      this.#nodes.flatMap(({ id, node }) => {
        const since = this.#unobservedSince.get(id) ?? this.#getClock(id)?.silentSince ?? null;
        return since === null ? [] : [[node, since] as const];
      }),
    );
  }

  #getClock(id: string) {
    return this.#nodes.some((node) => node.id === id) ? this.sockets.getForNode(id).clock : null;
  }
}
