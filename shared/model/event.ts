/**
 * One event of a lab. `quorate events --json` prints events as JSON lines, and the flight recorder shows them.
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
   * `start` `step` `end` (with `refused` if a check has refused it); terminal: `command`; recorder: `start` `stop`.
   */
  readonly action: string;
  /** Engine id of the node, id of the database, id of the run, kind and name of the entity, `links`. */
  readonly actor_id: string;
  /** Name of the node, title of the database, kind and name of the entity, a summary of the bad links. */
  readonly actor_name: string;
  /** Details as text, e.g. `{database: 'nb', node: 'node-2', term: '4', was: 'follower', is: 'leader'}`. */
  readonly attributes: Readonly<Record<string, string>>;
}
