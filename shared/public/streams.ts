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
   * node: `start` `die` `stop` `kill` `pause` `unpause` `cut` `restore` `create` `destroy` `silent` `answers`, and when
   * the host of the node is lost or back, `unreachable` `reachable`; database: `leader` `no-leader`, without votes
   * `active` `none-active` `split`, without a leader `quorum` `no-quorum`; `term` `role` `replica-added`
   * `replica-removed` `server` (it is `responding`, `silent` or `stopped`); member: `added` `removed` `role` `status`;
   * entity (an object of the product): `added` `removed` `state` `on` (the nodes that have it); link: `change` (`is`
   * lists all bad links of the lab, and `sides` is the number of sides of a partition) `heal` (none is left); run:
   * `start` `step` `end` (in the events of a lab, with `refused` if a check has refused it); terminal: `command`;
   * recorder: `start` `stop`.
   */
  readonly action: string;
  /** Engine id of the node, id of the database, id of the run, kind and name of the entity, `links`. */
  readonly actor_id: string;
  /** Name of the node, title of the database, kind and name of the entity, a summary of the bad links. */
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
