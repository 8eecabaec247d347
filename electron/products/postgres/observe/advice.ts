import type { DatabaseView } from '../../../../shared/model/database.ts';
import { advise, actionRemedy, quoteRemedy, type Advice } from '../../../../shared/verdict/remedy.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import type { PostgresServerFacts } from './database-view.ts';
import { canServerStart } from './stop-causes.ts';
import { parseWalPosition } from './wal-position.ts';

/**
 * Returns the advice for a PostgreSQL lab without a primary: which standby to promote, or which server to start. The
 * remedy that loses the fewest writes comes first.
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
      const [position, replayed] = [
        parseWalPosition(report?.received ?? '') ?? 0n,
        parseWalPosition(replica.log ?? '') ?? 0n,
      ];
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
  const findStop = (node: string) => facts.find((one) => one.node.name === node)?.stop ?? null;
  // Leave out servers that fail to start, which have their own warning.
  const stopped = replicas.filter(({ kind, node }) => kind === 'stopped' && canServerStart(findStop(node)));
  // Only suggest starting the single primary of the newest timeline. An old primary that was replaced would cause a
  // split brain.
  const newestTimeline = Math.max(...replicas.map(({ term }) => term ?? 0));
  const [lastPrimary, rival] = replicas.filter(
    ({ leads, term }) => leads === true && (term ?? newestTimeline) === newestTimeline,
  );
  const primary = rival === undefined ? stopped.find((one) => one === lastPrimary) : undefined;
  const [best] = standbys;
  if (best === undefined) {
    const server = primary ?? stopped.find(({ leads }) => leads !== true);
    return server === undefined ? {} : advise(lab, 'Start a server', actionRemedy('start-server', server.node));
  }
  const behind = standbys.filter(({ timeline, position }) => timeline < best.timeline || position < best.position);
  const lagNotes = behind.map(({ node, timeline, position }) =>
    timeline < best.timeline
      ? ` ${node} is on an older timeline.`
      : ` ${node} lacks ${(best.position - position).toLocaleString('en')} bytes of its write-ahead log.`,
  );
  const candidates = standbys.filter((one) => !behind.includes(one) && one.isReady).map(({ node }) => node);
  const mostClause = behind.length === 0 ? '' : `, which ${candidates.length > 1 ? 'have' : 'has'} received most`;
  const promoteHint = best.isReady
    ? `Promote ${formatList(candidates, 'or')}${mostClause}: ${quoteRemedy(lab, actionRemedy('promote', best.node))}`
    : `Repair ${best.node}${mostClause}, and then promote it`;
  const advice =
    lagNotes.length === 0 && primary === undefined && best.isReady
      ? promoteHint
      : `${promoteHint}.${lagNotes.join('')}`;
  const remedies = best.isReady ? [actionRemedy('promote', best.node)] : [];
  if (primary === undefined) return { fix: advice, remedies };
  const start = actionRemedy('start-server', primary.node);
  return {
    fix: `${advice} Or start the server on ${primary.node} again, which keeps all its writes: ${quoteRemedy(lab, start)}`,
    remedies: [start, ...remedies],
  };
}
