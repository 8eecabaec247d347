import type { Millis } from './common.ts';

/**
 * One event of a lab.
 * The field names are containerlab's (`containerlab events --format json`), so that the same tools can read both.
 */
export interface LabEvent {
  /** When the backend noticed it: ISO 8601 in UTC with milliseconds. */
  readonly timestamp: string;
  readonly type: 'node' | 'database' | 'member' | 'entity' | 'link' | 'run' | 'terminal' | 'recorder';
  /**
   * What happened. The values depend on `type`. For `node`: `start`, `die`, `stop`, `kill`, `pause`, `unpause`, `cut`,
   * `restore`, `create`, `destroy`, `silent` and `answers`, and `unreachable` and `reachable` when its host is lost or
   * back. For `database`: `term`, `role`, `replica-added`, `replica-removed` and `server` (a server is now
   * `responding`, `silent` or `stopped`), as well as `leader` and `no-leader`. A database without votes has `active`,
   * `none-active` and `split` instead of the last two, and one without a leader has `quorum` and `no-quorum`. For
   * `member`: `added`, `removed`, `role` and `status`. For `entity` (an object of the product): `added`, `removed`,
   * `state` and `on` (the nodes that have it). For `link`: `change` (the attribute `is` lists all bad links of the lab,
   * and `sides` is the number of sides of a partition) and `heal` (no bad link is left). For `run`: `start`, `step` and
   * `end`. In the events of a lab, `end` has the attribute `refused` if a check has refused the run. For `terminal`:
   * `command`. For `recorder`: `start` and `stop`. If sleep, overload or the engine has stopped the recording, `stop`
   * has the code of that warning in the attribute `cause`, and a description in `reason`.
   */
  readonly action: string;
  /**
   * Depending on `type`: the engine's id of the node, the id of the database or run, the kind and name of the entity,
   * or `links`.
   */
  readonly actor_id: string;
  /**
   * Depending on `type`: the name of the node, the title of the database, the kind and name of the entity, or a summary
   * of the bad links.
   */
  readonly actor_name: string;
  /** Details as text, e.g. `{database: 'nb', node: 'node-2', term: '4', was: 'follower', is: 'leader'}`. */
  readonly attributes: Readonly<Record<string, string>>;
}

/** A line of a log on a node. */
export interface LogLine {
  readonly at: Millis;
  /**
   * Set if the line has no timestamp. `at` is then only for sorting: it is the time of the line before, or of the
   * file's last change.
   */
  readonly untimed?: true;
  readonly node: string;
  /** The name that the recipe gives the log, e.g. `ovn-northd`. */
  readonly file: string;
  readonly level: 'debug' | 'info' | 'warning' | 'error';
  /** As the product wrote it, without its time. */
  readonly text: string;
}

/** A captured packet. */
export interface Packet {
  /** From 1, as Wireshark counts in the saved file. */
  readonly number: number;
  /** Microseconds since 1970, by the clock of the engine. */
  readonly micros: number;
  /** The role of the network, e.g. `mgmt`. */
  readonly network: string;
  /** The name of a node, or else an address. */
  readonly from: string;
  readonly to: string;
  /** What the recipe calls the port, or else e.g. `TCP 8080` or `ARP`. */
  readonly service: string;
  /** The size of the whole frame. */
  readonly bytes: number;
  /** A summary of its contents. */
  readonly text: string;
}
