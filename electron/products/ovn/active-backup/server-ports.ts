import { findClientAddress } from '../../../../shared/connections.ts';
import { LabError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { parseEndpoint } from '../observe/routes/endpoints.ts';
import { type ServerAccess } from './commands.ts';

const listTlsDatabases = ({ databases }: LabView) =>
  databases.filter((one) => findClientAddress(one)?.startsWith('ssl:') === true);

/**
 * Checks that a new node needs no certificate.
 * @throws LabError 'input/invalid' if a database was moved to TLS
 */
export function assertPlainTcp(view: LabView, newNode: string): void {
  const [database] = listTlsDatabases(view);
  if (database === undefined) return;
  throw new LabError(
    'input/invalid',
    `${database.short} uses TLS, and Quorate has no certificate authority that could issue a certificate for ${newNode}.`,
    { field: 'lab', fix: 'Move the databases back to plain TCP first.' },
  );
}

/** Returns how the servers of a node are reached. A new node gets the ports of the active servers. */
export function getServerAccess(view: LabView, node: string): ServerAccess {
  const ports = view.databases.map(({ id, ports: usualPorts, replicas }) => {
    const address = replicas.find((replica) => replica.node === node)?.clientAddress;
    return [id, parseEndpoint(address ?? '')?.port ?? usualPorts?.clients] as const;
  });
  const usesHostNames = view.databases.some(({ replicas }) =>
    replicas.some(({ sync }) => sync?.node != null && sync.from.includes(`:${sync.node}:`)),
  );
  return {
    ports: Object.fromEntries(ports),
    tlsDatabases: listTlsDatabases(view).map(({ id }) => id),
    ...(usesHostNames ? { hostName: node } : {}),
  };
}
