import type { MicroOvnService } from '../api.ts';
import { extractIpAddress } from './ovn-env.ts';
import type { OvsdbOperation } from './transaction.ts';
import { EXTENSIONS, SCHEMA_VERSIONS } from './peer-api.ts';
import { configKey, type ClusterMemberRow, type ClusterContents } from './cluster-contents.ts';
import type { KeyPair } from './x509.ts';

/** How many members get the service `central` (the OVN databases and northd) by default. */

const DEFAULT_CENTRAL_COUNT = 3;

/** A member that is about to be added to MicroOVN's cluster database. */
export interface NewMember {
  readonly name: string;
  readonly address: string;
  readonly certificate: string;
  readonly encapIp: string;
  /** The services that the member's join has yet to start. */
  readonly planned: readonly MicroOvnService[];
}

/** Builds the operation that adds a member in the role `PENDING`. @param contents `null` for a new database */
export function insertMember(member: NewMember, contents: ClusterContents | null): OvsdbOperation {
  const { name, address, certificate, encapIp, planned } = member;
  // `position` is the order of joining, from 0, so the last position of an empty cluster is -1.
  const lastPosition = Math.max(-1, ...(contents?.members ?? []).map((other) => other.joinOrder));
  const row = {
    name,
    address,
    certificate,
    role: 'PENDING',
    planned: toOvsdbSet(planned),
    position: 1 + lastPosition,
    joined: Date.now(),
    schema_internal: SCHEMA_VERSIONS.internal,
    schema_external: SCHEMA_VERSIONS.external,
    extensions: toOvsdbSet(EXTENSIONS),
    encap_ip: encapIp,
  };
  return { op: 'insert', table: 'Member', row };
}

/** Builds the OVSDB operation (RFC 7047 section 5.2) that sets the columns in `row` for a member. */
export function updateMember(name: string, row: OvsdbOperation): OvsdbOperation {
  return { op: 'update', table: 'Member', where: [['name', '==', name]], row };
}

export function deleteMember(name: string): OvsdbOperation {
  return { op: 'delete', table: 'Member', where: [['name', '==', name]] };
}

/** Builds the operations that create the initial contents of a new database. */
export function buildInitialContents(
  firstMember: NewMember,
  authority: KeyPair,
  autoRenew: boolean,
): readonly OvsdbOperation[] {
  return [
    { op: 'insert', table: 'Cluster', row: { generation: 1 } },
    insertMember(firstMember, null),
    ...insertAuthority(authority, autoRenew),
  ];
}

/** Replaces the CA for OVN certificates. */
export function replaceAuthority(authority: KeyPair, autoRenew: boolean): readonly OvsdbOperation[] {
  const keys = [configKey.caCertificate, configKey.caKey, configKey.caAutoRenew];
  return [...keys.map(deleteConfig), ...insertAuthority(authority, autoRenew)];
}

function insertAuthority(authority: KeyPair, autoRenew: boolean): readonly OvsdbOperation[] {
  return [
    insertConfig(configKey.caCertificate, authority.certificate),
    insertConfig(configKey.caKey, authority.key),
    insertConfig(configKey.caAutoRenew, autoRenew ? 'yes' : 'no'),
  ];
}

export function insertConfig(key: string, value: string): OvsdbOperation {
  return { op: 'insert', table: 'Config', row: { key, value } };
}

export function deleteConfig(key: string): OvsdbOperation {
  return { op: 'delete', table: 'Config', where: [['key', '==', key]] };
}

/** Deletes the tokens that expired before `now`. A token whose `expires` is 0 never expires. */
export function deleteExpiredTokens(now: number): OvsdbOperation {
  const where = [
    ['expires', '<', now],
    ['expires', '!=', 0],
  ];
  return { op: 'delete', table: 'Token', where };
}

/**
 * Builds the operations that use up a token. The `wait` operation asserts that the token still exists, so the
 * transaction fails if another node has used the token in the meantime.
 */
export function consumeJoinToken(name: string, secretHash: string): readonly OvsdbOperation[] {
  const where = [['secret_hash', '==', secretHash]];
  return [
    { op: 'wait', table: 'Token', where, columns: ['name'], until: '==', rows: [{ name }], timeout: 0 },
    { op: 'delete', table: 'Token', where },
  ];
}

/** Encodes values as an OVSDB set. */
export function toOvsdbSet(values: readonly string[]): OvsdbOperation[string] {
  return ['set', [...values]];
}

/**
 * Chooses the default services of a joining member. It gets `central` if fewer than three members have it or plan to,
 * unless the user has configured the database servers in `ovn.central-ips`.
 */
export function chooseDefaultServices(contents: ClusterContents): readonly MicroOvnService[] {
  const centrals = contents.members.filter(({ services, plannedServices }) =>
    [...services, ...plannedServices].includes('central'),
  );
  const needsCentral = centrals.length < DEFAULT_CENTRAL_COUNT && !contents.config.has(configKey.centralIps);
  return needsCentral ? ['central', 'chassis', 'switch'] : ['chassis', 'switch'];
}

/**
 * Lists the addresses (without port) of the OVN database servers: those in `ovn.central-ips` if it is set, or else the
 * members with `central`, oldest first.
 */
export function listCentralAddresses(contents: ClusterContents): readonly string[] {
  const configuredIps = contents.config.get(configKey.centralIps);
  if (configuredIps !== undefined) return configuredIps.split(',');
  return contents.members
    .filter((member: ClusterMemberRow) => member.services.includes('central'))
    .map((member) => extractIpAddress(member.address));
}

/**
 * Lists the database addresses for OVN's clients. Members that are still joining are included, so that clients need not
 * restart when the join completes.
 */
export function listAnnouncedAddresses(contents: ClusterContents): readonly string[] {
  const members = contents.members.map((member) => ({
    ...member,
    services: [...member.services, ...member.plannedServices],
  }));
  return listCentralAddresses({ ...contents, members });
}
