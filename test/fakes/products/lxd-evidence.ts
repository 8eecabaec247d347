import type { ClusterEvidence, MemberEvidence } from '../../../electron/products/lxd/observe/evidence.ts';
import type { LogLine } from '../../../shared/model/logs.ts';

const now = Date.parse('2026-12-26T10:00:00Z');
const fingerprints = ['f1', 'f2', 'f3'];

/**
 * Builds the diagnostic evidence of a healthy three-member LXD cluster whose certificates have the fingerprints `f1` to
 * `f3`.
 * @param members overrides for single members, by node number
 */
export function buildLxdEvidence(
  members: Readonly<Record<number, Partial<MemberEvidence>>> = {},
  overrides: Partial<ClusterEvidence> = {},
): ClusterEvidence {
  const member = (n: number): MemberEvidence => ({
    node: `node-${n}`,
    address: `172.28.31.1${n}:8443`,
    isAddressPersistent: true,
    mismatchedAddressSetting: null,
    isServing: true,
    trustedFingerprints: fingerprints,
    serverCertificate: { fingerprint: `f${n}`, validFrom: now - 1000, validTo: now + 1000 },
    clusterCertificateFingerprint: 'c',
    diskProblem: null,
    loggedErrors: [],
    exitLine: null,
    addressError: null,
    listeners: null,
    clientAddress: null,
    restartCommand: 'systemctl restart lxd',
    ...members[n],
  });
  return { members: [1, 2, 3].map(member), trustStore: fingerprints, productWarnings: [], now, ...overrides };
}

/** Builds an error line that `node-<n>` wrote to its LXD log a second before the evidence was collected. */
export const buildLxdErrorLine = (n: number, text: string): LogLine => ({
  node: `node-${n}`,
  file: 'lxd',
  at: now - 1000,
  level: 'error',
  text,
});
