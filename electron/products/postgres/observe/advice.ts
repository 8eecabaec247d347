import type { DatabaseView } from '../../../../shared/model/database.ts';
import { advise, actionRemedy, quoteRemedy, type Advice } from '../../../../shared/verdict/remedy.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import type { PostgresServerFacts } from './database-view.ts';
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
  const rankedStandbys = replicas
    .filter(({ kind, answers }) => kind === 'standby' && answers)
    .map((replica) => {
      const report = facts.find(({ node }) => node.name === replica.node)?.report;
      const receivedWal = parseWalPosition(report?.received ?? '') ?? 0n;
      const replayedWal = parseWalPosition(replica.log ?? '') ?? 0n;
      // `blocked` means that the standby cannot replay its WAL.
      const isReady = replica.cut !== true && replica.impaired?.cause !== 'blocked' && report?.readOnly !== true;
      return { node: replica.node, timeline: replica.term ?? 0, receivedWal, replayedWal, isReady };
    })
    // Rank the standbys by timeline and received WAL. Among equals, the one with the least to replay is promoted
    // fastest.
    .toSorted(
      (a, b) =>
        b.timeline - a.timeline ||
        Number(b.receivedWal - a.receivedWal) ||
        Number(b.isReady) - Number(a.isReady) ||
        Number(b.replayedWal - a.replayedWal),
    );
  const findStopReason = (node: string) => facts.find((one) => one.node.name === node)?.stopReason ?? null;
  // Leave out servers that fail to start, which have their own warning.
  const startableServers = replicas.filter(
    ({ kind, node }) => kind === 'stopped' && canServerStart(findStopReason(node)),
  );
  // Suggest starting a primary only if it is the sole one on the newest timeline (`term`). Starting a primary that has
  // been replaced would cause a split brain.
  const newestTimeline = Math.max(...replicas.map(({ term }) => term ?? 0));
  const newestPrimaries = replicas.filter(
    ({ leads, term }) => leads === true && (term ?? newestTimeline) === newestTimeline,
  );
  const stoppedPrimary =
    newestPrimaries.length === 1 ? startableServers.find((one) => one === newestPrimaries[0]) : undefined;
  const [bestStandby] = rankedStandbys;
  if (bestStandby === undefined) {
    const server = stoppedPrimary ?? startableServers.find(({ leads }) => leads !== true);
    return server === undefined ? {} : advise(lab, 'Start a server', actionRemedy('start-server', server.node));
  }
  const laggingStandbys = rankedStandbys.filter(
    ({ timeline, receivedWal }) => timeline < bestStandby.timeline || receivedWal < bestStandby.receivedWal,
  );
  const lagNotes = laggingStandbys.map(({ node, timeline, receivedWal }) =>
    timeline < bestStandby.timeline
      ? ` ${node} is on an older timeline.`
      : ` ${node} lacks ${(bestStandby.receivedWal - receivedWal).toLocaleString('en')} bytes of its write-ahead log.`,
  );
  const candidates = rankedStandbys
    .filter((one) => !laggingStandbys.includes(one) && one.isReady)
    .map(({ node }) => node);
  const receivedMostClause =
    laggingStandbys.length === 0 ? '' : `, which ${candidates.length > 1 ? 'have' : 'has'} received most`;
  const promoteSentence = bestStandby.isReady
    ? `Promote ${formatList(candidates, 'or')}${receivedMostClause}: ${quoteRemedy(lab, actionRemedy('promote', bestStandby.node))}`
    : `Repair ${bestStandby.node}${receivedMostClause}, and then promote it`;
  // Advice that ends with its command gets no full stop.
  const endsWithCommand = lagNotes.length === 0 && stoppedPrimary === undefined && bestStandby.isReady;
  const promoteAdvice = endsWithCommand ? promoteSentence : `${promoteSentence}.${lagNotes.join('')}`;
  const promoteRemedies = bestStandby.isReady ? [actionRemedy('promote', bestStandby.node)] : [];
  if (stoppedPrimary === undefined) return { fix: promoteAdvice, remedies: promoteRemedies };
  const startRemedy = actionRemedy('start-server', stoppedPrimary.node);
  return {
    fix: `${promoteAdvice} Or start the server on ${stoppedPrimary.node} again, which keeps all its writes: ${quoteRemedy(lab, startRemedy)}`,
    remedies: [startRemedy, ...promoteRemedies],
  };
}
