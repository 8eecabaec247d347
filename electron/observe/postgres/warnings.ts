import { followingOf } from '../../../shared/activity.ts';
import type { DatabaseView, Replica } from '../../../shared/database.ts';
import type { Millis, Warning } from '../../../shared/lab.ts';
import { quorumOf } from '../../../shared/quorum.ts';
import { listed, plural } from '../../../shared/sentences.ts';
import { Lasting } from '../lasting.ts';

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

  of(database: DatabaseView, now: Millis): readonly Warning[] {
    this.#lasting.begin(now);
    const { state, leaders, voting } = quorumOf(database);
    const warnings =
      state === 'split'
        ? this.#split(database, leaders)
        : state === 'no-leader'
          ? this.#noPrimary(database, leaders, voting)
          : database.replicas.flatMap((replica) => this.#notReplicating(replica, database));
    this.#lasting.end();
    return warnings;
  }

  #split({ id, short, replicas }: DatabaseView, leaders: readonly string[]): readonly Warning[] {
    if (!this.#lasting.lasts('split', lasts.role)) return [];
    const timeline = (node: string) => replicas.find((one) => one.node === node)?.term ?? 0;
    const [newest = '', ...older] = leaders.toSorted((a, b) => timeline(b) - timeline(a));
    const timelines = leaders.map((node) => `${node} on timeline ${timeline(node)}`);
    return [
      {
        code: 'database/split',
        message: `${short} is split: ${listed(leaders)} are primaries, and ${leaders.length === 2 ? 'both' : 'all'} accept writes (${listed(timelines)}).`,
        fix: `Make the other a standby of ${newest}, which was promoted last: ${this.#flow('rejoin', older[0] ?? '')}. Writes that exist only on the other are lost.`,
        database: id,
      },
    ];
  }

  #noPrimary(
    { id, short, replicas }: DatabaseView,
    leaders: readonly string[],
    standbys: readonly string[],
  ): readonly Warning[] {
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
    const others = standbys.filter((node) => node !== cut);
    const fix =
      others[0] === undefined
        ? `Start a server: ${this.#flow('start-server', stopped[0] ?? '')}`
        : `Promote ${listed(others, 'or')}: ${this.#flow('promote', others[0])}`;
    return [{ code: 'database/no-active', message: `${why} ${rest}`, fix, database: id }];
  }

  #notReplicating(replica: Replica, database: DatabaseView): readonly Warning[] {
    const following = followingOf(replica, database);
    const { node, impaired } = replica;
    if (impaired !== undefined && following?.state !== 'outOfSync') {
      const { cause, message, ...remedy } = impaired;
      return [{ code: `replica/${cause}`, message: `${message}.`, ...remedy, node, database: database.id }];
    }
    if (following?.state !== 'outOfSync' || !this.#lasting.lasts(node, lasts.connection)) return [];
    const { leader } = quorumOf(database);
    const status = replica.status === null ? '' : ` It reports \`${replica.status}\`.`;
    return [
      {
        code: 'replica/not-in-sync',
        message: `The standby on ${node} does not replicate: ${following.why}.${status}`,
        ...(leader === null ? {} : { fix: `Let it follow ${leader}: ${this.#flow('rejoin', node)}` }),
        node,
        database: database.id,
      },
    ];
  }

  #flow(flow: string, node: string): string {
    return `\`quorate do ${this.lab} ${flow} ${node}\``;
  }
}
