import type { DatabaseView, Replica } from '../../../shared/database.ts';
import { quorumOf } from '../../../shared/quorum.ts';
import { listed } from '../../../shared/sentences.ts';
import type { ServerFacts } from './database-view.ts';
import { readPosition } from './wal-position.ts';

const command = (lab: string, ...words: readonly string[]) => `\`quorate do ${lab} ${words.join(' ')}\``;

/** What to do in a lab without a primary: the way that loses least comes first. */
export function failoverAdvice(lab: string, { replicas }: DatabaseView, facts: readonly ServerFacts[]): string {
  const standbys = replicas
    .filter(({ kind, answers }) => kind === 'standby' && answers)
    .map((replica) => {
      const received = facts.find(({ node }) => node.name === replica.node)?.report?.received ?? '';
      const isReady = replica.cut !== true && replica.impaired?.cause !== 'blocked';
      return { node: replica.node, timeline: replica.term ?? 0, position: readPosition(received) ?? 0n, isReady };
    })
    .toSorted(
      (a, b) => b.timeline - a.timeline || Number(b.position - a.position) || Number(b.isReady) - Number(a.isReady),
    );
  const stopped = replicas.filter(({ kind }) => kind === 'stopped');
  const primary = stopped.find(({ leads }) => leads === true);
  const [best] = standbys;
  if (best === undefined) return `Start a server: ${command(lab, 'start-server', (primary ?? stopped[0])?.node ?? '')}`;
  const behind = standbys.filter(({ timeline, position }) => timeline < best.timeline || position < best.position);
  const lacks = behind.map(({ node, timeline, position }) =>
    timeline < best.timeline
      ? ` ${node} is on an older timeline.`
      : ` ${node} lacks ${(best.position - position).toLocaleString('en')} bytes of its write-ahead log.`,
  );
  const equals = standbys.filter((one) => !behind.includes(one) && one.isReady).map(({ node }) => node);
  const most = behind.length === 0 ? '' : `, which ${equals.length > 1 ? 'have' : 'has'} received most`;
  const promote = best.isReady
    ? `Promote ${listed(equals, 'or')}${most}: ${command(lab, 'promote', best.node)}`
    : `Repair ${best.node}${most}, and then promote it`;
  const advice = lacks.length === 0 && primary === undefined && best.isReady ? promote : `${promote}.${lacks.join('')}`;
  return primary === undefined
    ? advice
    : `${advice} Or start the server on ${primary.node} again, which keeps all its writes.`;
}

/**
 * The repair for a standby that does not replicate, but only for a cause that is recognised. Null while there is no primary to follow.
 * @param error its last error, from its log
 */
export function standbyAdvice(
  lab: string,
  replica: Replica,
  database: DatabaseView,
  error: string | null,
): string | null {
  const { node, cut, sync } = replica;
  const { leader } = quorumOf(database);
  const rejoin = command(lab, 'rejoin', node);
  if (leader === null) return null;
  if (cut === true) return `Reconnect ${node}.`;
  if (sync?.node !== leader || error?.includes('forked off') === true) return `Let it follow ${leader}: ${rejoin}`;
  if (/has already been removed|can no longer get changes from replication slot/.test(error ?? ''))
    return `Copy everything from ${leader}: ${command(lab, 'rejoin', node, '--set how=copy')}`;
  if (/replication slot "\w+" does not exist/.test(error ?? '')) return `This creates the slot on ${leader}: ${rejoin}`;
  if (/password authentication failed|no password supplied/.test(error ?? ''))
    return `Correct the password of replicator in /var/lib/postgresql/.pgpass on ${node}.`;
  if (/pg_hba\.conf/.test(error ?? ''))
    return `Allow replication from ${node} in pg_hba.conf on ${leader}, and reload it.`;
  return `The cause is not known. See /var/log/postgresql/postgresql-17-main.log on ${node} and ${leader}.`;
}
