import type { EngineEvent } from '../found.ts';
import type { DockerApi } from './api.ts';
import { inspectNode } from './list.ts';
import { listNetworks } from './networks.ts';
import { label } from '../labels.ts';

/** One line of `GET /events` (Engine API v1.41 SystemEvents). */
interface EventLine {
  readonly Type?: string;
  readonly Action?: string;
  readonly time?: number;
  readonly timeNano?: number;
  readonly Actor?: { readonly ID?: string; readonly Attributes?: Readonly<Record<string, string>> };
}

/**
 * Reported actions of the engine, with the names used here. Podman says `remove` and `died` for `destroy` and `die`.
 */
const actions: Readonly<Record<string, string>> = {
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
  // Only of networks between virtual machines.
  links: 'links',
};

interface Follower {
  readonly onEvent: (event: EngineEvent) => void;
  readonly onEnd: () => void;
}

/** The events of one engine. All followers share one connection, which is open while there are any. */
export class DockerEvents {
  readonly #followers = new Set<Follower>();
  #stream: { readonly accepted: Promise<void>; readonly abort: AbortController } | null = null;

  constructor(private readonly api: DockerApi) {}

  /**
   * Resolves when the engine has accepted the request. Later events are not missed.
   * @throws LabError 'engine/unreachable'
   */
  async follow(onEvent: (event: EngineEvent) => void, onEnd: () => void, signal: AbortSignal): Promise<void> {
    if (signal.aborted) return;
    const follower = { onEvent, onEnd };
    this.#followers.add(follower);
    signal.addEventListener('abort', () => this.#leave(follower), { once: true });
    try {
      await this.#open();
    } catch (error) {
      this.#leave(follower);
      throw error;
    }
  }

  #open(): Promise<void> {
    if (this.#stream !== null) return this.#stream.accepted;
    const abort = new AbortController();
    const send = (event: EngineEvent) => {
      for (const follower of [...this.#followers]) follower.onEvent(event);
    };
    const end = () => {
      this.#stream = null;
      const followers = [...this.#followers];
      this.#followers.clear();
      for (const follower of followers) follower.onEnd();
    };
    this.#stream = { accepted: followEvents(this.api, send, end, abort.signal), abort };
    return this.#stream.accepted;
  }

  #leave(follower: Follower): void {
    if (!this.#followers.delete(follower) || this.#followers.size > 0) return;
    this.#stream?.abort.abort();
    this.#stream = null;
  }
}

/**
 * Follows `/events` until the signal fires or the connection ends. Resolves when the engine has accepted the request.
 * Network events have no labels, so their lab is looked up. `connect` and `disconnect` are reported as events of the
 * node.
 */
async function followEvents(
  api: DockerApi,
  onEvent: (event: EngineEvent) => void,
  onEnd: () => void,
  signal: AbortSignal,
): Promise<void> {
  // dockerode's `getEvents` has no type for the names of Podman's actions.
  const stream = await api.stream({
    method: 'GET',
    path: '/events',
    // A label filter would drop all network events. Filtering by action leaves out events of execs: every command
    // causes some.
    query: { filters: { type: ['container', 'network'], event: Object.keys(actions) } },
    what: 'follow events',
    signal,
  });
  const names = new Names(api);
  await names.addNetworks();
  const stop = () => stream.destroy();
  signal.addEventListener('abort', stop, { once: true });
  // One at a time, so that events stay in order although some need a lookup.
  let queue = Promise.resolve();
  let rest = '';
  stream.setEncoding('utf8');
  stream.on('data', (text: string) => {
    const lines = (rest + text).split('\n');
    rest = lines.pop() ?? '';
    for (const line of lines) {
      if (line.trim() === '') continue;
      queue = queue.then(async () => {
        const event = await readEvent(JSON.parse(line) as EventLine, names);
        if (event !== null && !signal.aborted) onEvent(event);
      });
    }
  });
  stream.on('error', stop);
  stream.once('close', () => {
    signal.removeEventListener('abort', stop);
    if (!signal.aborted) void queue.then(onEnd, onEnd);
  });
}

async function readEvent(line: EventLine, names: Names): Promise<EngineEvent | null> {
  const id = line.Actor?.ID ?? '';
  const attributes = line.Actor?.Attributes ?? {};
  const action = actions[line.Action ?? ''];
  if (action === undefined || id === '') return null;
  const at = line.timeNano === undefined ? (line.time ?? 0) * 1000 : Math.floor(line.timeNano / 1e6);
  if (line.Type === 'network') {
    if (action === 'connect' || action === 'disconnect') {
      // Docker has the node in an attribute, Podman has it as the id.
      const node = await names.node(attributes['container'] ?? id);
      return node && { at, kind: 'node', action, ...node, exitCode: null };
    }
    const name = attributes['name'] ?? '';
    const lab = await names.network(name, action === 'destroy');
    return lab === null ? null : { at, kind: 'network', action, lab, name, id, exitCode: null };
  }
  const faulty = attributes[label.links] === undefined ? undefined : attributes[label.sidecarOf];
  if (faulty !== undefined && action !== 'kill' && action !== 'stop')
    return { at, kind: 'network', action: 'links', lab: faulty, name: attributes['name'] ?? '', id, exitCode: null };
  const lab = attributes[label.lab];
  if (lab === undefined || lab === '') return null;
  const name = attributes[label.node] ?? attributes['name'] ?? '';
  names.addNode(id, lab, name, action === 'destroy');
  const code = action === 'die' ? (attributes['exitCode'] ?? attributes['containerExitCode']) : undefined;
  return { at, kind: 'node', action, lab, name, id, exitCode: code === undefined ? null : Number(code) };
}

/**
 * Maps container ids and network names to their labs. Filled from passing events, and from the engine when something is
 * unknown.
 */
class Names {
  private readonly nodes = new Map<string, { readonly lab: string; readonly name: string; readonly id: string }>();
  private readonly networks = new Map<string, string>();

  constructor(private readonly api: DockerApi) {}

  addNode(id: string, lab: string, name: string, gone: boolean): void {
    if (gone) this.nodes.delete(id);
    else this.nodes.set(id, { lab, name, id });
  }

  async node(id: string): Promise<{ readonly lab: string; readonly name: string; readonly id: string } | null> {
    const known = this.nodes.get(id);
    if (known !== undefined || id === '') return known ?? null;
    const node = await inspectNode(this.api, id).catch(() => null);
    if (node !== null) this.addNode(node.id, node.lab, node.node, false);
    return this.nodes.get(id) ?? null;
  }

  async addNetworks(): Promise<void> {
    for (const network of await listNetworks(this.api)) this.networks.set(network.name, network.lab);
  }

  async network(name: string, gone: boolean): Promise<string | null> {
    if (!this.networks.has(name) && !gone) await this.addNetworks().catch(() => undefined);
    const lab = this.networks.get(name) ?? null;
    if (gone) this.networks.delete(name);
    return lab;
  }
}
