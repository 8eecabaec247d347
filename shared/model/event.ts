/**
 * One event of a lab. `quorate events --json` prints events as JSON lines, and the flight recorder shows them.
 * The field names are containerlab's (`containerlab events --format json`), so that the same tools can read both.
 */
export interface LabEvent {
  /** When the backend noticed the event, as ISO 8601 in UTC with milliseconds. */
  readonly timestamp: string;
  readonly type: 'node' | 'database' | 'member' | 'entity' | 'link' | 'run' | 'terminal' | 'recorder';
  /**
   * What happened. The values depend on `type`.
   * - node: `start`, `die`, `stop`, `kill`, `pause`, `unpause`, `create`, `destroy`; `cut`, and `restore` when it is
   *   reconnected; `silent` when it stops responding, and `answers` when it responds again; `unreachable` and
   *   `reachable` when its host is lost or back; `fenced` when the node in the attribute `by` has turned it off.
   * - database: `leader`, `no-leader`, `term`, `role`, `replica-added`, `replica-removed`; `server` when a server
   *   becomes responding, silent or stopped. A database without elections has `active`, `none-active` and `split`. A
   *   leaderless one has `quorum` and `no-quorum`.
   * - member: `added`, `removed`, `role`, `status`.
   * - entity (an object of the product): `added`, `removed`, `state`; `on` when it is on other nodes than before.
   * - link: `change`, with all faulty links in the attribute `is`, and the number of sides of a partition in `sides`;
   *   `heal` when no faulty link is left.
   * - run: `start`, `step`, `end`. `end` has the attribute `refused` if a check has refused the run.
   * - terminal: `command`.
   * - recorder: `start`, `stop`. After an interruption such as sleep, `stop` has the code of its warning in the
   *   attribute `cause`, and a description in `reason`.
   */
  readonly action: string;
  /**
   * The id of what the event is about. A node has the id that its engine gave it, and an entity its kind and name. For
   * a link event, it is the word `links`.
   */
  readonly actor_id: string;
  /**
   * The name of what the event is about. A database has its title, and an entity its kind and name. For a link event,
   * it is a summary of the faulty links.
   */
  readonly actor_name: string;
  /** Details as text, e.g. `{database: 'nb', node: 'node-2', term: '4', was: 'follower', is: 'leader'}`. */
  readonly attributes: Readonly<Record<string, string>>;
}
