import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { readFlatYaml, writeFlatYaml, writeFileIfChanged } from './flat-yaml.ts';
import { extractIpAddress } from './ovn-env.ts';
import type { MicroOvnPaths } from './paths.ts';
import { issueCertificate, type KeyPair } from './x509.ts';

const VALIDITY_DAYS = 3650;

/** The identity of this node as a member, stored in the state directory. */
export interface MemberIdentity {
  readonly name: string;
  /** The address of its daemon, as `ip:port`. */
  readonly address: string;
  /** The address of its Geneve tunnels. */
  readonly encapIp: string;
  /** The certificate and key that identify this member to others. */
  readonly serverKeyPair: KeyPair;
  /**
   * The certificate and key that all members share, for the API between members (port 6686) and for the cluster
   * database.
   */
  readonly clusterKeyPair: KeyPair;
}

/** What this node stores about another member in its truststore, so that it is available without the database. */
export interface TrustedMember {
  readonly name: string;
  readonly address: string;
  readonly role: string;
  readonly certificate: string;
}

/** Issues a certificate for one member, valid for its name and address. */
export function newServerCertificate(name: string, address: string): KeyPair {
  return issueCertificate({
    subject: [
      ['O', 'MicroOVN'],
      ['CN', name],
    ],
    validityDays: VALIDITY_DAYS,
    alternativeNames: [name, extractIpAddress(address)],
  });
}

/** Issues the certificate of a new cluster, named after its first member. */
export function newClusterCertificate(name: string): KeyPair {
  return issueCertificate({
    subject: [
      ['O', 'MicroOVN'],
      ['CN', name],
    ],
    validityDays: VALIDITY_DAYS,
    alternativeNames: [name],
  });
}

export function saveIdentity(paths: MicroOvnPaths, identity: MemberIdentity): void {
  writeFileIfChanged(paths.serverCertificate, identity.serverKeyPair.certificate);
  writeFileIfChanged(paths.serverKey, identity.serverKeyPair.key);
  writeFileIfChanged(paths.clusterCertificate, identity.clusterKeyPair.certificate);
  writeFileIfChanged(paths.clusterKey, identity.clusterKeyPair.key);
  writeFlatYaml(paths.daemonConfigFile, { name: identity.name, address: identity.address, encap_ip: identity.encapIp });
}

/** Loads this node's identity from the state directory, or returns `null` if the node is not a member. */
export function loadIdentity(paths: MicroOvnPaths): MemberIdentity | null {
  const values = readFlatYaml(paths.daemonConfigFile);
  if (values === null) return null;
  const { name, address, encap_ip: encapIp } = values;
  if (name === undefined || address === undefined || encapIp === undefined) return null;
  const readKeyPair = (certificatePath: string, keyPath: string): KeyPair => ({
    certificate: readFileSync(certificatePath, 'utf8'),
    key: readFileSync(keyPath, 'utf8'),
  });
  return {
    name,
    address,
    encapIp,
    serverKeyPair: readKeyPair(paths.serverCertificate, paths.serverKey),
    clusterKeyPair: readKeyPair(paths.clusterCertificate, paths.clusterKey),
  };
}

/**
 * Updates the folder `truststore/`, which has one file for each member, to match `members`. Only writes files that have
 * changed.
 */
export function saveTruststore(paths: MicroOvnPaths, members: readonly TrustedMember[]): void {
  mkdirSync(paths.truststore, { recursive: true, mode: 0o700 });
  const obsoleteFiles = new Set(listTruststoreFiles(paths));
  for (const { name, address, role, certificate } of members) {
    obsoleteFiles.delete(`${name}.yaml`);
    writeFlatYaml(`${paths.truststore}/${name}.yaml`, { name, address, role, certificate });
  }
  for (const file of obsoleteFiles) rmSync(join(paths.truststore, file));
}

const listTruststoreFiles = (paths: MicroOvnPaths): readonly string[] =>
  readdirSync(paths.truststore).filter((file) => file.endsWith('.yaml'));

export function loadTruststore(paths: MicroOvnPaths): readonly TrustedMember[] {
  if (!existsSync(paths.truststore)) return [];
  return listTruststoreFiles(paths).flatMap((file) => {
    const { name, address, role, certificate } = readFlatYaml(join(paths.truststore, file)) ?? {};
    if (name === undefined || address === undefined || role === undefined || certificate === undefined) return [];
    return [{ name, address, role, certificate }];
  });
}
