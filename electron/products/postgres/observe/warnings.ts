import { followingOf } from '../../../../shared/verdict/activity.ts';
import type { DatabaseView, Replica } from '../../../../shared/model/database.ts';
import type { Millis, Warning } from '../../../../shared/model/lab.ts';
import { quorumOf } from '../../../../shared/verdict/quorum.ts';
import { actionRemedy, quoted } from '../../../../shared/verdict/remedy.ts';
import { listed, plural } from '../../../../shared/text/sentences.ts';
import { Lasting } from '../../../observe/lasting.ts';
import { failoverAdvice, standbyAdvice } from './advice.ts';
import type { ServerFacts } from './database-view.ts';

/** Milliseconds that a problem must last. Servers report a promotion one by one, and a standby needs up to 5 s to connect again. */
const lasts = { role: 500, connection: 6000 };

/** Warnings about several primaries, none, and standbys that do not replicate. */
export class PostgresWarnings {
  readonly #lasting: Lasting;

  /** @param onDue called when a problem has lasted long enough for a warning */
  constructor(
    private readonly lab: string,
    onDue: () => void,
  ) {
    this.#lasting = new Lasting(onDue);
  }

  /** A problem has not lasted long enough yet. */
  get waiting(): boolean {
    return this.#lasting.waiting;
  }

  close(): void {
    this.#lasting.close();
  }

  of(database: DatabaseView, facts: readonly ServerFacts[], now: Millis): readonly Warning[] {
    this.#lasting.begin(now);
    const { state, leaders, voting } = quorumOf(database);
    const warnings =
      state === 'split'
        ? this.#split(database, leaders)
        : state === 'no-leader'
          ? [
              ...this.#noPrimary(database, leaders, voting, facts),
              ...database.replicas.flatMap((one) =>
                one.impaired?.cause === 'blocked' ? warningsOf(one, database) : [],
              ),
            ]
          : database.replicas.flatMap((replica) => this.#notReplicating(replica, database, facts));
    this.#lasting.end();
    return warnings;
  }

  #split({ id, short, replicas }: DatabaseView, leaders: readonly string[]): readonly Warning[] {
    if (!this.#lasting.lasts('split', lasts.role)) return [];
    const timeline = (node: string) => replicas.find((one) => one.node === node)?.term ?? 0;
    const [newest = '', ...older] = leaders.toSorted((a, b) => timeline(b) - timeline(a));
    const rejoin = actionRemedy('rejoin', older[0]);
    const isCut = replicas.some(({ node, cut }) => cut === true && leaders.includes(node));
    const timelines = leaders.map((node) => `${node} on timeline ${timeline(node)}`);
    return [
      {
        code: 'database/split',
        message: `${short} is split: ${listed(leaders)} are primaries, and ${leaders.length === 2 ? 'both' : 'all'} accept writes (${listed(timelines)}).`,
        fix: `${isCut ? 'Reconnect them. Then keep' : 'Keep'} ${newest}, which was promoted last: ${quoted(this.lab, rejoin)}. If ${older[0] ?? ''} has writes of its own, this counts them and changes nothing.`,
        remedies: isCut ? [] : [rejoin],
        database: id,
      },
    ];
  }

  #noPrimary(
    database: DatabaseView,
    leaders: readonly string[],
    responding: readonly string[],
    facts: readonly ServerFacts[],
  ): readonly Warning[] {
    const { id, short, replicas } = database;
    const standbys = responding.filter((node) => !leaders.includes(node));
    if (!this.#lasting.lasts('none', lasts.role)) return [];
    const [cut] = leaders;
    const [standby] = standbys;
    const stopped = replicas.filter(({ kind }) => kind === 'stopped').map(({ node }) => node);
    const why =
      cut !== undefined
        ? `${cut} is the primary of ${short}, but is cut off, so writes from other nodes fail.`
        : `${short} has no primary, so writes fail.`;
    const rest =
      standby === undefined
        ? `Its ${plural(stopped.length, 'server', 'servers')} on ${listed(stopped)} ${plural(stopped.length, 'is', 'are')} stopped.`
        : `The ${plural(standbys.length, 'standby', 'standbys')} on ${listed(standbys)} can only be read.`;
    const advice = failoverAdvice(this.lab, database, facts);
    return [{ code: 'database/no-active', message: `${why} ${rest}`, ...advice, database: id }];
  }

  #notReplicating(replica: Replica, database: DatabaseView, facts: readonly ServerFacts[]): readonly Warning[] {
    const following = followingOf(replica, database);
    const { node, impaired } = replica;
    if (impaired?.cause === 'blocked' || following?.state !== 'outOfSync') return warningsOf(replica, database);
    if (!this.#lasting.lasts(node, lasts.connection)) return [];
    const error = facts.find((one) => one.node.name === node)?.report?.error ?? null;
    const status = replica.status === null ? '' : ` It reports \`${replica.status}\`.`;
    return [
      {
        code: 'replica/not-in-sync',
        message: `The standby on ${node} does not replicate: ${following.why}.${error === null ? status : ` Its log says: \`${error}\``}`,
        ...standbyAdvice(this.lab, replica, database, error),
        node,
        database: database.id,
      },
    ];
  }
}

/** The warning about a standby that cannot take over, if it is one. */
function warningsOf({ node, impaired }: Replica, { id }: DatabaseView): readonly Warning[] {
  if (impaired === undefined) return [];
  const { cause, message, ...remedy } = impaired;
  return [{ code: `replica/${cause}`, message: `${message}.`, ...remedy, node, database: id }];
}
