import type { X509Certificate } from 'node:crypto';
import type { TLSSocket } from 'node:tls';
import type { OvnDatabase, MicroOvnService } from '../api.ts';
import { acceptJoin } from './accept-join.ts';
import type { LocalMember } from './local-member.ts';
import { deleteMember } from './operations.ts';
import { readExpectedSchemaVersion } from './ovn-services.ts';
import type { JoinRequest, PeerReissueResponse } from './peer-api.ts';
import { listRequiredCertificates } from './pki.ts';
import { DaemonApiError } from './refusal.ts';
import { leaveWithBackup, transferVote } from './removal.ts';
import type { RestHandler, RestInput } from './rest.ts';
import { configKey } from './cluster-contents.ts';
import { computeFingerprint } from './x509.ts';

/** Builds the handlers for HTTPS requests from the MicroOVN daemons of other nodes. */
export function buildPeerRoutes(localMember: LocalMember): Readonly<Record<string, RestHandler>> {
  /** Wraps a handler so that it accepts only members, which are identified by their certificate. */
  const membersOnly =
    (handler: RestHandler): RestHandler =>
    (input) => {
      const peerFingerprint = computeFingerprint(getPeerCertificate(input));
      if (!localMember.trustedMembers.some((other) => computeFingerprint(other.certificate) === peerFingerprint))
        throw new DaemonApiError(403, 'not authorized');
      return handler(input);
    };
  const getServiceParam = (input: RestInput) => input.params['name'] as MicroOvnService;
  return {
    'GET /core/1.0/ready': membersOnly(() => Promise.resolve(null)),
    // A joining node is not a member yet. The secret of its join token authorises it.
    'POST /core/internal/cluster': (input) =>
      acceptJoin(localMember, parseJoinRequest(input.body), getPeerCertificate(input)),
    // A node whose join has failed removes itself with this request. It must present the certificate in the record that
    // it deletes.
    'DELETE /core/internal/cluster/:name': async (input) => {
      const peerFingerprint = computeFingerprint(getPeerCertificate(input));
      await localMember.database.transactOnContents((snapshot) => {
        const record = snapshot.members.find(({ name }) => name === input.params['name']);
        if (record === undefined) return [];
        if (computeFingerprint(record.certificate) !== peerFingerprint) throw new DaemonApiError(403, 'not authorized');
        return [deleteMember(record.name)];
      });
    },
    // Another member is removing this one, so this one hands over its vote and leaves.
    'POST /core/internal/hooks/pre-remove': membersOnly(async (input) => {
      await transferVote(localMember);
      await leaveWithBackup(localMember);
      input.afterResponse(localMember.settings.onRemoved);
    }),
    'PUT /1.0/service/:name': membersOnly((input) => localMember.enableService(getServiceParam(input))),
    'DELETE /1.0/service/:name': membersOnly((input) =>
      localMember.disableService(getServiceParam(input), input.query['allowDisableLastCentral'] === 'true'),
    ),
    'GET /1.0/ovsdb/schema/:database/expected': membersOnly((input) =>
      Promise.resolve({ version: readExpectedSchemaVersion(input.params['database'] as OvnDatabase) }),
    ),
    'PUT /core/internal/certificates': membersOnly((input) =>
      reissueAllCertificates(localMember, parseCaCertificate(input.body)),
    ),
  };
}

/**
 * Reissues all certificates of this member with a new CA. It first waits until this member's view of the cluster
 * database has that CA.
 */
export async function reissueAllCertificates(
  localMember: LocalMember,
  caCertificate: string,
): Promise<PeerReissueResponse> {
  const timeoutMs = 5000;
  const snapshot = await localMember.database.waitFor(
    (current) => (current.config.get(configKey.caCertificate) === caCertificate ? current : null),
    timeoutMs,
    'the new CA has not reached this member',
  );
  const names = listRequiredCertificates(localMember.getOwnRow(snapshot).services);
  await localMember.reissueOutdatedCertificates();
  return { services: names.map((name) => ({ name, success: true })) };
}

function getPeerCertificate(input: RestInput): X509Certificate {
  const certificate = (input.request.socket as TLSSocket).getPeerX509Certificate();
  if (certificate === undefined) throw new DaemonApiError(403, 'not authorized');
  return certificate;
}

function parseJoinRequest(body: unknown): JoinRequest {
  const request = body as Partial<JoinRequest> | null;
  const requiredFields = [request?.name, request?.address, request?.secret, request?.encapIp];
  if (request === null || requiredFields.some((text) => typeof text !== 'string'))
    throw new DaemonApiError(400, 'not a join request');
  return request as JoinRequest;
}

function parseCaCertificate(body: unknown): string {
  const { certificate } = (body ?? {}) as { certificate?: unknown };
  if (typeof certificate !== 'string') throw new DaemonApiError(400, 'not a CA certificate');
  return certificate;
}
