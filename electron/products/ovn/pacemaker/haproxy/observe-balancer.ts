import type { EntitiesView, Millis, Observed } from '../../../../../shared/model/lab.ts';
import { quorumOf } from '../../../../../shared/verdict/quorum.ts';
import type { FoundNode } from '../../../../engines/engine.ts';
import { auxiliaryRole } from '../../../../engines/labels.ts';
import { detachedAddresses } from '../../../../nodes/addresses.ts';
import { NodeSockets } from '../../../../nodes/node-sockets.ts';
import type { Observations, ObserveContext, Observer } from '../../../../observe/observer.ts';
import { NodeSources, watchedNodes } from '../../../../observe/node-sources.ts';
import { BalancerSource } from './balancer-source.ts';
import { backendEntities } from './entities.ts';
import type { Backend, BalancerFacts } from './facts.ts';
import { balancerOutage } from './outages.ts';
import { BalancerWarnings } from './warnings.ts';

export interface BalancerSources {
  /** Name of the node, which is also its role (`auxiliaryRole`). */
  readonly node: string;
  readonly backends: readonly Backend[];
  /** The resource whose promoted node must be the only server that is up. */
  readonly resource: string;
  /** Opens the sources of the cluster behind it. */
  readonly behind: (context: ObserveContext) => Observer;
}

/** Observes a lab behind a load balancer: HAProxy's statistics, and the cluster itself. */
export function observeBalancer(context: ObserveContext, sources: BalancerSources): Observer {
  return new BalancerObserver(context, sources);
}

class BalancerObserver implements Observer {
  #node: FoundNode | null = null;
  #sockets: { readonly id: string; readonly of: NodeSockets } | null = null;
  readonly #sources: NodeSources<BalancerSource>;
  readonly #behind: Observer;
  readonly #warnings = new BalancerWarnings(() => this.#changed());
  #still = false;
  #closed = false;

  constructor(
    private readonly context: ObserveContext,
    private readonly sources: BalancerSources,
  ) {
    const { now } = context;
    const onChange = () => this.#changed();
    this.#sources = new NodeSources(
      ({ id, name }) => new BalancerSource({ sockets: this.#socketsOf(id), node: name, now, onChange }),
    );
    this.#behind = sources.behind({ ...context, onChange });
  }

  nodes(nodes: readonly FoundNode[]): void {
    const isBalancer = ({ labels }: FoundNode) => auxiliaryRole(labels) === this.sources.node;
    this.#node = nodes.find(isBalancer) ?? null;
    const watched = this.#node === null ? [] : [this.#node];
    // Report all changes as one. A view in between would show the node in two states.
    this.#still = true;
    this.#sources.set(watchedNodes(watched));
    for (const { node, state } of watched) this.#sources.of(node)?.freeze(state === 'paused');
    this.#behind.nodes(nodes.filter((node) => !isBalancer(node)));
    this.#still = false;
    this.#changed();
  }

  current(): Observations {
    const behind = this.#behind.current();
    const { now } = this.context;
    const facts = this.#facts();
    const { backends, node } = this.sources;
    const observed: Observed = {
      source: 'show stat of HAProxy',
      observedAt: facts.lastAnswerAt,
      answers: facts.answers,
      ...(facts.asking ? { asking: true as const } : {}),
    };
    const databases = behind.databases.map((database) => {
      const backend = backends.find((one) => one.database === database.id);
      const outage = backend === undefined ? null : balancerOutage(facts, backend, quorumOf(database).leader);
      return outage === null ? database : { ...database, outage };
    });
    return {
      ...behind,
      databases,
      entities: joined(behind.entities ?? null, observed, backendEntities(facts, backends)),
      services: new Map([...behind.services, [node, facts.answers ? ['haproxy'] : []]]),
      answers: new Map([...behind.answers, [node, observed]]),
      warnings: [...this.#warnings.of(facts, backends, this.#promoted(behind), now()), ...behind.warnings],
    };
  }

  settled(): boolean {
    const runs = this.#node?.state === 'running';
    const source = this.#sources.of(this.sources.node);
    return (!runs || (source?.asking !== true && source?.late !== true)) && this.#behind.settled();
  }

  awaitsWarnings(): boolean {
    return this.#warnings.waiting || this.#behind.awaitsWarnings?.() === true;
  }

  close(): void {
    this.#closed = true;
    this.#warnings.close();
    this.#sources.close();
    this.#behind.close();
    this.#sockets?.of.close();
  }

  #changed(): void {
    if (!this.#closed && !this.#still) this.context.onChange();
  }

  /** The sockets in the current container of the node. */
  #socketsOf(id: string): NodeSockets {
    if (this.#sockets?.id === id) return this.#sockets.of;
    this.#sockets?.of.close();
    this.#sockets = { id, of: new NodeSockets(this.context.engine, id) };
    this.#sockets.of.patience = this.#node?.timeoutFactor ?? 1;
    return this.#sockets.of;
  }

  #facts(): BalancerFacts {
    const node = this.#node;
    const source = this.#sources.of(this.sources.node);
    return {
      node: this.sources.node,
      state: node?.state ?? null,
      cut: node !== null && detachedAddresses(node).length > 0,
      answers: node?.state === 'running' && source?.answers === true,
      asking: this.#sources.asking(this.sources.node) || (node?.state === 'running' && source?.late === true),
      absent: source?.absent === true,
      lastAnswerAt: source?.lastAnswerAt ?? null,
      stats: source?.backends ?? [],
    };
  }

  #promoted({ entities }: Observations): readonly string[] | null {
    if (entities?.answers !== true) return null;
    const resource = entities.entities.find(({ name }) => name === this.sources.resource);
    return (resource?.on ?? []).filter(({ state }) => state === 'Promoted').map(({ node }) => node);
  }
}

/**
 * Combines the entities of two sources. The result counts as answered if one of them responds. The entities of the
 * other one say themselves that their state is unknown.
 */
function joined(kept: EntitiesView | null, balancer: Observed, own: EntitiesView['entities']): EntitiesView {
  const sources = kept === null ? [balancer] : [kept, balancer];
  const responding = sources.filter(({ answers }) => answers);
  const times = (responding.length > 0 ? responding : sources).flatMap(({ observedAt }): readonly Millis[] =>
    observedAt === null ? [] : [observedAt],
  );
  return {
    source: (responding.length > 0 ? responding : sources).map(({ source }) => source).join(', '),
    observedAt: times.length === 0 ? null : Math.max(...times),
    answers: responding.length > 0,
    entities: [...(kept?.entities ?? []), ...own],
  };
}
