import type { DatabaseView } from '../../../../shared/model/database.ts';
import { advise, actionRemedy, quoteRemedy, type Advice } from '../../../../shared/verdict/remedy.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import type { PostgresServerFacts } from './database-view.ts';
import { canServerStart } from './stop-causes.ts';
import { parseWalPosition } from './wal-position.ts';

/**
 * Returns the advice for a PostgreSQL lab without a primary: which standby to promote, or which server to start. The
 * remedy that loses the fewest writes comes first. There are three cases:
 * 1. No standby responds: start a stopped server.
 * 2. A standby responds: promote the one that has received most, or repair it first if it is not ready.
 * 3. The last primary is also merely stopped: offer to start it, as well as case 2.
 */
export function adviseOnPostgresFailover(
  lab: string,
  { replicas }: DatabaseView,
  facts: readonly PostgresServerFacts[],
): Advice {
  const standbys = replicas
    .filter(({ kind, answers }) => kind === 'standby' && answers)
    .map((replica) => {
      const report = facts.find(({ node }) => node.name === replica.node)?.report;
      // The positions in the write-ahead log (WAL) up to which the standby has received and replayed it.
      const position = parseWalPosition(report?.received ?? '') ?? 0n;
      const replayed = parseWalPosition(replica.log ?? '') ?? 0n;
      // A standby is ready for promotion unless it is disconnected, unable to replay (`blocked`), or configured as
      // read-only.
      const isReady = replica.cut !== true && replica.impaired?.cause !== 'blocked' && report?.readOnly !== true;
      return { node: replica.node, timeline: replica.term ?? 0, position, replayed, isReady };
    })
    // Rank the standbys by timeline and received WAL. Among equals, the one with the least to replay is promoted
    // fastest.
    .toSorted(
      (a, b) =>
        b.timeline - a.timeline ||
        Number(b.position - a.position) ||
        Number(b.isReady) - Number(a.isReady) ||
        Number(b.replayed - a.replayed),
    );
  const findStopReason = (node: string) => facts.find((one) => one.node.name === node)?.stop ?? null;
  // Leave out servers that fail to start, which have their own warning.
  const stopped = replicas.filter(({ kind, node }) => kind === 'stopped' && canServerStart(findStopReason(node)));
  // Only suggest starting the single primary of the newest timeline. An old primary that was replaced would cause a
  // split brain.
  const newestTimeline = Math.max(...replicas.map(({ term }) => term ?? 0));
  const [lastPrimary, secondPrimary] = replicas.filter(
    ({ leads, term }) => leads === true && (term ?? newestTimeline) === newestTimeline,
  );
  const stoppedPrimary = secondPrimary === undefined ? stopped.find((one) => one === lastPrimary) : undefined;
  const [bestStandby] = standbys;
  if (bestStandby === undefined) {
    const server = stoppedPrimary ?? stopped.find(({ leads }) => leads !== true);
    return server === undefined ? {} : advise(lab, 'Start a server', actionRemedy('start-server', server.node));
  }
  const laggingStandbys = standbys.filter(
    ({ timeline, position }) => timeline < bestStandby.timeline || position < bestStandby.position,
  );
  const lagNotes = laggingStandbys.map(({ node, timeline, position }) =>
    timeline < bestStandby.timeline
      ? ` ${node} is on an older timeline.`
      : ` ${node} lacks ${(bestStandby.position - position).toLocaleString('en')} bytes of its write-ahead log.`,
  );
  const candidates = standbys.filter((one) => !laggingStandbys.includes(one) && one.isReady).map(({ node }) => node);
  const receivedMostClause =
    laggingStandbys.length === 0 ? '' : `, which ${candidates.length > 1 ? 'have' : 'has'} received most`;
  const promoteHint = bestStandby.isReady
    ? `Promote ${formatList(candidates, 'or')}${receivedMostClause}: ${quoteRemedy(lab, actionRemedy('promote', bestStandby.node))}`
    : `Repair ${bestStandby.node}${receivedMostClause}, and then promote it`;
  // A hint that ends with its command gets no full stop, unless more sentences follow.
  const endsWithCommand = lagNotes.length === 0 && stoppedPrimary === undefined && bestStandby.isReady;
  const advice = endsWithCommand ? promoteHint : `${promoteHint}.${lagNotes.join('')}`;
  const remedies = bestStandby.isReady ? [actionRemedy('promote', bestStandby.node)] : [];
  if (stoppedPrimary === undefined) return { fix: advice, remedies };
  const startRemedy = actionRemedy('start-server', stoppedPrimary.node);
  return {
    fix: `${advice} Or start the server on ${stoppedPrimary.node} again, which keeps all its writes: ${quoteRemedy(lab, startRemedy)}`,
    remedies: [startRemedy, ...remedies],
  };
}
