import type { EngineEvent } from '../found-resources.ts';
import type { DockerApi } from './api.ts';
import { inspectNode } from './list.ts';
import { listLabelledNetworks, removeLeftovers } from './networks.ts';
import { clientPurpose, labelKeys } from '../labels.ts';

/** One line of `GET /events` (Engine API v1.41 SystemEvents). */
interface EventLine {
  readonly Type?: string;
  readonly Action?: string;
  readonly time?: number;
  readonly timeNano?: number;
  readonly Actor?: { readonly ID?: string; readonly Attributes?: Readonly<Record<string, string>> };
}

/**
 * Maps the actions that Docker and Podman report to those of `EngineEvent`. Podman says `remove` for `destroy`, and
 * `died` for `die`.
 */
const actionsByDockerAction: Readonly<Record<string, string>> = {
  create: 'create',
  start: 'start',
  die: 'die',
  died: 'die',
  kill: 'kill',
  stop: 'stop',
  pause: 'pause',
  unpause: 'unpause',
  destroy: 'destroy',
  remove: 'destroy',
  oom: 'oom',
  connect: 'connect',
  disconnect: 'disconnect',
  // Only Quorate's engine for virtual machines, which also serves this API, reports this action.
  links: 'links',
};

interface Subscriber {
  readonly onEvent: (event: EngineEvent) => void;
  readonly onEnd: () => void;
}

/**
 * The event stream of a Docker-compatible engine. All subscribers share one connection, which stays open while there
 * are any.
 */
export class DockerEvents {
  readonly #subscribers = new Set<Subscriber>();
  #stream: { readonly whenAccepted: Promise<void>; readonly controller: AbortController } | null = null;

  constructor(private readonly api: DockerApi) {}

  /**
   * Subscribes to events. Resolves when the engine has accepted the request, after which no event is missed.
   * @throws LabError 'engine/unreachable'
   */
  async follow(onEvent: (event: EngineEvent) => void, onEnd: () => void, signal: AbortSignal): Promise<void> {
    if (signal.aborted) return;
    const subscriber = { onEvent, onEnd };
    this.#subscribers.add(subscriber);
    signal.addEventListener('abort', () => this.#unsubscribe(subscriber), { once: true });
    try {
      await this.#ensureStreamOpen();
    } catch (error) {
      this.#unsubscribe(subscriber);
      throw error;
    }
  }

  #ensureStreamOpen(): Promise<void> {
    if (this.#stream !== null) return this.#stream.whenAccepted;
    const controller = new AbortController();
    const broadcast = (event: EngineEvent) => {
      for (const subscriber of [...this.#subscribers]) subscriber.onEvent(event);
    };
    const endSubscriptions = () => {
      this.#stream = null;
      const subscribers = [...this.#subscribers];
      this.#subscribers.clear();
      for (const subscriber of subscribers) subscriber.onEnd();
    };
    this.#stream = { whenAccepted: followEvents(this.api, broadcast, endSubscriptions, controller.signal), controller };
    return this.#stream.whenAccepted;
  }

  #unsubscribe(subscriber: Subscriber): void {
    if (!this.#subscribers.delete(subscriber) || this.#subscribers.size > 0) return;
    this.#stream?.controller.abort();
    this.#stream = null;
  }
}

/**
 * Reports the events of labs from `/events`, until the signal aborts or the connection closes. Resolves when the engine
 * has accepted the request.
 */
async function followEvents(
  api: DockerApi,
  onEvent: (event: EngineEvent) => void,
  onEnd: () => void,
  signal: AbortSignal,
): Promise<void> {
  // This is a raw request, because the types of dockerode's `getEvents` do not allow the names of Podman's actions.
  const stream = await api.stream({
    method: 'GET',
    path: '/events',
    // A label filter would drop all network events. Filtering by action excludes exec events, which every command
    // causes.
    query: { filters: { type: ['container', 'network'], event: Object.keys(actionsByDockerAction) } },
    purpose: 'follow events',
    signal,
  });
  const labCache = new LabLookupCache(api);
  const networksLoaded = labCache.loadNetworks();
  const stop = () => stream.destroy();
  signal.addEventListener('abort', stop, { once: true });
  // Events are processed sequentially, so that they stay in order although some need a lookup. The stream is read at
  // once, since it can break during the listing, as it does while Docker Desktop wakes up.
  let queue = networksLoaded.catch(() => undefined);
  let partialLine = '';
  stream.setEncoding('utf8');
  stream.on('data', (text: string) => {
    const lines = (partialLine + text).split('\n');
    partialLine = lines.pop() ?? '';
    for (const line of lines) {
      if (line.trim() === '') continue;
      queue = queue.then(async () => {
        const event = await toEngineEvent(JSON.parse(line) as EventLine, labCache);
        if (event !== null && !signal.aborted) onEvent(event);
      });
    }
  });
  stream.on('error', stop);
  stream.once('close', () => {
    signal.removeEventListener('abort', stop);
    const end = () => signal.aborted || onEnd();
    // If the listing fails, its error tells the caller instead.
    void networksLoaded.then(
      () => queue.then(end, end),
      () => undefined,
    );
  });
  if (signal.aborted) stop();
  await networksLoaded;
}

/**
 * Converts a line of the event stream into an event of a lab, or returns null if it concerns no lab. The cases, in
 * order: a node joins or leaves a network, a network changes, a link fault sidecar or a client node changes,
 * a node changes.
 */
async function toEngineEvent(line: EventLine, labCache: LabLookupCache): Promise<EngineEvent | null> {
  const id = line.Actor?.ID ?? '';
  const attributes = line.Actor?.Attributes ?? {};
  const action = actionsByDockerAction[line.Action ?? ''];
  if (action === undefined || id === '') return null;
  const at = line.timeNano === undefined ? (line.time ?? 0) * 1000 : Math.floor(line.timeNano / 1e6);
  if (line.Type === 'network') {
    if (action === 'connect' || action === 'disconnect') {
      // The node's id is in an attribute on Docker, and is the actor's id on Podman.
      const node = await labCache.findNode(attributes['container'] ?? id);
      return node === null ? null : { at, kind: 'node', action, ...node, exitCode: null };
    }
    const name = attributes['name'] ?? '';
    const lab = await labCache.findLabOfNetwork(name, action === 'destroy');
    return lab === null ? null : { at, kind: 'network', action, lab, name, id, exitCode: null };
  }
  // Link faults and client nodes are listed with the networks, so the events of their containers count as those of a
  // network. `kill` and `stop` are skipped, because the container's exit has its own event.
  const isListedWithNetworks =
    attributes[labelKeys.linkFaults] !== undefined || attributes[labelKeys.sidecar] === clientPurpose;
  const sidecarLab = isListedWithNetworks ? attributes[labelKeys.sidecarLab] : undefined;
  if (sidecarLab !== undefined && action !== 'kill' && action !== 'stop')
    return {
      at,
      kind: 'network',
      action: 'links',
      lab: sidecarLab,
      name: attributes['name'] ?? '',
      id,
      exitCode: null,
    };
  const lab = attributes[labelKeys.lab];
  if (lab === undefined || lab === '') return null;
  const name = attributes[labelKeys.node] ?? attributes['name'] ?? '';
  labCache.updateNode(id, lab, name, action === 'destroy');
  const exitCodeText = action === 'die' ? (attributes['exitCode'] ?? attributes['containerExitCode']) : undefined;
  return {
    at,
    kind: 'node',
    action,
    lab,
    name,
    id,
    exitCode: exitCodeText === undefined ? null : Number(exitCodeText),
  };
}

/**
 * A cache that finds the lab of a container id or a network name, since network events carry no labels. It is filled
 * from events, and from the engine on a miss.
 */
class LabLookupCache {
  private readonly nodesById = new Map<string, { readonly lab: string; readonly name: string; readonly id: string }>();
  private readonly labsByNetwork = new Map<string, string>();

  constructor(private readonly api: DockerApi) {}

  updateNode(id: string, lab: string, name: string, isDestroyed: boolean): void {
    if (isDestroyed) this.nodesById.delete(id);
    else this.nodesById.set(id, { lab, name, id });
  }

  async findNode(id: string): Promise<{ readonly lab: string; readonly name: string; readonly id: string } | null> {
    const cached = this.nodesById.get(id);
    if (cached !== undefined || id === '') return cached ?? null;
    const node = await inspectNode(this.api, id).catch(() => null);
    if (node !== null) this.updateNode(node.id, node.lab, node.node, /* isDestroyed */ false);
    return this.nodesById.get(id) ?? null;
  }

  /** Each connection to the engine begins with this, also after the restart that makes leftovers removable. */
  async loadNetworks(): Promise<void> {
    const found = await listLabelledNetworks(this.api);
    for (const network of Object.values(found).flat()) this.labsByNetwork.set(network.name, network.lab);
    await removeLeftovers(this.api, found);
  }

  async findLabOfNetwork(name: string, isDestroyed: boolean): Promise<string | null> {
    if (!this.labsByNetwork.has(name) && !isDestroyed) await this.loadNetworks().catch(() => undefined);
    const lab = this.labsByNetwork.get(name) ?? null;
    if (isDestroyed) this.labsByNetwork.delete(name);
    return lab;
  }
}
