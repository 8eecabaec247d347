import { LabError } from '../../../../../shared/errors.ts';
import type { Millis } from '../../../../../shared/model/observed.ts';
import type { Tables } from '../../../../../shared/ovsdb/rows.ts';
import type { JsonRpcSession } from '../../../../../shared/ovsdb/session.ts';
import { Monitors } from '../ovsdb/monitors.ts';
import type { SourceOptions } from '../../../../core/observers/observed-lab.ts';
import { OvsdbConnection } from '../ovsdb/ovsdb-connection.ts';
import { readSettings, type ChassisSettings } from './settings.ts';
import { readTunnelEnds, switchTables, type TunnelEnd } from './tunnels.ts';

export interface SwitchOptions extends SourceOptions {
  /** Path of the socket of the node's own Open_vSwitch database. */
  readonly socket: string;
}

/** Slower than for a database with votes, because no quorum depends on it. */
const probe = { idle: 3000, limit: 3000 };
const timeout = 10_000;

/** The Open vSwitch of one node: whether it responds, and its ends of tunnels. */
export class SwitchSource {
  readonly #connection: OvsdbConnection;
  #ends: readonly TunnelEnd[] = [];
  #settings: ChassisSettings | null = null;
  #loaded = false;

  constructor(private readonly options: SwitchOptions) {
    const { sockets, node, socket, now, onChange } = options;
    this.#connection = new OvsdbConnection({
      sockets,
      socket,
      name: `Open_vSwitch on ${node}`,
      now,
      probe,
      onSession: (session) => void this.#follow(session),
      onChange,
    });
  }

  get node(): string {
    return this.options.node;
  }

  /** The first answer is still missing, and nothing has failed. */
  get asking(): boolean {
    return this.#connection.asking;
  }

  get answers(): boolean {
    return this.#connection.answers;
  }

  get settled(): boolean {
    return this.#loaded || this.#connection.absent || this.#connection.silent;
  }

  get lastAnswerAt(): Millis | null {
    return this.#connection.lastAnswerAt;
  }

  /** The last known ones while it does not respond. */
  get ends(): readonly TunnelEnd[] {
    return this.#ends;
  }

  /** The last known ones while it does not respond; null before its first answer. */
  get settings(): ChassisSettings | null {
    return this.#settings;
  }

  close(): void {
    this.#connection.close();
  }

  async #follow(session: JsonRpcSession): Promise<void> {
    try {
      const read = (tables: Tables) => {
        this.#ends = readTunnelEnds(tables);
        this.#settings = readSettings(tables);
        this.options.onChange();
      };
      const tables = await new Monitors(session).follow('Open_vSwitch', switchTables, read, timeout);
      this.#loaded = true;
      read(tables);
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      session.close();
    }
  }
}
