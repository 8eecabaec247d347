import type { SourceOptions } from '../../../../core/observers/observed-lab.ts';
import { PolledSource } from '../../../../core/observers/polled-source.ts';
import { DaemonConnection } from '../daemons/daemon-connection.ts';
import type { OvnDaemon, UnresponsiveReason } from '../daemons/daemon-process.ts';
import { BridgeConnection } from './bridge-connection.ts';

/** The daemons that a chassis needs. `database` is the ovsdb-server of its Open vSwitch. */
export type ChassisDaemon = 'controller' | 'vswitchd' | 'database';

/**
 * A fault that keeps a node from working as a chassis: `daemon` names the daemon, and `kind` its state. An unresponsive
 * daemon is `stopped`, `failing` to start, `frozen` by a signal, or `silent` although its process runs. `no-bridge`
 * means that ovs-vswitchd runs but does not serve the integration bridge, `br-int`, and `older-openflow` that the
 * bridge refuses the version of OpenFlow that ovn-controller needs.
 */
export type ChassisFault =
  | { readonly daemon: ChassisDaemon; readonly kind: UnresponsiveReason }
  | { readonly daemon: 'controller'; readonly kind: 'paused' | 'disconnected' }
  | { readonly daemon: 'vswitchd'; readonly kind: 'no-bridge' | 'older-openflow' };

export interface ChassisOptions extends SourceOptions {
  readonly daemons: Readonly<Record<ChassisDaemon, OvnDaemon>>;
  /** Whether the database of Open vSwitch responds. Another source watches it, so this one does not query it. */
  readonly isDatabaseResponding: () => boolean;
}

/** The interval between two polls: without a fault, with one, and while a node is starting. */
const pollIntervalMs = { healthy: 5000, fault: 1000, starting: 200 };
/** A node counts as starting during this many initial polls. */
const startingPollCount = 25;

/**
 * Polls the three daemons of one chassis, each in its own way:
 * - ovn-controller is asked over its control socket whether it is connected to the Southbound.
 * - ovs-vswitchd works if the integration bridge responds to OpenFlow requests.
 * - The database works if `options.isDatabaseResponding` says so.
 *
 * If a daemon does not respond, `DaemonConnection.diagnose` inspects its process to find out why.
 */
export class ChassisSource extends PolledSource {
  /** The OpenFlow connection to the integration bridge. The tests of the tunnels between chassis use it too. */
  readonly bridge: BridgeConnection;
  readonly #connections: Readonly<Record<ChassisDaemon, DaemonConnection>>;
  #fault: ChassisFault | null = null;
  #isEnabled = false;
  #hasBeenPolled = false;
  #bridgeCallsAtLastPoll = 0;
  #pollCount = 0;

  constructor(private readonly options: ChassisOptions) {
    super(options.now, options.sockets.pace);
    const { sockets, daemons } = options;
    this.bridge = new BridgeConnection(sockets, `${daemons.vswitchd.runFolder}/br-int.mgmt`);
    const connectTo = (daemon: ChassisDaemon) => new DaemonConnection(sockets, daemons[daemon], () => void this.poll());
    this.#connections = {
      controller: connectTo('controller'),
      vswitchd: connectTo('vswitchd'),
      database: connectTo('database'),
    };
  }

  /** The fault that the last poll found. Null if it found none, and before the first poll. */
  get fault(): ChassisFault | null {
    return this.#hasBeenPolled ? this.#fault : null;
  }

  /** The version of ovn-controller, e.g. `25.03.0`. Null without a connection to it. */
  get version(): string | null {
    return this.#connections.controller.version;
  }

  /** Whether the chassis has been polled and has no fault. */
  get isHealthy(): boolean {
    return this.#hasBeenPolled && this.#fault === null;
  }

  /**
   * Whether the first poll since polling was enabled is still outstanding, while the source is neither paused nor
   * closed.
   */
  override get asking(): boolean {
    return this.#isEnabled && !this.#hasBeenPolled && this.isActive;
  }

  /** Enables or disables polling. It is enabled only while the node should work as a chassis. */
  setEnabled(isEnabled: boolean): void {
    if (isEnabled === this.#isEnabled) return;
    this.#isEnabled = isEnabled;
    this.#hasBeenPolled = false;
    this.setPaused(!isEnabled);
    if (isEnabled) void this.poll();
  }

  override close(): void {
    super.close();
    this.bridge.close();
    // The other two daemons are only diagnosed, which opens no socket.
    this.#connections.controller.close();
  }

  /**
   * Polls all three daemons, and keeps the most fundamental fault. The database comes first, because the other two need
   * it. ovn-controller comes next, because it creates the bridge.
   */
  protected async pollOnce(): Promise<void> {
    const faults = await Promise.all([this.#checkDatabase(), this.#checkController(), this.#checkBridge()]);
    this.#fault = faults.find((fault) => fault !== null) ?? null;
  }

  protected getPollIntervalMs(): number {
    if (this.fault === null) return pollIntervalMs.healthy;
    return this.#pollCount < startingPollCount ? pollIntervalMs.starting : pollIntervalMs.fault;
  }

  protected afterPoll(): void {
    const isFirstPoll = !this.#hasBeenPolled;
    this.#hasBeenPolled = true;
    this.#pollCount += 1;
    if (this.hasResultChanged(this.#fault, this.version) || isFirstPoll) this.options.onChange();
  }

  /**
   * Returns why the database of Open vSwitch does not respond, or null if it does. It is checked again after the
   * diagnosis, because it may have come back meanwhile.
   */
  async #checkDatabase(): Promise<ChassisFault | null> {
    if (this.options.isDatabaseResponding()) return null;
    const reason = await this.#connections.database.diagnose();
    return this.options.isDatabaseResponding() ? null : { daemon: 'database', kind: reason };
  }

  /**
   * Queries ovn-controller. It responds `connected` or `not connected`, and `running` or `paused` (ovn-controller(8)).
   */
  async #checkController(): Promise<ChassisFault | null> {
    const responses = await this.#connections.controller.query('connection-status', 'debug/status');
    // A string instead of a list is the reason why the daemon did not respond.
    if (typeof responses === 'string') return { daemon: 'controller', kind: responses };
    const [connectionStatus, debugStatus] = responses;
    if (debugStatus === 'paused') return { daemon: 'controller', kind: 'paused' };
    return connectionStatus === 'connected' ? null : { daemon: 'controller', kind: 'disconnected' };
  }

  /** Returns why the integration bridge does not respond, or null if it does. */
  async #checkBridge(): Promise<ChassisFault | null> {
    // `bridge.state` is the outcome of the last request. If a tunnel test has sent one successfully since the last
    // poll, no other is needed. Otherwise send a request that asks for nothing: the counters of no ports.
    const hasRespondedSinceLastPoll =
      this.bridge.callCount !== this.#bridgeCallsAtLastPoll && this.bridge.state === 'answers';
    if (!hasRespondedSinceLastPoll) await this.bridge.readReceivedCounts([]);
    this.#bridgeCallsAtLastPoll = this.bridge.callCount;
    if (this.bridge.state === 'older') return { daemon: 'vswitchd', kind: 'older-openflow' };
    const isSocketAbsent = this.bridge.state === 'absent';
    const hasTimedOut = this.bridge.state === 'silent';
    if (!isSocketAbsent && !hasTimedOut) return null;
    const diagnosis = await this.#connections.vswitchd.diagnose();
    const isProcessRunning = diagnosis === 'silent';
    // A running ovs-vswitchd has a socket for each of its bridges.
    if (isProcessRunning && isSocketAbsent) return { daemon: 'vswitchd', kind: 'no-bridge' };
    return { daemon: 'vswitchd', kind: diagnosis };
  }
}
