import type { X509Certificate } from 'node:crypto';
import type { TLSSocket } from 'node:tls';
import type { OvnDatabase, MicroOvnService } from '../api.ts';
import { acceptJoin } from './acceptance.ts';
import type { LocalMember } from './local-member.ts';
import { deleteMember } from './operations.ts';
import { expectedSchema } from './ovn-services.ts';
import type { JoinRequest, PeerReissueResponse } from './peer-api.ts';
import { listRequiredCertificates } from './pki.ts';
import { DaemonApiError } from './refusal.ts';
import { transferVote } from './removal.ts';
import type { RestHandler, RestInput } from './rest.ts';
import { configKey } from './cluster-contents.ts';
import { fingerprint } from './x509.ts';

/** Builds the handlers for HTTPS requests from the MicroOVN daemons of other nodes. */
export function buildPeerRoutes(member: LocalMember): Readonly<Record<string, RestHandler>> {
  /** Accepts only members, which are identified by their certificate. */
  const trusted =
    (handler: RestHandler): RestHandler =>
    (input) => {
      const presented = fingerprint(getPeerCertificate(input));
      if (!member.trusted.some((other) => fingerprint(other.certificate) === presented))
        throw new DaemonApiError(403, 'not authorized');
      return handler(input);
    };
  const service = (input: RestInput) => input.params['name'] as MicroOvnService;
  return {
    'GET /core/1.0/ready': trusted(() => Promise.resolve(null)),
    'POST /core/internal/cluster': (input) =>
      acceptJoin(member, parseJoinRequest(input.body), getPeerCertificate(input)),
    // Used by a node whose join has failed. Its certificate proves that it is this member.
    'DELETE /core/internal/cluster/:name': async (input) => {
      const presented = fingerprint(getPeerCertificate(input));
      await member.database.change((snapshot) => {
        const record = snapshot.members.find(({ name }) => name === input.params['name']);
        if (record === undefined) return [];
        if (fingerprint(record.certificate) !== presented) throw new DaemonApiError(403, 'not authorized');
        return [deleteMember(record.name)];
      });
    },
    'POST /core/internal/hooks/pre-remove': trusted(async (input) => {
      await transferVote(member);
      await member.leave();
      input.afterwards(member.settings.onRemoved);
    }),
    'PUT /1.0/service/:name': trusted((input) => member.enable(service(input))),
    'DELETE /1.0/service/:name': trusted((input) =>
      member.disable(service(input), input.query['allowDisableLastCentral'] === 'true'),
    ),
    'GET /1.0/ovsdb/schema/:database/expected': trusted((input) =>
      Promise.resolve({ version: expectedSchema(input.params['database'] as OvnDatabase) }),
    ),
    'PUT /core/internal/certificates': trusted((input) => reissueAll(member, parseAuthority(input.body))),
  };
}

/**
 * Reissues all certificates of this member with a new CA.
 * @param authority certificate of the new CA. Waits until the database of this member has it
 */
export async function reissueAll(member: LocalMember, authority: string): Promise<PeerReissueResponse> {
  const snapshot = await member.database.waitFor(
    (current) => (current.config.get(configKey.caCertificate) === authority ? current : null),
    5000,
    'the new CA has not reached this member',
  );
  const names = listRequiredCertificates(member.self(snapshot).services);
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
