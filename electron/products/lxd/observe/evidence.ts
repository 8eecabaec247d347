import type { Millis } from '../../../../shared/model/observed.ts';
import type { Quote } from '../../../../shared/model/quote.ts';
import { quoteOf } from '../../../core/recipes/causes.ts';
import type { FileFacts } from './member-files.ts';

/** A member on a running node. */
export interface MemberEvidence extends FileFacts {
  readonly node: string;
  /** Its cluster address, e.g. `172.28.31.12:8443`. */
  readonly address: string;
  /** The node was created with that address, so it has it again after a restart. */
  readonly isOwnAddress: boolean;
  /** Its setting `cluster.https_address`, if that is not `address`. */
  readonly otherSetting: string | null;
  /** Its API responds. */
  readonly serves: boolean;
  /** Fingerprints of the members' certificates that it trusts; null while unknown. */
  readonly trusts: readonly string[] | null;
}

/** An open entry of `lxc warning list` about a heartbeat or a clock. */
export interface Report {
  /** The node that made it. */
  readonly node: string;
  /** The node whose heartbeat failed; null for a clock. */
  readonly about: string | null;
  readonly text: string;
}

/** All that can show the cause of a problem. */
export interface Evidence {
  readonly members: readonly MemberEvidence[];
  /** Fingerprints of the members' certificates in the cluster's trust store; null while unknown. */
  readonly trustStore: readonly string[] | null;
  /** The newest first. */
  readonly reports: readonly Report[];
  readonly now: Millis;
}

/**
 * Nodes whose certificate the trust store or a member lacks. Open connections go on working, so this may only show when
 * a member restarts or fails. A member that is starting has an old copy of the store, which only counts if the store
 * cannot be read.
 */
export function untrusted({ members, trustStore }: Evidence): readonly string[] {
  const copies = members.filter(({ serves }) => serves || trustStore === null).map(({ trusts }) => trusts);
  const lists = [trustStore, ...copies].filter((list) => list !== null);
  return members
    .filter(({ certificate }) => certificate !== null && lists.some((list) => !list.includes(certificate.fingerprint)))
    .map(({ node }) => node);
}

/**
 * Nodes whose `cluster.crt` is not the one that most members have. In a tie, the leader's is right, and without a
 * leader none is known to be.
 */
export function withOtherCertificate({ members }: Evidence, leader: string | null): readonly string[] {
  const known = members.filter(({ clusterCertificate }) => clusterCertificate !== null);
  const weights = known.map(({ clusterCertificate }) => {
    const alike = known.filter((other) => other.clusterCertificate === clusterCertificate);
    return alike.length + (alike.some(({ node }) => node === leader) ? 0.5 : 0);
  });
  return known.filter((_, at) => (weights[at] ?? 0) < Math.max(...weights)).map(({ node }) => node);
}

/** Nodes whose own certificate has expired, or is not valid yet. */
export const outOfDate = ({ members, now }: Evidence): readonly string[] =>
  members
    .filter(
      ({ certificate }) => certificate !== null && (now > certificate.validTo || now < certificate.validFrom - skew),
    )
    .map(({ node }) => node);

/**
 * Milliseconds by which the clock of a node may be ahead of this machine's, so that a new certificate looks as if it
 * were not valid yet.
 */
const skew = 3600_000;

/**
 * Nodes whose certificates all members accept. With any other, a client would fail for its own fault, and fill the
 * logs.
 */
export function credibleMembers(evidence: Evidence, leader: string | null): readonly string[] {
  const suspects = [...untrusted(evidence), ...outOfDate(evidence), ...withOtherCertificate(evidence, leader)];
  return evidence.members
    .filter(
      ({ node, certificate, clusterCertificate }) =>
        certificate !== null && clusterCertificate !== null && !suspects.includes(node),
    )
    .map(({ node }) => node);
}

/** The newest line that matches in the logs of these nodes, or of all. */
export function logged(
  { members }: Evidence,
  matches: (text: string) => boolean,
  ...nodes: readonly string[]
): Quote | null {
  const [line] = members
    .filter(({ node }) => nodes.length === 0 || nodes.includes(node))
    .flatMap(({ errors }) => errors.find(({ text }) => matches(text)) ?? [])
    .toSorted((a, b) => b.at - a.at);
  return line === undefined ? null : quoteOf(line);
}

/**
 * The best error about a member: what the leader's heartbeat got, what the leader logged about it, or what it logged
 * itself.
 */
export function errorAbout(evidence: Evidence, node: string, leader: string | null): Quote | null {
  const report = evidence.reports.find((one) => one.about === node && one.node === leader);
  const address = evidence.members.find((one) => one.node === node)?.address;
  const inLog = (text: string) =>
    leader === null || leader === node ? null : logged(evidence, (line) => line.includes(text), leader);
  return (
    (report === undefined ? null : { node: report.node, text: report.text }) ??
    (address === undefined ? null : inLog(address)) ??
    logged(evidence, () => true, node)
  );
}
