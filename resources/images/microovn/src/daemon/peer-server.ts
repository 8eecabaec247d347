import type { X509Certificate } from 'node:crypto';
import type { TLSSocket } from 'node:tls';
import type { OvnDatabase, MicroOvnService } from '../api.ts';
import { acceptJoin } from './acceptance.ts';
import type { LocalMember } from './local-member.ts';
import { deleteMember } from './operations.ts';
import { readExpectedSchemaVersion } from './ovn-services.ts';
import type { JoinRequest, PeerReissueResponse } from './peer-api.ts';
import { listRequiredCertificates } from './pki.ts';
import { DaemonApiError } from './refusal.ts';
import { transferVote } from './removal.ts';
import type { RestHandler, RestInput } from './rest.ts';
import { configKey } from './cluster-contents.ts';
import { fingerprint } from './x509.ts';

/** Builds the handlers for HTTPS requests from the MicroOVN daemons of other nodes. */
export function buildPeerRoutes(member: LocalMember): Readonly<Record<string, RestHandler>> {
  /** Wraps a handler so that it accepts only members, which are identified by their certificate. */
  const membersOnly =
    (handler: RestHandler): RestHandler =>
    (input) => {
      const presented = fingerprint(getPeerCertificate(input));
      if (!member.trustedMembers.some((other) => fingerprint(other.certificate) === presented))
        throw new DaemonApiError(403, 'not authorized');
      return handler(input);
    };
  const getServiceParam = (input: RestInput) => input.params['name'] as MicroOvnService;
  return {
    'GET /core/1.0/ready': membersOnly(() => Promise.resolve(null)),
    // A joining node is not a member yet. The secret of its join token authorises it.
    'POST /core/internal/cluster': (input) =>
      acceptJoin(member, parseJoinRequest(input.body), getPeerCertificate(input)),
    // A node whose join has failed removes itself with this request. It must present the certificate in the record that
    // it deletes.
    'DELETE /core/internal/cluster/:name': async (input) => {
      const presented = fingerprint(getPeerCertificate(input));
      await member.database.change((snapshot) => {
        const record = snapshot.members.find(({ name }) => name === input.params['name']);
        if (record === undefined) return [];
        if (fingerprint(record.certificate) !== presented) throw new DaemonApiError(403, 'not authorized');
        return [deleteMember(record.name)];
      });
    },
    // Another member was told to remove this one, so this member hands over its vote and leaves.
    'POST /core/internal/hooks/pre-remove': membersOnly(async (input) => {
      await transferVote(member);
      await member.leave();
      input.afterwards(member.settings.onRemoved);
    }),
    'PUT /1.0/service/:name': membersOnly((input) => member.enable(getServiceParam(input))),
    'DELETE /1.0/service/:name': membersOnly((input) =>
      member.disable(getServiceParam(input), input.query['allowDisableLastCentral'] === 'true'),
    ),
    'GET /1.0/ovsdb/schema/:database/expected': membersOnly((input) =>
      Promise.resolve({ version: readExpectedSchemaVersion(input.params['database'] as OvnDatabase) }),
    ),
    'PUT /core/internal/certificates': membersOnly((input) =>
      reissueAllCertificates(member, parseAuthority(input.body)),
    ),
  };
}

/**
 * Reissues all certificates of this member with a new CA. It first waits until this member's view of the cluster
 * database has that CA.
 * @param authority the certificate of the new CA
 */
export async function reissueAllCertificates(member: LocalMember, authority: string): Promise<PeerReissueResponse> {
  const snapshot = await member.database.waitFor(
    (current) => (current.config.get(configKey.caCertificate) === authority ? current : null),
    5000,
    'the new CA has not reached this member',
  );
  const names = listRequiredCertificates(member.getOwnRow(snapshot).services);
  await member.adoptAuthority();
  return { services: names.map((name) => ({ name, success: true })) };
}

function getPeerCertificate(input: RestInput): X509Certificate {
  const presented = (input.request.socket as TLSSocket).getPeerX509Certificate();
  if (presented === undefined) throw new DaemonApiError(403, 'not authorized');
  return presented;
}

function parseJoinRequest(body: unknown): JoinRequest {
  const value = body as Partial<JoinRequest> | null;
  const texts = [value?.name, value?.address, value?.secret, value?.encapIp];
  if (value === null || texts.some((text) => typeof text !== 'string'))
    throw new DaemonApiError(400, 'not a join request');
  return value as JoinRequest;
}

function parseAuthority(body: unknown): string {
  const { certificate } = (body ?? {}) as { certificate?: unknown };
  if (typeof certificate !== 'string') throw new DaemonApiError(400, 'not a CA certificate');
  return certificate;
}
