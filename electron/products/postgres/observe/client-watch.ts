import type { DatabaseView } from '../../../../shared/model/database.ts';
import { quorumOf } from '../../../../shared/verdict/quorum.ts';
import { probeClients, type Probed } from '../../../core/observers/client-probe.ts';
import type { Lasts } from '../../../core/observers/lasting.ts';
import type { ObservedLab } from '../../../core/observers/observed-lab.ts';
import { unknownCause } from '../../../core/recipes/causes.ts';
import { attemptAs } from './client-attempt.ts';
import { clientAdvice } from './client-causes.ts';
import type { Clients } from './clients.ts';
import type { ServerFacts } from './database-view.ts';

/** Milliseconds that a deploy may need from the start of the first server until the clients' database exists. */
const creation = 6000;

type Judge = (database: DatabaseView, servers: readonly ServerFacts[], lasts: Lasts) => Probed;

/** Tries each server as these clients do. @returns a function that adds what they get to the database */
export function watchClients(lab: ObservedLab, clients: Clients): Judge {
  let servers: readonly ServerFacts[] = [];
  let primary: string | null = null;
  let isSetUp = false;
  const reportOf = (node: string | null) => servers.find((one) => one.node.name === node)?.report ?? null;
  const canRunOn = (node: string) =>
    clients.canRunOn?.(node) ??
    servers.some((one) => one.node.name === node && (one.answers || one.absence === 'stopped'));
  const isAlone = (server: string) =>
    !servers.some(
      ({ node: { name, state, detached } }) =>
        name !== server && state === 'running' && detached.length === 0 && canRunOn(name),
    );
  const judge = probeClients(lab, {
    addressOf: ({ node, address }) => {
      if (!isSetUp || address === null) return null;
      return clients.useLoopback === true && isAlone(node) ? 'tcp:127.0.0.1:5432' : `tcp:${address}`;
    },
    attempt: attemptAs(clients),
    explain: (failure) => {
      const report = reportOf(failure.node);
      return report === null || primary === null ? unknownCause() : clientAdvice(failure, { clients, report, primary });
    },
    canRunOn,
  });
  return (database, facts, lasts) => {
    servers = facts;
    primary = quorumOf(database).leader;
    // A login before the database exists would leave an error in the log of every new lab. Other nodes are set up after
    // it.
    const databases = reportOf(primary)?.databases;
    isSetUp ||=
      databases !== undefined &&
      (databases.some(({ name }) => name === clients.name) ||
        servers.some(({ node }) => node.name !== primary && canRunOn(node.name)) ||
        (servers.length === 1 && lasts('no database', creation)));
    return tidied(judge(database), primary);
  };
}

/**
 * Roles and databases are replicated, so a standby that refuses clients in the words of the primary needs no warning of
 * its own.
 */
function tidied({ database, warnings }: Probed, primary: string | null): Probed {
  const words = warnings.find(({ node, code }) => node === primary && code === 'client/refused')?.quote?.text;
  const replicas = database.replicas.map((one) =>
    one.node === primary && one.refusesClients !== undefined ? { ...one, status: 'clients cannot write' } : one,
  );
  return {
    database: { ...database, replicas },
    warnings: warnings.filter(({ node, quote }) => node === primary || quote?.text !== words),
  };
}
