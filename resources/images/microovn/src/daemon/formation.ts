import { networkInterfaces } from 'node:os';
import { readFileSync, rmSync } from 'node:fs';
import type { ControlRequest, MicroOvnService } from '../api.ts';
import { findMemberNameProblem } from '../names.ts';
import { readFlatYaml, writeFlatYaml, writeFileIfChanged } from './flat-yaml.ts';
import {
  type MemberIdentity,
  loadIdentity,
  newClusterCertificate,
  newServerCertificate,
  saveIdentity,
  saveTruststore,
} from './identity.ts';
import type { MemberSettings } from './local-member.ts';
import { NodeMember } from './node-member.ts';
import { buildInitialContents, toOvsdbSet, updateMember } from './operations.ts';
import { extractIpAddress } from './ovn-env.ts';
import type { MicroOvnPaths } from './paths.ts';
import { callPeer } from './peer-client.ts';
import { EXTENSIONS, type JoinResponse, type JoinRequest } from './peer-api.ts';
import { createCertificateAuthority } from './pki.ts';
import { DaemonApiError, describeThrownValue } from './refusal.ts';
import { resetNode } from './reset.ts';
import { decodeJoinToken, type JoinToken } from './token.ts';
import { findCaProblem, type KeyPair } from './x509.ts';
import { writeDaemonLog } from './log.ts';
import type { ClusterContents } from './cluster-contents.ts';

/**
 * Formation is how a node becomes a member of a MicroOVN cluster: by a bootstrap or a join. A marker file exists
 * meanwhile, so that the next daemon can roll back after a crash. A member's *identity* is its name, its addresses, its
 * own key pair, and the key pair that all members share.
 */
type BootstrapControlRequest = Extract<ControlRequest, { action: 'bootstrap' }>;
type JoinControlRequest = Extract<ControlRequest, { action: 'join' }>;

/** Services of a new cluster's first member. */
const ALL_SERVICES: readonly MicroOvnService[] = ['central', 'chassis', 'switch'];
const CONNECT_TIMEOUT_MS = 5000;
/** The timeout for each phase of a bootstrap or join. A busy machine can take much longer than an idle one. */
const FORMATION_TIMEOUT_MS = 60_000;

/** A bootstrap or join that failed after it had changed the node. The node has to be reset. */
export class FormationError extends Error {
  override readonly name = 'FormationError';
}

/**
 * Forms a new MicroOVN cluster with this node as its first member. It stores a new identity, and then does three things
 * in parallel: starts the services, listens for other members, and creates the cluster database.
 * @throws DaemonApiError for bad input, before anything was changed
 * @throws FormationError if the node has to be reset
 */
export async function bootstrapMicroOvnCluster(
  paths: MicroOvnPaths,
  request: BootstrapControlRequest,
  settings: MemberSettings,
): Promise<NodeMember> {
  checkNameAndAddress(request);
  const caProblem = request.ca === undefined ? null : findCaProblem(request.ca);
  if (caProblem !== null) throw new DaemonApiError(400, `Invalid CA certificate: ${caProblem}`);
  const { name, address } = request;
  const identity: MemberIdentity = {
    name,
    address,
    encapIp: request.encapsulationAddress ?? getDefaultEncapsulationIp(address),
    serverKeyPair: newServerCertificate(name, address),
    clusterKeyPair: newClusterCertificate(name),
  };
  writeFlatYaml(paths.formationMarkerFile, { action: 'bootstrap' });
  let memberToCleanUp: NodeMember | null = null;
  try {
    saveIdentity(paths, identity);
    const certificateAuthority = request.ca ?? createCertificateAuthority();
    const services = request.services ?? ALL_SERVICES;
    const newMember = new NodeMember(paths, identity, settings);
    memberToCleanUp = newMember;
    const { server: databaseServer, database: databaseClient } = newMember;
    const existingCentralAddresses: readonly string[] = [];
    await awaitAll([
      newMember.queueServiceChange(() =>
        newMember.services.start(services, existingCentralAddresses, certificateAuthority),
      ),
      newMember.listen(),
      (async () => {
        await databaseServer.create(address);
        // Switch the database client to the new server at once.
        databaseClient.reselectServer();
        const certificate = identity.serverKeyPair.certificate;
        const firstMember = { name, address, certificate, encapIp: identity.encapIp, planned: services };
        const autoRenewsCa = request.ca === undefined;
        await databaseClient.transact(
          buildInitialContents(firstMember, certificateAuthority, autoRenewsCa),
          FORMATION_TIMEOUT_MS,
        );
      })(),
    ]);
    await finishFormation(newMember, services);
    return newMember;
  } catch (error) {
    memberToCleanUp?.close();
    throw new FormationError(`Failed to run post-bootstrap actions: ${describeThrownValue(error)}`, { cause: error });
  }
}

/**
 * Joins an existing MicroOVN cluster with a token. It first requests admission from an existing member, which adds this
 * node's record. Then it stores its identity, starts the assigned services, and announces itself in the cluster
 * database.
 * @throws DaemonApiError if no member accepted this node, before anything was changed
 * @throws FormationError if the node has to be reset
 */
export async function joinMicroOvnCluster(
  paths: MicroOvnPaths,
  request: JoinControlRequest,
  settings: MemberSettings,
): Promise<NodeMember> {
  checkNameAndAddress(request);
  writeDaemonLog(`join: as ${request.name} at ${request.address}`);
  const token = decodeJoinToken(request.token);
  const { name, address } = request;
  const encapsulationIp = request.encapsulationAddress ?? getDefaultEncapsulationIp(address);
  const serverKeyPair = newServerCertificate(name, address);
  // Store the key pair and the members' addresses first: after a crash, they are needed to remove this node from the
  // cluster again.
  writeFileIfChanged(paths.serverCertificate, serverKeyPair.certificate);
  writeFileIfChanged(paths.serverKey, serverKeyPair.key);
  const { join_addresses: addresses } = token;
  writeFlatYaml(paths.formationMarkerFile, {
    action: 'join',
    name,
    fingerprint: token.fingerprint,
    addresses: addresses.join(),
  });
  let response: JoinResponse;
  try {
    const { secret } = token;
    const services = request.services ?? null;
    response = await requestAdmission(token, serverKeyPair, {
      name,
      address,
      secret,
      services,
      encapIp: encapsulationIp,
      extensions: EXTENSIONS,
    });
  } catch (error) {
    for (const file of [paths.serverCertificate, paths.serverKey, paths.formationMarkerFile]) rmSync(file);
    throw error;
  }
  writeDaemonLog(`join: accepted with ${response.services.join(', ')}`);
  let memberToCleanUp: NodeMember | null = null;
  try {
    const identity: MemberIdentity = {
      name,
      address,
      encapIp: encapsulationIp,
      serverKeyPair,
      clusterKeyPair: response.cluster,
    };
    // Save the truststore (the list of known members) before the identity: a daemon that crashes in between needs to
    // know the other members to undo the join.
    saveTruststore(paths, response.members);
    saveIdentity(paths, identity);
    const newMember = new NodeMember(paths, identity, settings);
    memberToCleanUp = newMember;
    const { services, centrals: existingCentralAddresses, authority: certificateAuthority } = response;
    await awaitAll([
      newMember.queueServiceChange(() =>
        newMember.services.start(services, existingCentralAddresses, certificateAuthority),
      ),
      newMember
        .listen()
        .then(() => newMember.announceStart(FORMATION_TIMEOUT_MS))
        .then(() => writeDaemonLog('join: the cluster database answers')),
    ]);
    await finishFormation(newMember, services);
    return newMember;
  } catch (error) {
    await memberToCleanUp?.leave();
    memberToCleanUp?.close();
    throw new FormationError(`Failed to run post-join actions: ${describeThrownValue(error)}`, { cause: error });
  }
}

/** Waits for all promises even if one fails, so that nothing is still running when the node is reset. */
async function awaitAll(promises: readonly Promise<unknown>[]): Promise<void> {
  for (const result of await Promise.allSettled(promises)) if (result.status === 'rejected') throw result.reason;
}

/** Records the planned services as running, and removes the marker of the unfinished formation. */
async function finishFormation(member: NodeMember, services: readonly MicroOvnService[]): Promise<void> {
  const { name } = member.identity;
  const buildOperations = (contents: ClusterContents) => {
    // An update of a row that the leader has removed meanwhile would succeed.
    if (!contents.members.some((other) => other.name === name))
      throw new Error('the cluster has given up waiting for this node');
    return [updateMember(name, { services: toOvsdbSet(services), planned: toOvsdbSet([]) })];
  };
  await member.database.transactOnContents(buildOperations, FORMATION_TIMEOUT_MS);
  rmSync(member.paths.formationMarkerFile);
  writeDaemonLog('formation: done');
}

/**
 * Sends the join request to one member after another, until one accepts it. A refusal (a status below 500) is final, so
 * the remaining members are not tried.
 */
async function requestAdmission(token: JoinToken, clientKeyPair: KeyPair, body: JoinRequest): Promise<JoinResponse> {
  const addresses = token.join_addresses;
  let lastError = '';
  for (const address of addresses) {
    try {
      const call = { method: 'POST', path: '/core/internal/cluster', connectTimeoutMs: CONNECT_TIMEOUT_MS } as const;
      const tlsOptions = { fingerprint: token.fingerprint, clientKeyPair };
      return (await callPeer(address, tlsOptions, {
        ...call,
        body,
        responseTimeoutMs: FORMATION_TIMEOUT_MS,
      })) as JoinResponse;
    } catch (error) {
      lastError = describeThrownValue(error);
      if (error instanceof DaemonApiError && error.status < 500) break;
    }
  }
  throw new DaemonApiError(500, `${addresses.length} join attempts were unsuccessful. Last error: ${lastError}`);
}

function checkNameAndAddress({ name, address }: ControlRequest): void {
  const problem = findMemberNameProblem(name);
  if (problem !== null) throw new DaemonApiError(400, `Cluster member name "${name}" is not a valid FQDN: ${problem}`);
  const ipAddress = extractIpAddress(address);
  const interfaceAddresses = Object.values(networkInterfaces()).flat();
  if (!interfaceAddresses.some((entry) => entry?.address === ipAddress))
    throw new DaemonApiError(400, `Address "${address}" is not one of this system's`);
}

/**
 * Returns the default address for tunnels. The userspace datapath can only use the address of a bridge, and in
 * Quorate's nodes that is the address in the underlay network.
 */
function getDefaultEncapsulationIp(address: string): string {
  const underlay = process.env['QUORATE_UNDERLAY'];
  // The variable holds an address with a prefix length, such as `/24`.
  return underlay === undefined || underlay === '' ? extractIpAddress(address) : underlay.replace(/\/\d+$/, '');
}

/**
 * Resets the node if the daemon crashed during a bootstrap or join, so that it can be tried again. For a join, it first
 * tries to remove this node from the cluster: as a member if its identity was saved, and otherwise through a request to
 * another member.
 */
export async function rollBackUnfinishedFormation(paths: MicroOvnPaths, settings: MemberSettings): Promise<void> {
  const marker = readFlatYaml(paths.formationMarkerFile);
  if (marker === null) return;
  writeDaemonLog(`start: rolls back an unfinished ${marker['action'] ?? 'change'}`);
  const identity = loadIdentity(paths);
  if (marker['action'] === 'join' && identity !== null) {
    const member = new NodeMember(paths, identity, settings);
    await member.database
      .waitForContents(5000)
      .catch((error: unknown) => writeDaemonLog(`start: ${describeThrownValue(error)}`));
    await member.leave();
    member.close();
  } else if (marker['action'] === 'join') await withdrawJoin(paths, marker);
  await resetNode(paths);
}

/** Tells an existing member to remove this node, after a join that was interrupted before its identity was saved. */
async function withdrawJoin(paths: MicroOvnPaths, marker: Readonly<Record<string, string>>): Promise<void> {
  const { name = '', fingerprint = '', addresses = '' } = marker;
  const path = `/core/internal/cluster/${encodeURIComponent(name)}`;
  for (const address of addresses.split(',')) {
    try {
      const certificate = readFileSync(paths.serverCertificate, 'utf8');
      const client = { certificate, key: readFileSync(paths.serverKey, 'utf8') };
      const call = { method: 'DELETE', path, connectTimeoutMs: 2000, responseTimeoutMs: 10_000 } as const;
      await callPeer(address, { fingerprint, clientKeyPair: client }, call);
      return;
    } catch (error) {
      writeDaemonLog(`start: ${describeThrownValue(error)}`);
    }
  }
}
