/**
 * One event of a lab. `quorate events --json` prints events as JSON lines, and the flight recorder shows them.
 * The field names are containerlab's (`containerlab events --format json`), so that the same tools can read both.
 */
export interface LabEvent {
  /** When the backend noticed it: ISO 8601 in UTC with milliseconds. */
  readonly timestamp: string;
  readonly type: 'node' | 'database' | 'member' | 'entity' | 'link' | 'run' | 'terminal' | 'recorder';
  /**
   * What happened. The values depend on `type`:
   * - node: `start` `die` `stop` `kill` `pause` `unpause` `cut` `restore` `create` `destroy` `silent` `answers`. When
   *   the node's host is lost or back: `unreachable` `reachable`.
   * - database: `leader` `no-leader` `term` `role` `replica-added` `replica-removed`, and `server` (a server is
   *   `responding`, `silent` or `stopped`). A database without votes has `active` `none-active` `split`. A leaderless
   *   one has `quorum` `no-quorum`.
   * - member: `added` `removed` `role` `status`.
   * - entity (an object of the product): `added` `removed` `state`, and `on` (the nodes that have it changed).
   * - link: `change`, whose attribute `is` lists all bad links and `sides` counts the sides of a partition; `heal` when
   *   no bad link is left.
   * - run: `start` `step` `end`. `end` has the attribute `refused` if a check has refused the run.
   * - terminal: `command`.
   * - recorder: `start` `stop`.
   */
  readonly action: string;
  /** Engine id of the node, id of the database, id of the run, kind and name of the entity, `links`. */
  readonly actor_id: string;
  /** Name of the node, title of the database, kind and name of the entity, a summary of the bad links. */
  readonly actor_name: string;
  /** Details as text, e.g. `{database: 'nb', node: 'node-2', term: '4', was: 'follower', is: 'leader'}`. */
  readonly attributes: Readonly<Record<string, string>>;
}
