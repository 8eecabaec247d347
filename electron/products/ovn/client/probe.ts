import { LabError } from '../../../../shared/errors.ts';
import { hasVotes } from '../../../../shared/model/database.ts';
import type { Advice } from '../../../../shared/verdict/remedy.ts';
import { addressOn } from '../../../nodes/addresses.ts';
import type { ClientProbe } from '../../../observe/client-probe.ts';
import type { ObservedLab } from '../../../observe/observed-lab.ts';
import { explain } from '../../../recipes/causes.ts';
import type { OvnDatabase } from '../observe/ovsdb/database-server.ts';
import { attemptOvsdb } from './attempt.ts';
import { certificateCauses, listenerAdvice, type OvsdbClients } from './causes.ts';
import { readListeners } from './listeners.ts';

const ports = { nb: 6641, sb: 6642 } as const;

/**
 * Asks the servers of the Northbound or the Southbound as their clients do, for `probeClients`. It uses OVN's usual port on the management
 * network; replace `addressOf` if clients use another address.
 */
export function ovsdbProbe(lab: ObservedLab, database: OvnDatabase, clients: OvsdbClients): ClientProbe {
  const id = database.id === 'sb' ? 'sb' : 'nb';
  /** Causes that the server's settings showed when an attempt failed. */
  const found = new WeakMap<LabError, Advice>();
  const { name } = lab.request;
  return {
    addressOf: ({ node }) => {
      const host = addressOn(lab.nodes.named(node), 'mgmt');
      return host === null ? null : `${clients.tlsOf(node) === null ? 'tcp' : 'ssl'}:${host}:${ports[id]}`;
    },
    attempt: async (attempt) => {
      const { node, address, from, writes } = attempt;
      try {
        const isBackup = !writes && !hasVotes(database);
        await attemptOvsdb(attempt, { database: id, tls: clients.tlsOf(from), isBackup });
      } catch (error) {
        if (!(error instanceof LabError) || !/Connection refused|read only mode/.test(error.message)) throw error;
        const server = lab.nodes.named(node);
        const listeners = server === undefined ? null : await readListeners(lab.sockets(server.id), database);
        const facts = { lab: name, node, address, database, clients };
        const advice = listeners === null ? null : listenerAdvice(facts, error.message, listeners);
        if (advice !== null) found.set(error, advice);
        throw error;
      }
    },
    explain: ({ node, address, error, quote }) =>
      found.get(error) ??
      explain(quote, certificateCauses({ lab: name, node, address, database, clients }, quote.node)),
  };
}
