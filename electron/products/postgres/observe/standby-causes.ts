import type { DatabaseView, Replica } from '../../../../shared/model/database.ts';
import { quorumOf } from '../../../../shared/verdict/quorum.ts';
import { actionRemedy, advise, type Advice } from '../../../../shared/verdict/remedy.ts';
import { explain, unknownCause, type KnownCause } from '../../../core/recipes/causes.ts';
import { listenAdvice } from './client-causes.ts';
import type { ServerFacts } from './database-view.ts';
import { noSpace, roomAdviceFor } from './low-disk.ts';
import { allowLine, psqlLine, typed } from './typed.ts';

/**
 * The last error of a standby that does not replicate, and the repair if the cause is recognised. The patterns are
 * messages of PostgreSQL 17. There is no repair while there is no primary to follow.
 */
export function standbyAdvice(
  lab: string,
  replica: Replica,
  database: DatabaseView,
  servers: readonly ServerFacts[],
): Advice {
  const { node, cut, sync } = replica;
  const reportOf = (name: string) => servers.find((one) => one.node.name === name)?.report ?? null;
  const error = reportOf(node)?.error ?? null;
  const quote = error === null ? {} : { quote: error };
  const { leader } = quorumOf(database);
  if (leader === null) return quote;
  if (cut === true) return { ...advise(lab, `Reconnect ${node}`, { do: 'reconnect', nodes: [node] }), ...quote };
  // It then never connects again. If too low a limit has paused it, which is an impairment, resuming would shut it
  // down.
  if (sync?.paused === true && replica.impaired === undefined)
    return { ...typed('Its replay is paused', node, psqlLine('SELECT pg_wal_replay_resume()')), ...quote };
  const follow = advise(lab, `Let it follow ${leader}`, actionRemedy('rejoin', node));
  const change = (lead: string, statement: string) => () => typed(lead, leader, psqlLine(statement));
  // `rejoin` has to log in, too.
  const logins: readonly KnownCause[] = [
    {
      pattern: /password authentication failed|no password supplied/,
      advice: () =>
        reportOf(leader)?.expired.includes('replicator') === true
          ? change('The password of replicator has expired', "ALTER ROLE replicator VALID UNTIL 'infinity'")()
          : {
              fix: `Put the password that replicator has on ${leader} into /var/lib/postgresql/.pgpass on ${node}. That file only counts with the mode 600.`,
            },
    },
    {
      pattern: /role "replicator" is not permitted to log in/,
      advice: change('Let the role log in', 'ALTER ROLE replicator LOGIN'),
    },
    {
      pattern: /permission denied to start WAL sender/,
      advice: change('Let the role replicate', 'ALTER ROLE replicator REPLICATION'),
    },
    {
      pattern: /pg_hba\.conf/,
      advice: () =>
        typed('Allow replication in pg_hba.conf', sync?.node ?? leader, allowLine('replication', 'replicator')),
    },
    { pattern: noSpace, advice: ({ input }) => ({ fix: roomAdviceFor(node, input) }) },
  ];
  const isRecognised = logins.some((one) => 'pattern' in one && one.pattern.test(error?.text ?? ''));
  if (sync?.node !== leader && !isRecognised) return { ...follow, ...quote };
  return explain(error, [
    ...logins,
    { pattern: /forked off/, advice: () => follow },
    {
      pattern: /has already been removed|can no longer get changes from replication slot/,
      advice: () =>
        advise(lab, `Copy everything from ${leader}`, {
          do: 'action',
          action: 'rejoin',
          node,
          settings: { how: 'copy' },
        }),
    },
    {
      pattern: /replication slot "\w+" does not exist/,
      advice: () => advise(lab, `This creates the slot on ${leader}`, actionRemedy('rejoin', node)),
    },
    {
      pattern: /(?:at "([\d.]+)"|\(([\d.]+)\)), port (\d+) failed: Connection refused/,
      advice: ([, address, resolved, port]) => {
        const report = reportOf(leader);
        if (report?.port === 5432 && port !== '5432') return follow;
        return (report && listenAdvice(leader, address ?? resolved ?? '', report)) ?? unknownCause();
      },
    },
  ]);
}
