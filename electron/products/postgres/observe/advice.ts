import type { DatabaseView, Replica } from '../../../../shared/model/database.ts';
import { quorumOf } from '../../../../shared/verdict/quorum.ts';
import { advise, actionRemedy, quoted, type Advice } from '../../../../shared/verdict/remedy.ts';
import { listed } from '../../../../shared/text/sentences.ts';
import type { ServerFacts } from './database-view.ts';
import { readPosition } from './wal-position.ts';

/** What to do in a lab without a primary: the way that loses least comes first. */
export function failoverAdvice(lab: string, { replicas }: DatabaseView, facts: readonly ServerFacts[]): Advice {
  const standbys = replicas
    .filter(({ kind, answers }) => kind === 'standby' && answers)
    .map((replica) => {
      const report = facts.find(({ node }) => node.name === replica.node)?.report;
      const [position, replayed] = [readPosition(report?.received ?? '') ?? 0n, readPosition(replica.log ?? '') ?? 0n];
      const isReady = replica.cut !== true && replica.impaired?.cause !== 'blocked';
      return { node: replica.node, timeline: replica.term ?? 0, position, replayed, isReady };
    })
    // Among equals, the one with least to replay is promoted soonest.
    .toSorted(
      (a, b) =>
        b.timeline - a.timeline ||
        Number(b.position - a.position) ||
        Number(b.isReady) - Number(a.isReady) ||
        Number(b.replayed - a.replayed),
    );
  const stopped = replicas.filter(({ kind }) => kind === 'stopped');
  // An old primary that another has replaced would split the cluster.
  const newest = Math.max(...replicas.map(({ term }) => term ?? 0));
  const primary = stopped.find(({ leads, term }) => leads === true && (term ?? newest) === newest);
  const [best] = standbys;
  if (best === undefined) {
    const server = primary ?? stopped.find(({ leads }) => leads !== true) ?? stopped[0];
    return server === undefined ? {} : advise(lab, 'Start a server', actionRemedy('start-server', server.node));
  }
  const behind = standbys.filter(({ timeline, position }) => timeline < best.timeline || position < best.position);
  const lacks = behind.map(({ node, timeline, position }) =>
    timeline < best.timeline
      ? ` ${node} is on an older timeline.`
      : ` ${node} lacks ${(best.position - position).toLocaleString('en')} bytes of its write-ahead log.`,
  );
  const equals = standbys.filter((one) => !behind.includes(one) && one.isReady).map(({ node }) => node);
  const most = behind.length === 0 ? '' : `, which ${equals.length > 1 ? 'have' : 'has'} received most`;
  const promote = best.isReady
    ? `Promote ${listed(equals, 'or')}${most}: ${quoted(lab, actionRemedy('promote', best.node))}`
    : `Repair ${best.node}${most}, and then promote it`;
  const advice = lacks.length === 0 && primary === undefined && best.isReady ? promote : `${promote}.${lacks.join('')}`;
  const remedies = best.isReady ? [actionRemedy('promote', best.node)] : [];
  if (primary === undefined) return { fix: advice, remedies };
  const start = actionRemedy('start-server', primary.node);
  return {
    fix: `${advice} Or start the server on ${primary.node} again, which keeps all its writes: ${quoted(lab, start)}`,
    remedies: [start, ...remedies],
  };
}

/**
 * The repair for a standby that does not replicate, but only for a cause that is recognised. Empty while there is no primary to follow.
 * @param error its last error, from its log
 */
export function standbyAdvice(lab: string, replica: Replica, database: DatabaseView, error: string | null): Advice {
  const { node, cut, sync } = replica;
  const { leader } = quorumOf(database);
  const rejoin = actionRemedy('rejoin', node);
  if (leader === null) return {};
  if (cut === true) return advise(lab, `Reconnect ${node}`, { do: 'restore', nodes: [node] });
  if (sync?.node !== leader || error?.includes('forked off') === true)
    return advise(lab, `Let it follow ${leader}`, rejoin);
  if (/has already been removed|can no longer get changes from replication slot/.test(error ?? ''))
    return advise(lab, `Copy everything from ${leader}`, {
      do: 'flow',
      flow: 'rejoin',
      node,
      settings: { how: 'copy' },
    });
  if (/replication slot "\w+" does not exist/.test(error ?? ''))
    return advise(lab, `This creates the slot on ${leader}`, rejoin);
  if (/password authentication failed|no password supplied/.test(error ?? ''))
    return { fix: `Correct the password of replicator in /var/lib/postgresql/.pgpass on ${node}.` };
  if (/pg_hba\.conf/.test(error ?? ''))
    return { fix: `Allow replication from ${node} in pg_hba.conf on ${leader}, and reload it.` };
  return { fix: `The cause is not known. See /var/log/postgresql/postgresql-17-main.log on ${node} and ${leader}.` };
}
