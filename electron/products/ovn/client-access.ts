import { findClientAddress } from '../../../shared/connections.ts';
import { LabError } from '../../../shared/errors.ts';
import type { DatabaseInfo } from '../../../shared/model/database.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { hasElections } from '../../../shared/model/replication.ts';
import { findPrograms, type RunningPrograms } from '../../core/observers/running-programs.ts';
import {
  clientFilesFolder,
  readMemberPrograms,
  type AccessContext,
  type ClientAccess,
} from '../../core/recipes/client-access.ts';
import { readAgreedUpstream, type ActiveServerRoute } from './client/agreed-upstream.ts';
import { readListeners, type OvsdbListeners } from './client/listeners.ts';
import { getNodeTlsFiles, type TlsFiles } from './client/tls-files.ts';
import { northbound, southbound } from './info.ts';
import { parseNorthdRemotes } from './observe/northd/source.ts';
import type { ObservedOvnDatabase } from './observe/ovsdb/database-server.ts';
import { formatEndpoint, listServerEndpoints, parseEndpoint } from './observe/routes/endpoints.ts';

const copiedTlsFiles: TlsFiles = {
  key: `${clientFilesFolder}/ovn-privkey.pem`,
  certificate: `${clientFilesFolder}/ovn-cert.pem`,
  caCertificate: `${clientFilesFolder}/ovn-cacert.pem`,
};

/** What differs between the recipes of OVN. */
interface OvnAccessOptions {
  readonly databases: readonly ObservedOvnDatabase[];
  /** The clients of a Raft cluster are configured with every server. */
  readonly route: 'every-server' | ActiveServerRoute;
  /** The paths of a client's certificate and its other files in the node. */
  readonly tls?: TlsFiles;
}

/**
 * Returns the variables that `ovn-nbctl` and `ovn-sbctl` read (ovn-nbctl(8), "Environment"), with a node's certificate
 * if the servers use TLS.
 * @throws LabError 'source/unreadable' if a file of that certificate is missing
 */
export async function describeOvnAccess(
  lab: AccessContext,
  { databases, route, tls = getNodeTlsFiles(lab.node) }: OvnAccessOptions,
): Promise<ClientAccess> {
  const running = route === 'every-server' ? await readMemberPrograms(lab) : null;
  const readAgreedRemotes = async (server: ObservedOvnDatabase) => {
    if (route === 'every-server')
      return running && findAgreedRemotes(lab, server.id, running, await readListeners(lab.sockets, server));
    const upstream = await readAgreedUpstream(lab, server, route);
    return upstream === null ? null : [upstream];
  };
  const readVariable = async ({ id }: DatabaseInfo) => {
    const server = databases.find((one) => one.id === id);
    const agreed = server && (await readAgreedRemotes(server));
    const addresses = agreed ?? listObservedRemotes(await lab.inspect(), id, lab.members);
    return addresses.length === 0 ? [] : [[`OVN_${id.toUpperCase()}_DB`, addresses.join(',')] as const];
  };
  const remotes = (await Promise.all([northbound, southbound].map(readVariable))).flat();
  const variables = Object.fromEntries(remotes);
  if (!remotes.some(([, addresses]) => addresses.includes('ssl:'))) return { variables };
  const files = (['key', 'certificate', 'caCertificate'] as const).map(async (kind) => {
    const content = await lab.readFile(tls[kind]);
    if (content !== null) return { path: copiedTlsFiles[kind], content };
    throw new LabError('source/unreadable', `The servers use TLS, but ${lab.node} has no ${tls[kind]} for a client.`);
  });
  const options = `-p ${copiedTlsFiles.key} -c ${copiedTlsFiles.certificate} -C ${copiedTlsFiles.caCertificate}`;
  return {
    variables: { ...variables, OVN_NBCTL_OPTIONS: options, OVN_SBCTL_OPTIONS: options },
    files: await Promise.all(files),
  };
}

/**
 * Returns the remotes with which the node's ovn-northd runs, if they name each member once, and the node's own server
 * accepts clients at its one. Otherwise returns null, because northd or that server may be misconfigured.
 * @param listeners those of the node's server of this database, or null if it does not respond
 */
export function findAgreedRemotes(
  { address: ownAddress, members }: Pick<AccessContext, 'address' | 'members'>,
  id: string,
  running: RunningPrograms,
  listeners: OvsdbListeners | null,
): readonly string[] | null {
  const configured = parseNorthdRemotes(findPrograms(running, 'ovn-northd')[0]?.argv ?? [], id);
  const remotes = members.flatMap(
    ({ address }) => configured.find((one) => parseEndpoint(one)?.host === address) ?? [],
  );
  if (listeners === null || remotes.length !== members.length || configured.length !== members.length) return null;
  // The first endpoint is the least restricted one.
  const [endpoint] = listServerEndpoints(listeners, running.listeners, ownAddress);
  return endpoint !== undefined && remotes.includes(formatEndpoint(endpoint)) ? remotes : null;
}

/**
 * Lists the addresses that a client is configured with: those of all servers of a Raft cluster, and otherwise the one
 * address that accepts writes. A server that is down is expected to come back with the others' protocol and port.
 */
function listObservedRemotes({ databases }: LabView, id: string, members: AccessContext['members']): readonly string[] {
  const database = databases.find((one) => one.id === id);
  const leaderAddress = database && findClientAddress(database);
  if (database === undefined || leaderAddress === undefined) return [];
  if (!hasElections(database)) return [leaderAddress];
  return members.flatMap(({ node, address }) => {
    const replica = database.replicas.find((one) => one.node === node && one.kind !== 'none');
    return replica === undefined ? [] : (replica.clientAddress ?? leaderAddress.replace(/:.*:/, `:${address}:`));
  });
}
