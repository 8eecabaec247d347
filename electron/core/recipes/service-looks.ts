import { LabError } from '../../../shared/errors.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import type { LogLine } from '../../../shared/model/logs.ts';
import { nodeTimers } from '../../lib/node-timers.ts';
import type { WatchedNode } from '../observers/node-sources.ts';
import type { ObservedLab, Part } from '../observers/observed-lab.ts';
import { readLines, type LogFile } from './log-file.ts';
import { Restarts, serviceStates, type ServiceState } from './service-states.ts';

/**
 * In ms. `quick`: between two looks while a service may be crashing. `linger`: a server that keeps crashing can seem to
 * work in between.
 */
const times = { quick: 600, usual: 2000, linger: 8000, command: 3000 } as const;

/** After so many looks, `inspect` no longer waits to see whether a service that has just started ends again. */
const mostQuickLooks = 10;

/** Prints the services, and after a record separator the end of each log. A start of etcd logs 12 KiB. */
const script = `sv status /etc/service/* 2>/dev/null
while [ $# -gt 0 ]; do printf '\\036'; \${1:+as-user "$1"} tail -c 24576 "$2" 2>/dev/null; shift 2; done; :`;

/** The services and logs of a node at one moment. */
export interface Look {
  readonly at: Millis;
  readonly services: ReadonlyMap<string, ServiceState & { readonly isCrashing: boolean }>;
  /** Of all logs, the oldest first. */
  readonly lines: readonly LogLine[];
}

interface Looked {
  readonly key: string;
  readonly restarts: Restarts;
  wantedAt: Millis;
  count: number;
  look: Look | null;
  stop: () => void;
}

/** Reads the services and logs of the nodes that have a problem. A healthy lab costs nothing. */
export class ServiceLooks implements Part {
  readonly #nodes = new Map<string, Looked>();
  #running: readonly WatchedNode[] = [];

  constructor(
    private readonly lab: ObservedLab,
    private readonly logs: readonly LogFile[],
  ) {}

  get waiting(): boolean {
    return [...this.#nodes.values()].some(isOpen);
  }

  follow(nodes: readonly WatchedNode[]): void {
    this.#running = nodes.filter(({ state }) => state === 'running');
    for (const [name, { key }] of this.#nodes) if (this.#keyOf(name) !== key) this.#forget(name);
  }

  close(): void {
    this.#running = [];
    for (const name of this.#nodes.keys()) this.#forget(name);
  }

  /** The last look at a node, if it has a problem or had one a moment ago. */
  known(node: string): Look | null {
    return this.#nodes.get(node)?.look ?? null;
  }

  /** The same for a node that has a problem now. It is looked at until this is no longer called. */
  want(node: string): Look | null {
    const key = this.#keyOf(node);
    const known = this.#nodes.get(node);
    if (known !== undefined) known.wantedAt = this.lab.now();
    else if (key !== null) {
      const looked = { key, restarts: new Restarts(), wantedAt: this.lab.now(), count: 0, look: null, stop: () => {} };
      this.#nodes.set(node, looked);
      void this.#look(node, looked);
    }
    return this.known(node);
  }

  #keyOf(node: string): string | null {
    const { id, since } = this.#running.find(({ name }) => name === node) ?? {};
    return id === undefined ? null : `${id} ${since}`;
  }

  #forget(node: string): void {
    this.#nodes.get(node)?.stop();
    this.#nodes.delete(node);
  }

  async #look(node: string, looked: Looked): Promise<void> {
    const { lab } = this;
    const printed = await this.#read(node);
    if (this.#nodes.get(node) !== looked) return;
    const at = lab.now();
    const [states = '', ...ends] = printed?.split('\x1e') ?? [];
    const lines = this.logs.flatMap((log, index) =>
      readLines(ends[index] ?? '', log, { node, before: null, changedAt: at }),
    );
    const services = looked.restarts.see(serviceStates(states), at);
    if (printed !== null) looked.look = { at, services, lines: lines.toSorted((a, b) => a.at - b.at) };
    looked.count = printed === null ? mostQuickLooks : looked.count + 1;
    const again = () => {
      if (lab.now() - looked.wantedAt <= times.linger) return void this.#look(node, looked);
      this.#forget(node);
      lab.changed();
    };
    looked.stop = nodeTimers.after(isOpen(looked) ? times.quick : times.usual, again);
    lab.changed();
  }

  /** Null if the node does not respond, which its status shows. */
  async #read(node: string): Promise<string | null> {
    const { engine, nodes } = this.lab;
    const { id = '', timeoutFactor = 1 } = nodes.named(node) ?? {};
    const files = this.logs.flatMap(({ owner = '', path }) => [owner, path]);
    try {
      const words = ['sh', '-c', script, 'sh', ...files];
      const { stdout, timedOut } = await engine.exec(id, words, { timeout: times.command * timeoutFactor });
      return timedOut ? null : stdout;
    } catch (error) {
      if (error instanceof LabError) return null;
      throw error;
    }
  }
}

/** Whether the next look can still change a warning. */
const isOpen = ({ look, count }: Looked): boolean =>
  count < mostQuickLooks &&
  (look === null || [...look.services.values()].some((one) => one.isWanted && one.seconds < 3 && !one.isCrashing));
