import { LabError } from '../../../../../shared/errors.ts';
import type { Millis } from '../../../../../shared/model/observed.ts';
import type { OvsdbTables } from '../../../../../shared/ovsdb/rows.ts';
import type { JsonRpcSession } from '../../../../../shared/ovsdb/session.ts';
import { OvsdbMonitors } from '../ovsdb/monitors.ts';
import type { SourceOptions } from '../../../../core/observers/observed-lab.ts';
import { OvsdbConnection } from '../ovsdb/ovsdb-connection.ts';
import { readSwitchInterfaces, type SwitchInterface } from './interfaces.ts';
import { readChassisSettings, type ChassisSettings } from './settings.ts';
import { readTunnelEnds, switchTables, type TunnelEnd } from './tunnels.ts';

export interface SwitchOptions extends SourceOptions {
  /** The path of the socket of the node's own Open_vSwitch database. */
  readonly socket: string;
}

/**
 * The keepalive of the connection. Its intervals are longer than for a Raft database, because no quorum depends on it.
 */
const inactivityProbe = { idleMs: 3000, timeoutMs: 3000 };
const monitorTimeoutMs = 10_000;

/**
 * Monitors the Open vSwitch database of one node: whether it responds, the node's interfaces, and its chassis
 * settings.
 */
export class SwitchSource {
  readonly #connection: OvsdbConnection;
  #tunnelEndpoints: readonly TunnelEnd[] = [];
  #interfaces: readonly SwitchInterface[] = [];
  #settings: ChassisSettings | null = null;
  #hasLoadedTables = false;

  constructor(private readonly options: SwitchOptions) {
    const { sockets, node, socket, now, onChange } = options;
    this.#connection = new OvsdbConnection({
      sockets,
      socketPath: socket,
      name: `Open_vSwitch on ${node}`,
      now,
      inactivityProbe,
      onSessionOpened: (session) => void this.#monitor(session),
      onChange,
    });
  }

  get node(): string {
    return this.options.node;
  }

  /** Whether the first response is still outstanding, and nothing has failed. */
  get asking(): boolean {
    return this.#connection.asking;
  }

  get answers(): boolean {
    return this.#connection.answers;
  }

  get settled(): boolean {
    return this.#hasLoadedTables || this.#connection.isProcessAbsent || this.#connection.isUnresponsive;
  }

  get lastAnswerAt(): Millis | null {
    return this.#connection.lastDataAt;
  }

  /** The node's tunnel endpoints. While it is unresponsive, these are the last known ones. */
  get tunnelEnds(): readonly TunnelEnd[] {
    return this.#tunnelEndpoints;
  }

  /** All interfaces of the node's bridges. While it is unresponsive, these are the last known ones. */
  get interfaces(): readonly SwitchInterface[] {
    return this.#interfaces;
  }

  /** The node's chassis settings: null before its first response, and the last known ones while it is unresponsive. */
  get settings(): ChassisSettings | null {
    return this.#settings;
  }

  close(): void {
    this.#connection.close();
  }

  /** Monitors the tables over a new session, and extracts the interfaces and the settings after each change. */
  async #monitor(session: JsonRpcSession): Promise<void> {
    try {
      const handleTables = (tables: OvsdbTables) => {
        this.#tunnelEndpoints = readTunnelEnds(tables);
        this.#interfaces = readSwitchInterfaces(tables);
        this.#settings = readChassisSettings(tables);
        this.options.onChange();
      };
      const tables = await new OvsdbMonitors(session).monitor(
        'Open_vSwitch',
        switchTables,
        handleTables,
        monitorTimeoutMs,
      );
      this.#hasLoadedTables = true;
      handleTables(tables);
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      session.close();
    }
  }
}
