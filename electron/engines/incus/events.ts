import type { WebSocket } from 'ws';
import { LabError } from '../../../shared/errors.ts';
import type { EngineEvent, FoundNode } from '../found-resources.ts';
import { labelKeys } from '../labels.ts';
import type { HostWatch } from './host-watch.ts';
import type { IncusApi } from './api.ts';
import { readAddressesByNetwork } from './instance.ts';
import { findRecord, listRecords, type IncusRecord } from './records.ts';

/**
 * The fields of an Incus lifecycle event that Quorate uses. See `Event` and `EventLifecycle` in Incus'
 * shared/api/event.go.
 */
interface LifecycleEvent {
  readonly type: string;
  readonly timestamp: string;
  readonly metadata: {
    /** E.g. `instance-started`. */
    readonly action: string;
    /** E.g. `/1.0/instances/ovn-raft-1-node-1?project=anna`. */
    readonly source: string;
    /** Who requested the action; absent if an instance exited by itself. */
    readonly requestor?: object | null;
  };
}

/**
 * Maps Incus lifecycle actions to the actions of `EngineEvent`, which are modelled on Docker's. A kill yields `kill`
 * and `die`, and a shutdown yields `die` and `stop`.
 */
const engineActionsByIncusAction: Readonly<Record<string, readonly string[]>> = {
  'instance-created': ['create'],
  'instance-started': ['start'],
  'instance-restarted': ['die', 'start'],
  'instance-paused': ['pause'],
  'instance-resumed': ['unpause'],
  'instance-stopped': ['kill', 'die'],
  'instance-shutdown': ['die', 'stop'],
  'instance-deleted': ['destroy'],
};

/** The sources from which engine events are derived. */
export interface IncusEventSources {
  readonly api: IncusApi;
  readonly hosts: HostWatch;
  /** Returns the current state of a node; see `Engine.inspectNode`. */
  readonly inspectNode: (id: string) => Promise<FoundNode | null>;
}

/**
 * Reports the lifecycle events of the whole Incus cluster, and outages of its hosts, until the signal aborts or the
 * connection closes. Resolves once the subscription is active.
 *
 * An Incus event names only an instance or a profile. The lab is looked up in the *record* of that name: an Incus
 * profile in which Quorate stores the labels of a node, a network or a node's link faults.
 */
export async function followIncusEvents(
  { api, hosts, inspectNode }: IncusEventSources,
  onEvent: (event: EngineEvent) => void,
  onEnd: () => void,
  signal: AbortSignal,
): Promise<void> {
  if (signal.aborted) return;
  const socket = await api.openSocket('/events', { type: 'lifecycle' }, 'follow events');
  const records = new Map<string, IncusRecord>();
  for (const record of await listRecords(api)) records.set(record.name, record);
  const translator = new IncusEventTranslator(api, records, inspectNode);
  // Events are processed sequentially, so that they stay in order although some need a request.
  let queue = Promise.resolve();
  const enqueue = (produceEvents: () => Promise<readonly EngineEvent[]>) => {
    queue = queue.then(async () => {
      try {
        const events = await produceEvents();
        if (!signal.aborted) events.forEach(onEvent);
      } catch (error) {
        if (!(error instanceof LabError)) throw error;
        // This triggers `onEnd`, after which the caller lists everything again and finds what was missed.
        socket.terminate();
      }
    });
  };
  socket.on('message', (data: Buffer) =>
    enqueue(() => translator.translateLifecycleEvent(JSON.parse(data.toString()) as LifecycleEvent)),
  );
  const unsubscribeHosts = hosts.follow((host, isOnline) =>
    enqueue(() => Promise.resolve(translator.translateHostChange(host, isOnline))),
  );
  const stop = () => socket.terminate();
  signal.addEventListener('abort', stop, { once: true });
  if (signal.aborted) stop();
  whenClosed(socket, () => {
    unsubscribeHosts();
    signal.removeEventListener('abort', stop);
    if (!signal.aborted) void queue.then(onEnd, onEnd);
  });
}

function whenClosed(socket: WebSocket, onClosed: () => void): void {
  if (socket.readyState === socket.CLOSED) onClosed();
  else socket.once('close', onClosed);
}

/** Translates Incus lifecycle events into `EngineEvent`s. */
export class IncusEventTranslator {
  /** The networks that each node was last seen attached to, by instance name. */
  readonly #networksByInstance = new Map<string, readonly string[]>();

  /** @param records the known records by name, which this class uses as its cache */
  constructor(
    private readonly api: IncusApi,
    private readonly records: Map<string, IncusRecord>,
    private readonly inspectNode: (id: string) => Promise<FoundNode | null>,
  ) {}

  /** Translates one event of an instance or a profile. Returns no events for objects that are not Quorate's. */
  async translateLifecycleEvent({ type, timestamp, metadata }: LifecycleEvent): Promise<readonly EngineEvent[]> {
    const [, collection, name = ''] = /^\/1\.0\/(instances|profiles)\/([^/?]+)/.exec(metadata?.source ?? '') ?? [];
    if (type !== 'lifecycle' || collection === undefined) return [];
    const { action, requestor } = metadata;
    const at = Date.parse(timestamp);
    if (collection === 'profiles') return this.#translateProfileEvent(name, action, at);
    const isCreated = action === 'instance-created';
    // A new instance may reuse a name, so its cached record could be outdated.
    const cachedRecord = isCreated ? null : this.records.get(name);
    const record = cachedRecord ?? (await this.#fetchRecord(name));
    if (record?.kind !== 'node') return [];
    if (action === 'instance-updated') return this.#translateInstanceUpdate(record, at);
    const engineActions = engineActionsByIncusAction[action] ?? [];
    // Omit `stop` for a node that exited by itself.
    const wasRequested = requestor !== undefined && requestor !== null;
    const reportedActions = engineActions.filter((engineAction) => engineAction !== 'stop' || wasRequested);
    if (isCreated) this.#networksByInstance.delete(name);
    if (action === 'instance-deleted') {
      this.records.delete(name);
      this.#networksByInstance.delete(name);
    }
    return reportedActions.map((engineAction) => buildNodeEvent(record, engineAction, at));
  }

  /** Returns the events for the nodes of a host that was lost or is back. */
  translateHostChange(host: string, isOnline: boolean): readonly EngineEvent[] {
    return [...this.records.values()]
      .filter(({ kind, facts }) => kind === 'node' && facts['host'] === host)
      .map((record) => buildNodeEvent(record, isOnline ? 'reachable' : 'unreachable', Date.now()));
  }

  /**
   * Derives `connect` and `disconnect` events from an instance update by comparing its networks, since Incus does not
   * say what changed.
   */
  async #translateInstanceUpdate(record: IncusRecord, at: number): Promise<readonly EngineEvent[]> {
    const node = await this.inspectNode(record.facts['id'] ?? '');
    const currentNetworks = node?.attachedNetworks.map(({ network }) => network);
    if (currentNetworks === undefined) return [];
    const previousNetworks =
      this.#networksByInstance.get(record.name) ?? Object.keys(readAddressesByNetwork(record.labels));
    this.#networksByInstance.set(record.name, currentNetworks);
    const leftNetworks = previousNetworks.filter((network) => !currentNetworks.includes(network));
    const joinedNetworks = currentNetworks.filter((network) => !previousNetworks.includes(network));
    return [
      ...leftNetworks.map(() => buildNodeEvent(record, 'disconnect', at)),
      ...joinedNetworks.map(() => buildNodeEvent(record, 'connect', at)),
    ];
  }

  /** Translates an event of a profile. Only the records of networks and of link faults yield events. */
  async #translateProfileEvent(name: string, action: string, at: number): Promise<readonly EngineEvent[]> {
    const isDeleted = action === 'profile-deleted';
    const record = this.records.get(name) ?? (isDeleted ? null : await this.#fetchRecord(name));
    // A node's record stays cached until the event for the deletion of its instance.
    if (isDeleted && record?.kind !== 'node') this.records.delete(name);
    const lab = record?.labels[labelKeys.lab] ?? '';
    if (record?.kind === 'links')
      return [{ at, kind: 'network', action: 'links', lab, name, id: name, exitCode: null }];
    const isCreatedOrDeleted = isDeleted || action === 'profile-created';
    if (record?.kind !== 'network' || !isCreatedOrDeleted) return [];
    return [{ at, kind: 'network', action: isDeleted ? 'destroy' : 'create', lab, name, id: name, exitCode: null }];
  }

  async #fetchRecord(name: string): Promise<IncusRecord | null> {
    const record = await findRecord(this.api, name);
    if (record !== null) this.records.set(name, record);
    return record;
  }
}

function buildNodeEvent({ facts, labels, name }: IncusRecord, action: string, at: number): EngineEvent {
  const lab = labels[labelKeys.lab] ?? '';
  return { at, kind: 'node', action, lab, name: labels[labelKeys.node] ?? name, id: facts['id'] ?? '', exitCode: null };
}
