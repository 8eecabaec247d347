import { isIP } from 'node:net';
import {
  type CaResult,
  CERTIFICATE_NAMES,
  CONFIG_KEYS,
  type ApiHandlers,
  type ClusterMember,
  type ControlRequest,
  type ExpectedSchema,
  type MemberStatus,
  type ReadyResponse,
  type ReissueResult,
  type ServiceChange,
} from '../api.ts';
import { findMemberNameProblem } from '../names.ts';
import { TransactionError } from './transaction.ts';
import type { NodeMember } from './node-member.ts';
import { listCentralAddresses, deleteConfig, insertConfig, purgeTokens, replaceAuthority } from './operations.ts';
import { readExpectedSchemaVersion } from './ovn-services.ts';
import { findCentralAddressesProblem } from './ovn-env.ts';
import type { PeerReissueResponse } from './peer-api.ts';
import { reissueAllCertificates } from './peer-server.ts';
import { createCertificateAuthority } from './pki.ts';
import { DaemonApiError, describeThrownValue } from './refusal.ts';
import { removeMember } from './removal.ts';
import { configKey, type ClusterMemberRow, type ClusterContents } from './cluster-contents.ts';
import { encodeJoinToken, createTokenSecret, secretHash } from './token.ts';
import { findCaProblem, fingerprint } from './x509.ts';
import { writeDaemonLog } from './log.ts';

const STATUS_TIMEOUT_MS = 3000;
const PEER_TIMEOUT_MS = 30_000;

/**
 * The part of the `Daemon` that the handlers use. `requireMember` throws if this node is not a member, or was removed
 * by force. `requireMemberEvenIfRemoved` throws only in the first case.
 */
interface ControlledDaemon {
  requireMember(): NodeMember;
  requireMemberEvenIfRemoved(): NodeMember;
  getReadiness(): ReadyResponse;
  bootstrapOrJoin(request: ControlRequest): Promise<void>;
  resetAndExit(): void;
}

/** Creates the handlers for the daemon's control socket, which serve the `microovn` command on this node. */
export function createControlHandlers(daemon: ControlledDaemon): ApiHandlers {
  const member = () => daemon.requireMember();
  return {
    'POST /core/control': async ({ body }) => {
      await daemon.bootstrapOrJoin(body);
      return null;
    },
    'GET /core/1.0/ready': () => Promise.resolve(daemon.getReadiness()),
    'GET /core/1.0/cluster': () => listMembers(member()),
    'DELETE /core/1.0/cluster/:name': async ({ params, query }) => {
      const localMember = daemon.requireMemberEvenIfRemoved();
      const hasLeft = await removeMember(localMember, params.name, query.force === 'true');
      if (hasLeft) daemon.resetAndExit();
      return null;
    },
    'POST /core/1.0/tokens': async ({ body }) => ({ token: await issueToken(member(), body) }),
    'GET /1.0/services': async () => {
      const { members } = await member().database.ready();
      return members.map(({ name, address, services }) => ({ name, address, services }));
    },
    'PUT /1.0/service/:name': ({ params, query }) =>
      changeServiceOnTarget(member(), query.target, 'PUT', `/1.0/service/${params.name}`, (localMember) =>
        localMember.enable(params.name),
      ),
    'DELETE /1.0/service/:name': ({ params, query }) => {
      const allowsLastCentral = query.allowDisableLastCentral === 'true';
      const path = `/1.0/service/${params.name}${allowsLastCentral ? '?allowDisableLastCentral=true' : ''}`;
      return changeServiceOnTarget(member(), query.target, 'DELETE', path, (localMember) =>
        localMember.disable(params.name, allowsLastCentral),
      );
    },
    'GET /1.0/certificates': async () => {
      const localMember = member();
      const { config } = await localMember.database.ready();
      return localMember.pki.list(await localMember.certificateNames(), config.get(configKey.caAutoRenew) === 'yes');
    },
    'PUT /1.0/certificates/:name': ({ params }) => reissue(member(), params.name),
    'PUT /1.0/ca': ({ body }) => setAuthority(member(), body),
    'GET /1.0/config': async ({ query }) => {
      const { config } = await member().database.ready();
      return { value: config.get(validateConfigKey(query.key)) ?? null };
    },
    'PUT /1.0/config': async ({ body }) => {
      const localMember = member();
      const key = validateConfigKey(body.key);
      const problem = findCentralAddressesProblem(body.value, (text) => isIP(text) !== 0);
      if (problem !== null) throw new DaemonApiError(400, `configuration for key '${key}' not valid: ${problem}`);
      await localMember.database.change(() => [deleteConfig(key), insertConfig(key, body.value)]);
      return null;
    },
    'DELETE /1.0/config': async ({ query }) => {
      const localMember = member();
      const key = validateConfigKey(query.key);
      await localMember.database.change(() => [deleteConfig(key)]);
      return null;
    },
    'GET /1.0/ovsdb/schema/:database/active': async ({ params }) => {
      const localMember = member();
      const centrals = listCentralAddresses(await localMember.database.ready());
      return { version: await localMember.services.activeSchema(params.database, centrals) };
    },
    'GET /1.0/ovsdb/schema/:database/expected/all': async ({ params }) => {
      const localMember = member();
      const { members } = await localMember.database.ready();
      return Promise.all(members.map((other) => getExpectedSchema(localMember, other, params.database)));
    },
  };
}

async function listMembers(localMember: NodeMember): Promise<readonly ClusterMember[]> {
  let snapshot: ClusterContents;
  try {
    snapshot = await localMember.database.ready();
  } catch (error) {
    throw new DaemonApiError(500, `Failed to get cluster members: ${describeThrownValue(error)}`);
  }
  return Promise.all(
    snapshot.members.map(async (other) => ({
      name: other.name,
      address: other.address,
      certificate: other.certificate,
      role: other.role,
      schemaInternalVersion: other.schemaInternal,
      schemaExternalVersion: other.schemaExternal,
      lastHeartbeat: other.lastHeartbeat,
      status: await getMemberStatus(localMember, other),
      extensions: other.extensions,
    })),
  );
}

async function getMemberStatus(localMember: NodeMember, other: ClusterMemberRow): Promise<MemberStatus> {
  return (await localMember.isResponsive(other, STATUS_TIMEOUT_MS)) ? 'ONLINE' : 'UNREACHABLE';
}

async function issueToken(
  localMember: NodeMember,
  body: { name: string; expireAfterSeconds: number },
): Promise<string> {
  const { name, expireAfterSeconds: seconds } = body;
  const problem = findMemberNameProblem(name);
  if (problem !== null) throw new DaemonApiError(400, `Token name "${name}" is not a valid FQDN: ${problem}`);
  const secret = createTokenSecret();
  const now = Date.now();
  // 0 means that the token never expires.
  const expires = seconds === 0 ? 0 : Math.ceil(now + seconds * 1000);
  const row = { name, secret_hash: secretHash(secret), expires };
  try {
    await localMember.database.transact([purgeTokens(now), { op: 'insert', table: 'Token', row }]);
  } catch (error) {
    if (!(error instanceof TransactionError) || error.kind !== 'unique') throw error;
    throw new DaemonApiError(
      409,
      'Failed to create "core_token_records" entry: UNIQUE constraint failed: core_token_records.name',
    );
  }
  const { members } = await localMember.database.ready();
  return encodeJoinToken({
    secret,
    fingerprint: fingerprint(localMember.identity.cluster.certificate),
    join_addresses: members.map((member) => member.address),
  });
}

/** Changes a service on the target member: locally if that is this member, and otherwise by forwarding the request. */
async function changeServiceOnTarget(
  localMember: NodeMember,
  target: string | undefined,
  method: 'PUT' | 'DELETE',
  path: string,
  changeLocally: (member: NodeMember) => Promise<ServiceChange>,
): Promise<ServiceChange> {
  const { members } = await localMember.database.ready();
  if (target === undefined || target === localMember.identity.name) return changeLocally(localMember);
  const other = members.find(({ name }) => name === target);
  if (other === undefined)
    throw new DaemonApiError(
      404,
      `Failed to get cluster member for request target name "${target}": CoreClusterMember not found`,
    );
  const call = { method, path, connectTimeoutMs: STATUS_TIMEOUT_MS, responseTimeoutMs: PEER_TIMEOUT_MS };
  return (await localMember.callMember(other.address, call)) as ServiceChange;
}

async function reissue(
  localMember: NodeMember,
  requested: (typeof CERTIFICATE_NAMES)[number] | 'all',
): Promise<ReissueResult> {
  const enabled = await localMember.certificateNames();
  if (requested !== 'all' && !enabled.includes(requested))
    throw new DaemonApiError(
      400,
      `can't issue certificate for service '${requested}', service is not enabled on this member, enabled services: ` +
        enabled.join(', '),
    );
  const reissued: (typeof CERTIFICATE_NAMES)[number][] = [];
  const failed: (typeof CERTIFICATE_NAMES)[number][] = [];
  for (const name of requested === 'all' ? enabled : [requested]) {
    try {
      await localMember.reissue([name]);
      reissued.push(name);
    } catch (error) {
      writeDaemonLog(`certificates: ${name}: ${describeThrownValue(error)}`);
      failed.push(name);
    }
  }
  return { reissued, failed };
}

/** Replaces the cluster's CA with the given one or a generated one, and reissues the certificates of all members. */
async function setAuthority(
  localMember: NodeMember,
  givenAuthority: { certificate: string; key: string } | null,
): Promise<CaResult> {
  const snapshot = await localMember.database.ready();
  const caProblem = givenAuthority === null ? null : findCaProblem(givenAuthority);
  const isAlreadyInUse =
    givenAuthority !== null && caProblem === null && isCurrentCaCertificate(givenAuthority.certificate, snapshot);
  if (caProblem !== null || isAlreadyInUse) {
    writeDaemonLog(`certificates: the CA was not replaced: ${caProblem ?? 'it is the one in use'}`);
    return { issued: false, hosts: [], errors: [] };
  }
  const authority = givenAuthority ?? createCertificateAuthority();
  // Only a generated CA is renewed automatically.
  const autoRenew = givenAuthority === null;
  await localMember.database.change(() => replaceAuthority(authority, autoRenew));
  const errors: string[] = [];
  const hosts = await Promise.all(
    snapshot.members.map(async (other) => {
      try {
        return [
          { host: other.name, services: (await reissueOnMember(localMember, other, authority.certificate)).services },
        ];
      } catch (error) {
        errors.push(`${other.name}: ${describeThrownValue(error)}`);
        return [];
      }
    }),
  );
  return { issued: true, hosts: hosts.flat(), errors };
}

async function reissueOnMember(
  localMember: NodeMember,
  other: ClusterMemberRow,
  certificate: string,
): Promise<PeerReissueResponse> {
  if (other.name === localMember.identity.name) return reissueAllCertificates(localMember, certificate);
  const call = { method: 'PUT', path: '/core/internal/certificates', body: { certificate } } as const;
  return (await localMember.callMember(other.address, {
    ...call,
    connectTimeoutMs: STATUS_TIMEOUT_MS,
    responseTimeoutMs: 15_000,
  })) as PeerReissueResponse;
}

function isCurrentCaCertificate(certificate: string, snapshot: ClusterContents): boolean {
  return fingerprint(certificate) === fingerprint(snapshot.config.get(configKey.caCertificate) ?? certificate);
}

function validateConfigKey(key: string): string {
  if (!CONFIG_KEYS.some((known) => known === key))
    throw new DaemonApiError(400, `config key '${key}' is not a recognized config option`);
  return key;
}

async function getExpectedSchema(
  localMember: NodeMember,
  other: ClusterMemberRow,
  database: 'nb' | 'sb',
): Promise<ExpectedSchema> {
  if (other.name === localMember.identity.name)
    return { member: other.name, version: readExpectedSchemaVersion(database), problem: null };
  try {
    const path = `/1.0/ovsdb/schema/${database}/expected`;
    const call = {
      method: 'GET',
      path,
      connectTimeoutMs: STATUS_TIMEOUT_MS,
      responseTimeoutMs: STATUS_TIMEOUT_MS,
    } as const;
    const { version } = (await localMember.callMember(other.address, call)) as { version: string };
    return { member: other.name, version, problem: null };
  } catch (error) {
    const isMissingApi = error instanceof DaemonApiError && error.status === 404;
    return { member: other.name, version: null, problem: isMissingApi ? 'missing-api' : 'unreachable' };
  }
}
