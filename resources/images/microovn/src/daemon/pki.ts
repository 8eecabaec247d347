import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { CERTIFICATE_NAMES, type CertificateName, type MemberCertificates, type MicroOvnService } from '../api.ts';
import { replaceFilesInOrder } from './flat-yaml.ts';
import { DaemonApiError } from './refusal.ts';
import { getCertificateExpiry, matchesPrivateKey, isIssuedBy, issueCertificate, type KeyPair } from './x509.ts';

const CA_VALIDITY_DAYS = 3650;
const SERVICE_VALIDITY_DAYS = 730;
const DAY_MS = 86_400_000;

/** Creates a CA for the OVN certificates, valid for ten years like MicroOVN's. */
export function createCertificateAuthority(): KeyPair {
  return issueCertificate({
    subject: [
      ['O', 'MicroOVN'],
      ['OU', 'MicroOVN CA'],
      ['CN', 'MicroOVN CA'],
    ],
    validityDays: CA_VALIDITY_DAYS,
    isCa: true,
  });
}

/** The certificates that a member with these services needs, in the order of {@link CERTIFICATE_NAMES}. */
export function listRequiredCertificates(services: readonly MicroOvnService[]): readonly CertificateName[] {
  return CERTIFICATE_NAMES.filter((name) => {
    if (name === 'client') return true;
    return services.includes(name === 'ovn-controller' ? 'chassis' : 'central');
  });
}

/**
 * The certificates of this member's OVN daemons, in the folder `data/pki`.
 *
 * The daemons reload changed files automatically. Open vSwitch watches only the key, and reads the certificate when the
 * key has changed (lib/stream-ssl.c, stream_ssl_set_key_and_cert, OVS 3.5.0). So a certificate must be written before
 * its key, or the new pair would never be loaded.
 * @see https://github.com/openvswitch/ovs-issues/issues/365
 */
export class Pki {
  constructor(
    private readonly folder: string,
    private readonly memberName: string,
  ) {}

  get caPath(): string {
    return join(this.folder, 'cacert.pem');
  }

  certificatePath(name: CertificateName): string {
    return join(this.folder, `${name}-cert.pem`);
  }

  keyPath(name: CertificateName): string {
    return join(this.folder, `${name}-privkey.pem`);
  }

  /** Options with which OVN and OVS programs use a certificate. */
  getTlsOptions(name: CertificateName): readonly string[] {
    return [
      `--private-key=${this.keyPath(name)}`,
      `--certificate=${this.certificatePath(name)}`,
      `--ca-cert=${this.caPath}`,
    ];
  }

  /**
   * Writes new certificates and keys. Writes the CA certificate last, so that {@link trusts} only returns true
   * when everything is done.
   */
  issue(names: readonly CertificateName[], caKeyPair: KeyPair): void {
    mkdirSync(this.folder, { recursive: true, mode: 0o700 });
    for (const name of names) {
      const pair = issueCertificate({
        subject: [
          ['O', 'MicroOVN'],
          ['OU', name],
          ['CN', this.memberName],
        ],
        validityDays: SERVICE_VALIDITY_DAYS,
        issuer: caKeyPair,
      });
      replaceFilesInOrder([
        [this.certificatePath(name), pair.certificate],
        [this.keyPath(name), pair.key],
      ]);
    }
    replaceFilesInOrder([[this.caPath, caKeyPair.certificate]]);
  }

  /**
   * Switches to a CA. If the CA is new, all certificates are reissued. If it is already in use, only invalid ones are.
   * Valid pairs are left alone, because a daemon that reads a pair during its replacement could load a key and a
   * certificate that do not match.
   */
  switchToCa(names: readonly CertificateName[], caKeyPair: KeyPair): void {
    const outdatedNames = this.trusts(caKeyPair.certificate)
      ? this.listStale(names, caKeyPair.certificate, /* marginDays */ 0)
      : names;
    if (outdatedNames.length > 0) this.issue(outdatedNames, caKeyPair);
  }

  /** The certificates that are missing, do not match their key, are from another CA, or expire within `marginDays`. */
  listStale(names: readonly CertificateName[], caCertificate: string, marginDays: number): readonly CertificateName[] {
    return names.filter((name) => {
      if (!existsSync(this.certificatePath(name)) || !existsSync(this.keyPath(name))) return true;
      const certificate = readFileSync(this.certificatePath(name), 'utf8');
      const isConsistent =
        isIssuedBy(certificate, caCertificate) &&
        matchesPrivateKey(certificate, readFileSync(this.keyPath(name), 'utf8'));
      return !isConsistent || expiresWithinDays(certificate, marginDays);
    });
  }

  /** Whether `cacert.pem` contains this CA. */
  trusts(caCertificate: string): boolean {
    return existsSync(this.caPath) && readFileSync(this.caPath, 'utf8') === caCertificate;
  }

  remove(names: readonly CertificateName[]): void {
    for (const name of names) {
      rmSync(this.certificatePath(name), { force: true });
      rmSync(this.keyPath(name), { force: true });
    }
  }

  /**
   * Describes this member's certificates.
   * @throws DaemonApiError 500 if the CA certificate is missing
   */
  describeCertificates(enabledNames: readonly CertificateName[], autoRenew: boolean): MemberCertificates {
    if (!existsSync(this.caPath)) throw new DaemonApiError(500, `open ${this.caPath}: no such file or directory`);
    const describeFile = (path: string) => ({ path, present: existsSync(path) });
    const describeCertificate = (name: CertificateName) =>
      enabledNames.includes(name)
        ? {
            cert: describeFile(this.certificatePath(name)),
            key: describeFile(this.keyPath(name)),
            expires: readExpiry(this.certificatePath(name)),
          }
        : null;
    return {
      ca: { cert: describeFile(this.caPath), autoRenew, expires: readExpiry(this.caPath) },
      services: {
        ovnnb: describeCertificate('ovnnb'),
        ovnsb: describeCertificate('ovnsb'),
        'ovn-northd': describeCertificate('ovn-northd'),
        'ovn-controller': describeCertificate('ovn-controller'),
        client: describeCertificate('client'),
      },
    };
  }
}

function readExpiry(path: string): number | null {
  try {
    return getCertificateExpiry(readFileSync(path, 'utf8')).getTime();
  } catch {
    return null;
  }
}

/** Whether a certificate has expired, or will within this number of days. */
export function expiresWithinDays(certificate: string, days: number): boolean {
  return getCertificateExpiry(certificate).getTime() < Date.now() + days * DAY_MS;
}
