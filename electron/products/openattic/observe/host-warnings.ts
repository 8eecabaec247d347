import type { Warning } from '../../../../shared/model/warning.ts';
import { actionRemedy, advise, type Advice } from '../../../../shared/verdict/remedy.ts';
import type { HasPersisted } from '../../../core/observers/problem-debouncer.ts';
import type { AgentFacts } from './inventory.ts';
import { hasOlderImage, type KnownNodes } from '../../../core/recipes/service-commands.ts';

/** How long an agent (the management daemon of a host) must be unresponsive before there is a warning. */
const debounceMs = {
  // Allows for the automatic restart of an agent that has exited.
  stoppedResponding: 5000,
  // The initial poll has already waited.
  neverResponded: 500,
};

/** The observations from which the warnings about hosts are derived. */
export interface HostFacts {
  /** The name of the lab, for the commands in the advice. */
  readonly lab: string;
  readonly nodes: KnownNodes;
  /** The hosts that were set up and whose nodes are running. */
  readonly hosts: readonly AgentFacts[];
  /** The node with the primary database. Null if there is none, or several. */
  readonly primary: string | null;
  /** The port on which the primary listens. */
  readonly primaryPort: number | null;
  /** Returns the node that a host name in `database.ini` refers to, or null if it is unknown. */
  readonly findNode: (host: string) => string | null;
}

/**
 * Warns of openATTIC hosts that cannot manage any storage, not even their own: their agent does not respond, or cannot
 * reach the shared database.
 */
export function buildHostWarnings(facts: HostFacts, hasPersisted: HasPersisted): readonly Warning[] {
  return facts.hosts.flatMap((host): readonly Warning[] => {
    const { node, answers, status } = host;
    if (!answers) {
      const hasNeverResponded = status === null;
      const delayMs = hasNeverResponded ? debounceMs.neverResponded : debounceMs.stoppedResponding;
      if (!hasPersisted(`agent ${node}`, delayMs)) return [];
      const advice = hasOlderImage(facts.nodes, node)
        ? advise(facts.lab, 'Restart its node', { do: 'restart', nodes: [node] })
        : advise(facts.lab, 'Restart it', { do: 'type', node, command: 'systemctl restart openattic-systemd' });
      return [{ code: 'host/silent', message: `The agent on ${node} does not respond.`, ...advice, node }];
    }
    if (status?.error == null) return [];
    const message = `${node} cannot reach the shared database, so it knows no hosts and no storage: ${status.error}`;
    // Empty `peers` mean that a faulty link to the primary of any database can explain this warning.
    return [{ code: 'host/no-database', message, ...adviseOnLostDatabase(facts, host), node, peers: [] }];
  });
}

/** Returns the port to which a host has failed to connect, from libpq's message, or null if that names none. */
export const findFailedPort = (error: string | null | undefined): number | null =>
  Number(/, port (\d+) failed/.exec(error ?? '')?.[1]) || null;

/**
 * Advises `use-primary` if the host is configured for another node or port than the primary's. Otherwise passes on the
 * agent's hint.
 */
function adviseOnLostDatabase(
  { lab, primary, primaryPort, findNode }: HostFacts,
  { node, status }: AgentFacts,
): Advice {
  // The agent reports the database host only within its error, which is libpq's message, e.g.
  // `connection to server at "localhost" (::1), port 5432 failed`.
  const databaseHost = /server at "([^"]+)"/.exec(status?.error ?? '')?.[1] ?? '';
  const databaseNode = databaseHost === 'localhost' ? node : findNode(databaseHost);
  if (primary !== null && databaseNode !== null && databaseNode !== primary)
    return advise(
      lab,
      `Its database.ini names ${databaseHost}, but the primary is on ${primary}`,
      actionRemedy('use-primary'),
    );
  const port = findFailedPort(status?.error);
  if (primary !== null && port !== null && port !== primaryPort)
    return advise(
      lab,
      `Its database.ini names port ${port}, but the primary listens on ${primaryPort}`,
      actionRemedy('use-primary'),
    );
  return status?.hint == null ? {} : { fix: status.hint };
}
