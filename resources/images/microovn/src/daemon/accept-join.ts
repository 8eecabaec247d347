import type { X509Certificate } from 'node:crypto';
import type { MicroOvnService } from '../api.ts';
import { findMemberNameProblem } from '../names.ts';
import { TransactionError } from './transaction.ts';
import type { LocalMember } from './local-member.ts';
import { listCentralAddresses, insertMember, chooseDefaultServices, consumeJoinToken } from './operations.ts';
import type { JoinResponse, JoinRequest } from './peer-api.ts';
import { DaemonApiError } from './refusal.ts';
import { getClusterAuthority } from './cluster-contents.ts';
import { secretHash } from './token.ts';
import { listCertificateDnsNames } from './x509.ts';

/**
 * Admits a node to the MicroOVN cluster if it presents the secret of a join token, and returns what the node needs to
 * start its services. The token is consumed and the member added in one transaction. So a token works only once, and at
 * most three members get the service `central` by default, even if several nodes join at the same time.
 * @param localMember this node, which is already a member
 * @param certificate the certificate that the joining node presented, which identifies that node from then on
 * @throws DaemonApiError with MicroOVN's message, e.g. `CoreTokenRecord not found`, `Token expired`
 */
export async function acceptJoin(
  localMember: LocalMember,
  request: JoinRequest,
  certificate: X509Certificate,
): Promise<JoinResponse> {
  const hash = secretHash(request.secret);
  const nameProblem = findMemberNameProblem(request.name);
  if (nameProblem !== null)
    throw new DaemonApiError(400, `Cluster member name "${request.name}" is not a valid FQDN: ${nameProblem}`);
  let services: readonly MicroOvnService[] = [];
  try {
    // The callback checks the database's current contents, and returns the operations of the transaction.
    await localMember.database.transactOnContents((contents) => {
      const token = contents.tokens.find((other) => other.secretHash === hash);
      if (token === undefined) throw new DaemonApiError(404, 'CoreTokenRecord not found');
      const canExpire = token.expires !== 0;
      if (canExpire && token.expires < Date.now()) throw new DaemonApiError(403, 'Token expired');
      const matchesTokenName = request.name === token.name && listCertificateDnsNames(certificate).includes(token.name);
      if (!matchesTokenName)
        throw new DaemonApiError(403, 'Joining server certificate SAN does not contain join token name');
      if (contents.members.some((other) => other.name === request.name))
        throw new DaemonApiError(409, 'This "core_cluster_members" entry already exists');
      if (contents.members.some((other) => other.address === request.address))
        throw new DaemonApiError(409, `Remote with address "${request.address}" exists`);
      services = request.services ?? chooseDefaultServices(contents);
      const { name, address, encapIp } = request;
      // The services count as planned until the joining node has started them.
      const row = { name, address, encapIp, certificate: certificate.toString(), planned: services };
      return [...consumeJoinToken(token.name, hash), insertMember(row, contents)];
    });
  } catch (error) {
    if (error instanceof TransactionError && error.kind === 'unique')
      throw new DaemonApiError(409, 'This "core_cluster_members" entry already exists');
    throw error;
  }
  // Wait until this node sees the new row, so that the response lists the new member too.
  const contents = await localMember.database.waitFor(
    (current) => (current.members.some(({ name }) => name === request.name) ? current : null),
    /* timeoutMs */ 10_000,
    /* timeoutMessage */ 'context deadline exceeded',
  );
  return {
    cluster: localMember.identity.clusterKeyPair,
    authority: getClusterAuthority(contents),
    members: contents.members,
    services,
    centrals: listCentralAddresses(contents),
  };
}
