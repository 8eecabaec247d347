import { LabError } from '../../../../shared/errors.ts';
import type { NodeAccess } from '../../../engines/node-access.ts';
import type { Engine } from '../../../engines/engine.ts';
import { buildKnownLinks, getLinkTimeoutFactor } from '../../../core/labs/found-links.ts';
import { endOfFile } from '../../../engines/nodes/byte-stream.ts';
import { LabSockets } from '../../../engines/nodes/lab-sockets.ts';
import type { NodeSockets } from '../../../engines/nodes/node-sockets.ts';
import type { ClientNode, TestClient } from '../../../core/recipes/test-client.ts';
import { ConditionWaiter, type Cancellable } from '../condition-waiter.ts';
import { defaultWriteIntervalMs } from '../write-history.ts';
import { findWrittenDatabase, requireNodeContainer, listReplicaNodes, type TrialLab } from '../trial-lab.ts';
import { ChannelWatch } from './channel-watch.ts';
import { NodeClient } from './node-client.ts';
import { SeriesWriter, type WriterOptions } from './writer.ts';

/** How long to wait for the writes that are in flight when the clients stop. */
const pendingWritesTimeoutMs = 20_000;

/** What the test clients of a trial need to reach their lab. */
export interface TrialClientsDependencies {
  /** The trial's id, from `createSeriesPrefix`. It is part of each row that the clients write. */
  readonly id: string;
  readonly lab: string;
  /** The nodes that get a {@link NodeClient}. */
  readonly nodes: readonly string[];
  /** Creates the recipe's test client on a node. */
  readonly createClient: (node: string) => TestClient;
  /** Creates a watch of the channel to a node. It has yet to be started, and `closeRelays` closes it. */
  readonly createChannelWatch: (node: string) => ChannelWatch;
  /** The timeout factors for a slow engine, and for impaired links. */
  readonly timeoutFactors: { readonly engine: number; readonly links: number };
  /** Closes the relays that the clients connect through. */
  readonly closeRelays: () => void;
}

/**
 * The test clients of a trial, of two kinds. A {@link SeriesWriter} follows the leader, and so measures the duration of
 * a failover. A {@link NodeClient} is pinned to the server on its node, so each side of a partition has one, which
 * exposes writes that an isolated server acknowledges and later loses.
 */
export class TrialClients {
  /** Lets callers wait for a condition, which is checked again whenever a writer gets a response. */
  readonly waiter = new ConditionWaiter(defaultWriteIntervalMs);
  /** The pinned client of each node. */
  readonly nodeClients: readonly NodeClient[];
  readonly #writers: SeriesWriter[] = [];

  constructor(readonly dependencies: TrialClientsDependencies) {
    const seriesByNode = new Map(dependencies.nodes.map((node, index) => [node, `${dependencies.id}.${index + 1}`]));
    this.nodeClients = dependencies.nodes.map(
      (node) => new NodeClient({ node, seriesByNode, createClient: () => dependencies.createClient(node) }),
    );
  }

  get writers(): readonly SeriesWriter[] {
    return this.#writers;
  }

  /** The name of each client's series. */
  get seriesNames(): readonly string[] {
    return this.#allClients.map(({ series }) => series);
  }

  /**
   * The name of a series that is only used to test whether a server accepts writes: only the row that registers the
   * series is inserted.
   */
  get probeSeries(): string {
    return `${this.dependencies.id}.look`;
  }

  /** Whether any client has sent a write that can still be acknowledged. */
  get hasPendingWrites(): boolean {
    return this.#allClients.some(({ history }) => history.pendingWrites.length > 0);
  }

  /**
   * The milliseconds between two writes of a writer. It grows with the links' timeout factor, because writes that are
   * sent faster than one round trip would queue up. A factor of 1 gives the default interval, 2 gives four times that,
   * and 3 seven times.
   */
  get writeIntervalMs(): number {
    return defaultWriteIntervalMs + (this.dependencies.timeoutFactors.links - 1) * 3 * defaultWriteIntervalMs;
  }

  /** Scales a timeout for this lab's engine and links. */
  scaleTimeout(timeoutMs: number): number {
    return timeoutMs * this.dependencies.timeoutFactors.engine * this.dependencies.timeoutFactors.links;
  }

  /**
   * Adds a writer that has not connected yet. The first writer's series is the trial's id, and later ones get `ID.w1`
   * and so on.
   */
  addWriter(node: string, onServer: WriterOptions['onServerEvent'] = () => undefined): SeriesWriter {
    const { id, createClient, createChannelWatch } = this.dependencies;
    const writer = new SeriesWriter({
      node,
      series: this.#writers.length === 0 ? id : `${id}.w${this.#writers.length}`,
      client: createClient(node),
      channel: createChannelWatch(node),
      writeIntervalMs: this.writeIntervalMs,
      onChange: () => this.waiter.notify(),
      onServerEvent: onServer,
    });
    this.#writers.push(writer);
    return writer;
  }

  /** Stops sending writes. The connections stay open, so that the rows can be read and removed. */
  stop(): void {
    for (const client of this.#allClients) client.stopWriting();
  }

  /**
   * Stops the clients, and waits for the results of the pending writes.
   * @throws LabError 'step/timeout' | 'cancelled'
   */
  async stopAndAwaitPendingWrites(task: Cancellable): Promise<void> {
    this.stop();
    const describeUnmet = () => 'Some writes have no response yet.';
    await this.waiter.waitUntil(
      task,
      this.scaleTimeout(pendingWritesTimeoutMs),
      describeUnmet,
      () => !this.hasPendingWrites,
    );
  }

  close(): void {
    for (const client of this.#allClients) client.close();
    this.dependencies.closeRelays();
  }

  get #allClients(): readonly (SeriesWriter | NodeClient)[] {
    return [...this.#writers, ...this.nodeClients];
  }
}

/**
 * The {@link LabSockets} of a trial, addressed by node name so that they keep working after a node's container is
 * replaced.
 */
export class TrialSockets {
  /** The new container id of each node whose container an upgrade has replaced. */
  readonly replacedContainerIds = new Map<string, string>();
  readonly #socketsByNodeName: LabSockets;
  readonly #channelWatches: { readonly node: string; readonly watch: ChannelWatch }[] = [];

  constructor(
    engine: NodeAccess,
    private readonly lab: Pick<TrialLab, 'resources'>,
  ) {
    this.#socketsByNodeName = new LabSockets({
      attach: (node, ...rest) => {
        // A node that has had a relay only gets another if the connection to the first has broken.
        this.recordBreak(node);
        return engine.attach(this.getContainerId(node), ...rest);
      },
    });
  }

  /** Returns the engine's id of a node's current container. */
  getContainerId(node: string): string {
    return this.replacedContainerIds.get(node) ?? requireNodeContainer(this.lab, node).id;
  }

  /** Returns the sockets that connect from inside a node. @throws LabError if the lab has no such node */
  forNode(node: string): NodeSockets {
    return this.#socketsByNodeName.getForNode(requireNodeContainer(this.lab, node).node);
  }

  /** Creates a watch that pings a node through its relay, behind the requests of the node's clients. */
  createChannelWatch(node: string, timeoutFactor: number): ChannelWatch {
    const sockets = this.forNode(node);
    const ping = () =>
      new Promise<boolean>((resolve) => sockets.open('file:/dev/null').onClose((why) => resolve(why === endOfFile)));
    const watch = new ChannelWatch(ping, timeoutFactor);
    this.#channelWatches.push({ node, watch });
    return watch;
  }

  /** Tells the watches of a node that the engine has broken or refused a connection to it. */
  recordBreak(node: string): void {
    for (const one of this.#channelWatches) if (one.node === node) one.watch.recordBreak();
  }

  close(): void {
    for (const { watch } of this.#channelWatches) watch.close();
    this.#socketsByNodeName.close();
  }
}

/** Creates the test clients for a trial in a lab. They connect lazily, on first use. */
export function createTrialClients(
  engine: NodeAccess & Pick<Engine, 'traits'>,
  lab: TrialLab,
  { id, nodes }: Pick<TrialClientsDependencies, 'id' | 'nodes'>,
  sockets = new TrialSockets(engine, lab),
): TrialClients {
  const { request, subnets, canary, resources } = lab;
  const linkTimeoutFactor = getLinkTimeoutFactor(buildKnownLinks(resources), canary.linkDelayFactor);
  const replicaNodes = [...new Set([...listReplicaNodes(lab), ...nodes])].toSorted();
  const replicas = findWrittenDatabase(lab, lab.view)?.replicas ?? [];
  const replicaAddresses = new Map(
    replicas.flatMap(({ node, address }) => (address === null ? [] : [[node, address]])),
  );
  const clientAddresses = new Map(
    replicas.flatMap(({ node, clientAddress }) => (clientAddress === undefined ? [] : [[node, clientAddress]])),
  );
  const exec: ClientNode['exec'] = async (node, argv, options) => {
    const container = requireNodeContainer(lab, node);
    const timeoutMs = options.timeoutMs * (container.timeoutFactor ?? 1);
    return engine.exec(sockets.getContainerId(node), argv, { ...options, timeoutMs }).catch((error: unknown) => {
      if (error instanceof LabError && error.code.startsWith('engine/')) sockets.recordBreak(node);
      throw error;
    });
  };
  const engineTimeoutFactor = engine.traits.timeoutFactor ?? 1;
  return new TrialClients({
    id,
    lab: request.name,
    nodes,
    createClient: (node) =>
      canary.createClient({
        request,
        subnets,
        replicaNodes,
        replicaAddresses,
        clientAddresses,
        node,
        sockets: sockets.forNode(node),
        exec,
        timeoutFactor: linkTimeoutFactor,
      }),
    createChannelWatch: (node) => sockets.createChannelWatch(node, engineTimeoutFactor),
    timeoutFactors: { engine: engineTimeoutFactor, links: linkTimeoutFactor },
    closeRelays: () => sockets.close(),
  });
}
