import type { X509Certificate } from 'node:crypto';
import type { Service } from '../api.ts';
import { memberNameProblem } from '../names.ts';
import { TransactionError } from './transaction.ts';
import type { LocalMember } from './local-member.ts';
import { centralAddresses, insertMember, placement, takeToken } from './operations.ts';
import type { JoinAnswer, JoinRequest } from './peer-api.ts';
import { Refusal } from './refusal.ts';
import { authorityOf } from './snapshot.ts';
import { secretHash } from './token.ts';
import { dnsNames } from './x509.ts';

/**
 * Admits a node to the MicroOVN cluster if it presents the secret of a join token. The token is consumed and the member
 * added in one transaction, so that a token works only once, and at most three members get `central` even if several
 * join at the same time.
 * @param certificate the certificate that the node presented, which identifies it from then on
 * @throws DaemonApiError with MicroOVN's message, e.g. `CoreTokenRecord not found`, `Token expired`
 */
export async function acceptJoin(
  member: LocalMember,
  request: JoinRequest,
  certificate: X509Certificate,
): Promise<JoinAnswer> {
  const hash = secretHash(request.secret);
  const problem = memberNameProblem(request.name);
  if (problem !== null) throw new Refusal(400, `Cluster member name "${request.name}" is not a valid FQDN: ${problem}`);
  let services: readonly Service[] = [];
  try {
    await member.database.change((snapshot) => {
      const token = snapshot.tokens.find((other) => other.secretHash === hash);
      if (token === undefined) throw new Refusal(404, 'CoreTokenRecord not found');
      if (token.expires !== 0 && token.expires < Date.now()) throw new Refusal(403, 'Token expired');
      if (request.name !== token.name || !dnsNames(certificate).includes(token.name))
        throw new Refusal(403, 'Joining server certificate SAN does not contain join token name');
      if (snapshot.members.some((other) => other.name === request.name))
        throw new Refusal(409, 'This "core_cluster_members" entry already exists');
      if (snapshot.members.some((other) => other.address === request.address))
        throw new Refusal(409, `Remote with address "${request.address}" exists`);
      services = request.services ?? placement(snapshot);
      const { name, address, encapIp } = request;
      const row = { name, address, encapIp, certificate: certificate.toString(), planned: services };
      return [...takeToken(token.name, hash), insertMember(row, snapshot)];
    });
  } catch (error) {
    if (error instanceof TransactionError && error.kind === 'unique')
      throw new Refusal(409, 'This "core_cluster_members" entry already exists');
    throw error;
  }
  const snapshot = await member.database.when(
    (current) => (current.members.some(({ name }) => name === request.name) ? current : null),
    10_000,
    'context deadline exceeded',
  );
  return {
    cluster: member.identity.cluster,
    authority: authorityOf(snapshot),
    members: snapshot.members,
    services,
    centrals: centralAddresses(snapshot),
  };
}
