import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { Replica } from '../../../../shared/model/replica.ts';
import { advise, actionRemedy, quoteRemedy, type Advice } from '../../../../shared/verdict/remedy.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import type { PostgresServerFacts } from './server-facts.ts';
import { canServerStart } from './stop-causes.ts';
import { parseWalPosition } from './wal-position.ts';

/**
 * Returns the advice for a PostgreSQL lab without a primary. The remedy that loses the fewest writes comes first.
 * - If no standby responds: start a stopped server.
 * - Otherwise: promote the standby that has received the most write-ahead log (WAL), or repair it first if it is not
 *   ready. If the last primary is merely stopped, also offer to start it.
 */
export function adviseOnPostgresFailover(
  lab: string,
  { replicas }: DatabaseView,
  facts: readonly PostgresServerFacts[],
): Advice {
  const rankedStandbys = rankStandbys(replicas, facts);
  const findStopReason = (node: string) => facts.find((one) => one.node.name === node)?.stopReason ?? null;
  // Leave out servers that fail to start, which have their own warning.
  const startableServers = replicas.filter(
    ({ kind, node }) => kind === 'stopped' && canServerStart(findStopReason(node)),
  );
  // Only the last primary may be started. Starting one that has been replaced would cause a split brain.
  const lastPrimary = findLastPrimary(replicas);
  const stoppedPrimary = startableServers.find((one) => one === lastPrimary);
  const [bestStandby] = rankedStandbys;
  if (bestStandby === undefined) {
    const server = stoppedPrimary ?? startableServers.find(({ leads }) => leads !== true);
    return server === undefined ? {} : advise(lab, 'Start a server', actionRemedy('start-server', server.node));
  }
  const { sentence, lagNotes } = describePromotion(lab, bestStandby, rankedStandbys);
  const promoteRemedies = bestStandby.isReady ? [actionRemedy('promote', bestStandby.node)] : [];
  if (stoppedPrimary === undefined) {
    // Advice that ends with its command gets no full stop.
    const endsWithCommand = bestStandby.isReady && lagNotes === '';
    return { fix: endsWithCommand ? sentence : `${sentence}.${lagNotes}`, remedies: promoteRemedies };
  }
  const startRemedy = actionRemedy('start-server', stoppedPrimary.node);
  return {
    fix: `${sentence}.${lagNotes} Or start the server on ${stoppedPrimary.node} again, which keeps all its writes: ${quoteRemedy(lab, startRemedy)}`,
    remedies: [startRemedy, ...promoteRemedies],
  };
}

/** A standby that responds, with its positions in the WAL. */
interface Standby {
  readonly node: string;
  readonly timeline: number;
  readonly receivedWal: bigint;
  readonly replayedWal: bigint;
  /** Whether it could take over now: it is not cut, can replay its WAL, and is not configured as read-only. */
  readonly isReady: boolean;
}

/**
 * Lists the standbys that respond, the best first: by timeline, then by received WAL. Among equals, a ready one wins,
 * and then the one with the least to replay, which is promoted fastest.
 */
function rankStandbys(replicas: readonly Replica[], facts: readonly PostgresServerFacts[]): readonly Standby[] {
  return replicas
    .filter(({ kind, answers }) => kind === 'standby' && answers)
    .map((replica): Standby => {
      const report = facts.find(({ node }) => node.name === replica.node)?.report;
      // For PostgreSQL, a replica's `term` is its timeline, and its `log` is the position up to which it has replayed.
      const receivedWal = parseWalPosition(report?.received ?? '') ?? 0n;
      const replayedWal = parseWalPosition(replica.log ?? '') ?? 0n;
      // A standby is `blocked` if a setting such as `max_connections` is lower than on its primary.
      const cannotReplay = replica.impaired?.cause === 'blocked';
      const isReady = replica.cut !== true && !cannotReplay && report?.readOnly !== true;
      return { node: replica.node, timeline: replica.term ?? 0, receivedWal, replayedWal, isReady };
    })
    .toSorted(
      (a, b) =>
        b.timeline - a.timeline ||
        Number(b.receivedWal - a.receivedWal) ||
        Number(b.isReady) - Number(a.isReady) ||
        Number(b.replayedWal - a.replayedWal),
    );
}

/** Returns the primary on the newest timeline, unless there are several. An unknown timeline counts as the newest. */
function findLastPrimary(replicas: readonly Replica[]): Replica | undefined {
  const newestTimeline = Math.max(...replicas.map(({ term }) => term ?? 0));
  const newestPrimaries = replicas.filter(
    ({ leads, term }) => leads === true && (term ?? newestTimeline) === newestTimeline,
  );
  return newestPrimaries.length === 1 ? newestPrimaries[0] : undefined;
}

/**
 * Says which standby to promote.
 * - `sentence` has no full stop, e.g. "Promote node-2, which has received most: COMMAND".
 * - `lagNotes` has a sentence for each standby that is behind, each after a space, e.g. " node-3 is on an older
 *   timeline."
 */
function describePromotion(
  lab: string,
  best: Standby,
  standbys: readonly Standby[],
): { readonly sentence: string; readonly lagNotes: string } {
  const laggingStandbys = standbys.filter(
    ({ timeline, receivedWal }) => timeline < best.timeline || receivedWal < best.receivedWal,
  );
  const lagNotes = laggingStandbys
    .map(({ node, timeline, receivedWal }) =>
      timeline < best.timeline
        ? ` ${node} is on an older timeline.`
        : ` ${node} lacks ${(best.receivedWal - receivedWal).toLocaleString('en')} bytes of its write-ahead log.`,
    )
    .join('');
  const candidates = standbys.filter((one) => !laggingStandbys.includes(one) && one.isReady).map(({ node }) => node);
  const receivedMostClause =
    laggingStandbys.length === 0 ? '' : `, which ${candidates.length > 1 ? 'have' : 'has'} received most`;
  const sentence = best.isReady
    ? `Promote ${formatList(candidates, 'or')}${receivedMostClause}: ${quoteRemedy(lab, actionRemedy('promote', best.node))}`
    : `Repair ${best.node}${receivedMostClause}, and then promote it`;
  return { sentence, lagNotes };
}
