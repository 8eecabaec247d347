import { LabError } from '../../../../shared/errors.ts';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import type { OvnNodeAddresses } from '../info.ts';
import { findMostCommonEndpoint, formatEndpoint, parseEndpoint } from '../observe/routes/endpoints.ts';
import type { OvsdbTransport, RaftServerNode } from './commands.ts';
import { createForeignAuthorityError } from './tls.ts';

type AddressKey = 'address' | 'clientAddress';

/** Returns the endpoint on `host` with the protocol and the port that most servers of a database have. */
const findUsualEndpoint = ({ replicas }: DatabaseView, key: AddressKey, host: string) =>
  findMostCommonEndpoint(
    replicas.flatMap((replica) => parseEndpoint(replica[key] ?? '') ?? []).map((endpoint) => ({ ...endpoint, host })),
  );

/**
 * Adds to a node the addresses at which its servers were observed. A server without any, such as a new one, gets the
 * protocols and ports of most others.
 */
export function withObservedAddresses(view: LabView | null, labNode: OvnNodeAddresses): RaftServerNode {
  const findAddress = (database: DatabaseView, key: AddressKey) => {
    const usual = findUsualEndpoint(database, key, labNode.addressByRole.mgmt);
    return database.replicas.find(({ node }) => node === labNode.node)?.[key] ?? (usual && formatEndpoint(usual));
  };
  const replicas = new Map(
    view?.databases.map((one) => [
      one.id,
      { address: findAddress(one, 'address'), clientAddress: findAddress(one, 'clientAddress') },
    ]),
  );
  return { ...labNode, replicas };
}

/**
 * Chooses the protocol of a new node: `ssl` if the servers use it anywhere, so that the node needs a certificate.
 * @throws LabError 'input/invalid' if it cannot get a certificate, or if its servers would need one and would also have
 *   to accept clients without TLS
 */
export function chooseJoinTransport(view: LabView, node: string, deployed: OvsdbTransport): OvsdbTransport {
  const getProtocol = (database: DatabaseView, key: AddressKey) =>
    findUsualEndpoint(database, key, node)?.protocol ?? deployed;
  const protocols = view.databases.flatMap((one) => [getProtocol(one, 'address'), getProtocol(one, 'clientAddress')]);
  if (!protocols.includes('ssl')) return 'tcp';
  if (deployed === 'tcp') throw createForeignAuthorityError(node, 'transport=ssl');
  const plainDatabases = view.databases.filter((one) => getProtocol(one, 'clientAddress') === 'tcp');
  if (plainDatabases.length === 0) return 'ssl';
  throw new LabError(
    'input/invalid',
    `${node} cannot join, because the clients of ${formatList(plainDatabases.map(({ short }) => short))} use plain TCP, and a new node with a certificate only accepts TLS.`,
    { field: 'lab', fix: 'Move these clients back to TLS first.' },
  );
}
