import type { Evidence, MemberEvidence } from '../../../electron/products/lxd/observe/evidence.ts';
import type { LogLine } from '../../../shared/model/logs.ts';

const now = Date.parse('2026-12-26T10:00:00Z');
const all = ['f1', 'f2', 'f3'];

/**
 * Three healthy members, whose certificates have the fingerprints `f1` to `f3`.
 * @param members what differs, by number
 */
export function evidenceOf(
  members: Readonly<Record<number, Partial<MemberEvidence>>> = {},
  more: Partial<Evidence> = {},
): Evidence {
  const member = (n: number): MemberEvidence => ({
    node: `node-${n}`,
    address: `172.28.31.1${n}:8443`,
    isOwnAddress: true,
    otherSetting: null,
    serves: true,
    trusts: all,
    certificate: { fingerprint: `f${n}`, validFrom: now - 1000, validTo: now + 1000 },
    clusterCertificate: 'c',
    disk: null,
    errors: [],
    addressError: null,
    ...members[n],
  });
  return { members: [1, 2, 3].map(member), trustStore: all, reports: [], now, ...more };
}

/** A line that a node logged a second ago. */
export const errorOn = (n: number, text: string): LogLine => ({
  node: `node-${n}`,
  file: 'lxd',
  at: now - 1000,
  level: 'error',
  text,
});
