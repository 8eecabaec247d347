import type { SourceOptions } from '../../../../core/observers/observed-lab.ts';
import { PolledSource } from '../../../../core/observers/polled-source.ts';
import { DaemonLink, type Daemon, type Silence } from '../daemons/daemon-link.ts';
import { BridgeLink } from './bridge-link.ts';

/** The daemons that a chassis needs. `database` is the ovsdb-server of its Open vSwitch. */
export type ChassisDaemon = 'controller' | 'vswitchd' | 'database';

/** What keeps a node from working as a chassis. `no-bridge`: ovs-vswitchd runs, but does not serve `br-int`. */
export type ChassisFault =
  | { readonly of: ChassisDaemon; readonly is: Silence }
  | { readonly of: 'controller'; readonly is: 'paused' | 'disconnected' }
  | { readonly of: 'vswitchd'; readonly is: 'no-bridge' };

export interface ChassisOptions extends SourceOptions {
  readonly daemons: Readonly<Record<ChassisDaemon, Daemon>>;
  /** Whether the database of its Open vSwitch responds. */
  readonly hasDatabase: () => boolean;
}

/** Milliseconds between two checks: without a fault, with one, and while a node is starting. */
const pace = { calm: 5000, fault: 1000, starting: 200 };
/** A node counts as starting for this many checks. */
const startingChecks = 25;

/**
 * The daemons of one chassis: whether ovs-vswitchd serves the integration bridge, and ovn-controller is connected to
 * the Southbound.
 */
export class ChassisSource extends PolledSource {
  readonly bridge: BridgeLink;
  readonly #links: Readonly<Record<ChassisDaemon, DaemonLink>>;
  #fault: ChassisFault | null = null;
  #wanted = false;
  #checked = false;
  #seenCalls = 0;
  #checks = 0;

  constructor(private readonly options: ChassisOptions) {
    super(options.now);
    const { sockets, daemons } = options;
    this.bridge = new BridgeLink(sockets, `${daemons.vswitchd.run}/br-int.mgmt`);
    const link = (of: ChassisDaemon) => new DaemonLink(sockets, daemons[of], () => void this.poll());
    this.#links = { controller: link('controller'), vswitchd: link('vswitchd'), database: link('database') };
  }

  /** Null if there is none, and before the first check. */
  get fault(): ChassisFault | null {
    return this.#checked ? this.#fault : null;
  }

  /** That of ovn-controller. See `DaemonLink.version`. */
  get version(): string | null {
    return this.#links.controller.version;
  }

  /** It was checked, and has no fault. */
  get works(): boolean {
    return this.#checked && this.#fault === null;
  }

  /** It is wanted, and its first check has not ended. */
  override get asking(): boolean {
    return this.#wanted && !this.#checked && this.open;
  }

  /** Checks only while the node is meant to work as a chassis. */
  want(wanted: boolean): void {
    if (wanted === this.#wanted) return;
    this.#wanted = wanted;
    this.#checked = false;
    this.freeze(!wanted);
    if (wanted) void this.poll();
  }

  override close(): void {
    super.close();
    this.bridge.close();
    this.#links.controller.close();
  }

  /** The others need the database, and it is ovn-controller that creates the bridge. */
  protected async ask(): Promise<void> {
    const faults = await Promise.all([this.#askDatabase(), this.#askController(), this.#askBridge()]);
    this.#fault = faults.find((fault) => fault !== null) ?? null;
  }

  protected pause(): number {
    if (this.fault === null) return pace.calm;
    return this.#checks < startingChecks ? pace.starting : pace.fault;
  }

  protected asked(): void {
    const isFirst = !this.#checked;
    this.#checked = true;
    this.#checks += 1;
    if (this.isNews(this.#fault, this.version) || isFirst) this.options.onChange();
  }

  async #askDatabase(): Promise<ChassisFault | null> {
    if (this.options.hasDatabase()) return null;
    const is = await this.#links.database.whySilent();
    return this.options.hasDatabase() ? null : { of: 'database', is };
  }

  /** The answers are `connected` or `not connected`, and `running` or `paused` (ovn-controller(8)). */
  async #askController(): Promise<ChassisFault | null> {
    const answers = await this.#links.controller.ask('connection-status', 'debug/status');
    if (typeof answers === 'string') return { of: 'controller', is: answers };
    if (answers[1] === 'paused') return { of: 'controller', is: 'paused' };
    return answers[0] === 'connected' ? null : { of: 'controller', is: 'disconnected' };
  }

  async #askBridge(): Promise<ChassisFault | null> {
    // The test of the tunnels has usually just asked the bridge.
    if (this.bridge.calls === this.#seenCalls || this.bridge.state !== 'answers') await this.bridge.received([]);
    this.#seenCalls = this.bridge.calls;
    const { state } = this.bridge;
    if (state !== 'absent' && state !== 'silent') return null;
    const is = await this.#links.vswitchd.whySilent();
    return is === 'silent' && state === 'absent' ? { of: 'vswitchd', is: 'no-bridge' } : { of: 'vswitchd', is };
  }
}
