import { findClientAddress } from '../../../shared/connections.ts';
import { LabError } from '../../../shared/errors.ts';
import type { DatabaseView } from '../../../shared/model/database.ts';
import { hasElections } from '../../../shared/model/replication.ts';
import { clientFilesFolder, type AccessContext, type ClientAccess } from '../../core/recipes/client-access.ts';
import { getNodeTlsFiles, type TlsFiles } from './client/tls-files.ts';
import { northbound, southbound } from './info.ts';

const copiedTlsFiles: TlsFiles = {
  key: `${clientFilesFolder}/ovn-privkey.pem`,
  certificate: `${clientFilesFolder}/ovn-cert.pem`,
  caCertificate: `${clientFilesFolder}/ovn-cacert.pem`,
};

/**
 * Returns the variables that `ovn-nbctl` and `ovn-sbctl` read (ovn-nbctl(8), "Environment"), with a node's certificate
 * if the servers use TLS.
 * @param tls the paths of that certificate's files in the node
 * @throws LabError 'source/unreadable' if one of them is missing
 */
export async function describeOvnAccess(lab: AccessContext, tls = getNodeTlsFiles(lab.node)): Promise<ClientAccess> {
  const { databases } = await lab.inspect();
  const remotes = [northbound, southbound].flatMap(({ id }) => {
    const database = databases.find((one) => one.id === id);
    const addresses = database === undefined ? [] : listRemotes(database, lab.members);
    return addresses.length === 0 ? [] : [[`OVN_${id.toUpperCase()}_DB`, addresses.join(',')] as const];
  });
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
 * Lists the addresses that a client is configured with: those of all servers of a Raft cluster, and otherwise the one
 * address that accepts writes. A server that is down is expected to come back with the others' protocol and port.
 */
function listRemotes(database: DatabaseView, members: AccessContext['members']): readonly string[] {
  const leaderAddress = findClientAddress(database);
  if (leaderAddress === undefined) return [];
  if (!hasElections(database)) return [leaderAddress];
  return members.flatMap(({ node, address }) => {
    const replica = database.replicas.find((one) => one.node === node && one.kind !== 'none');
    return replica === undefined ? [] : (replica.clientAddress ?? leaderAddress.replace(/:.*:/, `:${address}:`));
  });
}
