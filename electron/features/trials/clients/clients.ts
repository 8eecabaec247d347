import type { NodeAccess } from '../../../engines/node-access.ts';
import type { Engine } from '../../../engines/engine.ts';
import { linksOf, timeoutFactorOf } from '../../../core/labs/found-links.ts';
import { LabSockets } from '../../../engines/nodes/lab-sockets.ts';
import type { NodeSockets } from '../../../engines/nodes/node-sockets.ts';
import type { ClientNode, TestClient } from '../../../core/recipes/test-client.ts';
import { Changes, type Waiting } from '../changes.ts';
import { usualPace } from '../history.ts';
import { foundNode, holdersIn, type TrialLab } from '../trial-lab.ts';
import { NodeClient } from './node-client.ts';
import { Writer, type WriterOptions } from './writer.ts';

/** Milliseconds for the writes that are on their way when the clients stop. */
const lastWrites = 20_000;

/** How the clients of a trial reach their lab. */
export interface ClientParts {
  /** The trial's name from `newSeries`. It is in each row. */
  readonly id: string;
  readonly lab: string;
  /** The nodes that get a {@link NodeClient}. */
  readonly nodes: readonly string[];
  /** Creates the recipe's test client on a node. */
  readonly on: (node: string) => TestClient;
  /** How many times as long as usual a request may take, because of the engine and of slow links. */
  readonly factors: { readonly engine: number; readonly links: number };
  /** Ends the commands through which they connect. */
  readonly release: () => void;
}

/**
 * The clients of a trial. A {@link Writer} follows the leader, and so times a failover. A {@link NodeClient} stays with
 * its server, so both sides of a cut have one, and it finds the writes that a cut-off server acknowledges.
 */
export class Clients {
  /** Is notified of each response to a writer. */
  readonly changes = new Changes(usualPace);
  readonly onNodes: readonly NodeClient[];
  readonly #writers: Writer[] = [];

  constructor(readonly parts: ClientParts) {
    const series = new Map(parts.nodes.map((node, index) => [node, `${parts.id}.${index + 1}`]));
    this.onNodes = parts.nodes.map((node) => new NodeClient({ node, series, client: () => parts.on(node) }));
  }

  get writers(): readonly Writer[] {
    return this.#writers;
  }

  /** The series of each client. */
  get series(): readonly string[] {
    return this.#all.map(({ series }) => series);
  }

  /** A series without writes. Its mark shows that a server accepts any. */
  get probe(): string {
    return `${this.parts.id}.look`;
  }

  /** Whether a write was sent that can still be acknowledged. */
  get areWaiting(): boolean {
    return this.#all.some(({ history }) => history.waiting.length > 0);
  }

  /**
   * Milliseconds between two writes of a writer. Writes that follow each other faster than a round trip would queue up.
   */
  get pace(): number {
    return usualPace + (this.parts.factors.links - 1) * 3 * usualPace;
  }

  /** A limit in ms for this lab. */
  limit(ms: number): number {
    return ms * this.parts.factors.engine * this.parts.factors.links;
  }

  /** Adds a writer that has not connected yet. */
  addWriter(node: string, onServer: WriterOptions['onServer'] = () => undefined): Writer {
    const { id, on } = this.parts;
    const writer = new Writer({
      node,
      series: this.#writers.length === 0 ? id : `${id}.w${this.#writers.length}`,
      client: on(node),
      pace: this.pace,
      onChange: () => this.changes.notify(),
      onServer,
    });
    this.#writers.push(writer);
    return writer;
  }

  /** Sends no more writes. The connections stay open to read the rows, and to remove them. */
  stop(): void {
    for (const client of this.#all) client.stop();
  }

  /** Stops, and waits for the results of the writes that were sent. @throws LabError 'step/timeout' | 'cancelled' */
  async finish(task: Waiting): Promise<void> {
    this.stop();
    const unmet = () => 'Some writes have no response yet.';
    await this.changes.until(task, this.limit(lastWrites), unmet, () => !this.areWaiting);
  }

  close(): void {
    for (const client of this.#all) client.close();
    this.parts.release();
  }

  get #all(): readonly (Writer | NodeClient)[] {
    return [...this.#writers, ...this.onNodes];
  }
}

/** The {@link LabSockets} of a trial by node name. They follow a node into its new container. */
export class TrialSockets {
  /** By node: its container, if an upgrade has replaced the first one. */
  readonly replaced = new Map<string, string>();
  readonly #byName: LabSockets;

  constructor(
    engine: NodeAccess,
    private readonly lab: Pick<TrialLab, 'found'>,
  ) {
    this.#byName = new LabSockets({ attach: (node, ...rest) => engine.attach(this.containerOf(node), ...rest) });
  }

  /** The engine's id of the container that a node has now. */
  containerOf(node: string): string {
    return this.replaced.get(node) ?? foundNode(this.lab, node).id;
  }

  /** @throws LabError if the lab has no such node */
  of(node: string): NodeSockets {
    return this.#byName.of(foundNode(this.lab, node).node);
  }

  close(): void {
    this.#byName.close();
  }
}

/** The clients of a lab. None connects before it is used. */
export function openClients(
  engine: NodeAccess & Pick<Engine, 'traits'>,
  lab: TrialLab,
  { id, nodes }: Pick<ClientParts, 'id' | 'nodes'>,
  sockets = new TrialSockets(engine, lab),
): Clients {
  const { request, subnets, canary, found } = lab;
  const timeoutFactor = timeoutFactorOf(linksOf(found), canary.linkWeight);
  const holders = [...new Set([...holdersIn(lab), ...nodes])].toSorted();
  const exec: ClientNode['exec'] = async (node, words, options) => {
    const there = foundNode(lab, node);
    return engine.exec(sockets.containerOf(node), words, {
      ...options,
      timeout: options.timeout * (there.timeoutFactor ?? 1),
    });
  };
  return new Clients({
    id,
    lab: request.name,
    nodes,
    on: (node) =>
      canary.client({ request, subnets, nodes: holders, node, sockets: sockets.of(node), exec, timeoutFactor }),
    factors: { engine: engine.traits.timeoutFactor ?? 1, links: timeoutFactor },
    release: () => sockets.close(),
  });
}
