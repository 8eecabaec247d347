import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { Quote } from '../../../../shared/model/quote.ts';
import { quoteLogLine } from '../../../core/recipes/causes.ts';
import type { MemberFileFacts } from './member-files.ts';

/** What the files and the daemon of a running node show about its cluster member. */
export interface MemberEvidence extends MemberFileFacts {
  readonly node: string;
  /** The member's cluster address, e.g. `172.28.31.12:8443`. */
  readonly address: string;
  /** Whether the node was created with that address, and so gets it again at a restart. */
  readonly isAddressPersistent: boolean;
  /** The member's setting `cluster.https_address` if it differs from `address`, otherwise null. */
  readonly mismatchedAddressSetting: string | null;
  /** The member's setting `core.https_address`, or null if it is unknown or not set. */
  readonly clientAddress: string | null;
  /** The shell line that restarts the member's daemon. */
  readonly restartCommand: string;
  /** Whether the member's API responds. */
  readonly isServing: boolean;
  /**
   * The fingerprints of the member certificates in this member's local copy of the trust store, or null while unknown.
   */
  readonly trustedFingerprints: readonly string[] | null;
}

/** An unresolved entry of `lxc warning list` about a failed heartbeat or clock skew. */
export interface ProductWarning {
  /** The node that recorded the warning. */
  readonly node: string;
  /** The node whose heartbeat failed, or null for clock skew. */
  readonly failedNode: string | null;
  readonly text: string;
}

/** Everything that was collected to diagnose a problem of an LXD or Incus cluster. */
export interface ClusterEvidence {
  readonly members: readonly MemberEvidence[];
  /** The fingerprints of the member certificates in the cluster's trust store, or null while unknown. */
  readonly trustStore: readonly string[] | null;
  /** The product's own warnings, the newest first. */
  readonly productWarnings: readonly ProductWarning[];
  readonly now: Millis;
}

/**
 * Returns the nodes whose certificate is missing from the cluster's trust store, or from a member's local copy of that
 * store. Open connections keep working, so the effect may only appear when a member restarts or fails.
 */
export function listUntrustedNodes({ members, trustStore }: ClusterEvidence): readonly string[] {
  // A member that does not serve yet has an outdated copy. That copy only counts if the trust store cannot be read.
  const localTrustLists = members
    .filter(({ isServing }) => isServing || trustStore === null)
    .map(({ trustedFingerprints }) => trustedFingerprints);
  const knownTrustLists = [trustStore, ...localTrustLists].filter((list) => list !== null);
  return members
    .filter(
      ({ serverCertificate }) =>
        serverCertificate !== null && knownTrustLists.some((list) => !list.includes(serverCertificate.fingerprint)),
    )
    .map(({ node }) => node);
}

/**
 * Returns the nodes whose `cluster.crt` differs from the one that most members have. In a tie, the leader's certificate
 * counts as correct. In a tie without a leader, all tied certificates count as correct.
 */
export function listNodesWithDifferentClusterCertificate(
  { members }: ClusterEvidence,
  leader: string | null,
): readonly string[] {
  const withCertificate = members.filter(({ clusterCertificateFingerprint }) => clusterCertificateFingerprint !== null);
  // A member's weight is the number of members with the same certificate, plus a half if the leader is among them.
  const weights = withCertificate.map(({ clusterCertificateFingerprint }) => {
    const withSameCertificate = withCertificate.filter(
      (other) => other.clusterCertificateFingerprint === clusterCertificateFingerprint,
    );
    const leaderTieBreak = withSameCertificate.some(({ node }) => node === leader) ? 0.5 : 0;
    return withSameCertificate.length + leaderTieBreak;
  });
  const highestWeight = Math.max(...weights);
  return withCertificate.filter((_, index) => (weights[index] ?? 0) < highestWeight).map(({ node }) => node);
}

/**
 * Sets `startedEmpty` on the foreign replicas whose cluster certificate no other node has. `lxc cluster enable` creates
 * a new one, whereas `recover-from-quorum-loss` keeps the old one.
 * @param evidence that of all nodes, including the foreign ones
 */
export function markEmptyStarts(database: DatabaseView, { members }: ClusterEvidence): DatabaseView {
  if (database.replicas.every(({ foreign }) => foreign !== true)) return database;
  const getFingerprint = (node: string) => members.find((one) => one.node === node)?.clusterCertificateFingerprint;
  const ownFingerprints = database.replicas.flatMap(({ node, foreign }) =>
    foreign === true ? [] : (getFingerprint(node) ?? []),
  );
  const replicas = database.replicas.map((replica) => {
    const fingerprint = getFingerprint(replica.node);
    const isNew = fingerprint != null && ownFingerprints.length > 0 && !ownFingerprints.includes(fingerprint);
    return isNew ? { ...replica, startedEmpty: true as const } : replica;
  });
  return { ...database, replicas };
}

/** Returns the nodes whose server certificate has expired or is not valid yet. */
export const listNodesWithInvalidCertificate = ({ members, now }: ClusterEvidence): readonly string[] =>
  members
    .filter(
      ({ serverCertificate }) =>
        serverCertificate !== null &&
        (now > serverCertificate.validTo || now < serverCertificate.validFrom - clockSkewToleranceMs),
    )
    .map(({ node }) => node);

/**
 * How far the clock of a node may be ahead of this machine's. Without this tolerance, a new certificate could look as
 * if it were not valid yet.
 */
const clockSkewToleranceMs = 3600_000;

/**
 * Returns the nodes whose certificates all members accept. Quorate only tests connections on these nodes. On any other
 * node, a test would fail because of the certificates, and fill the logs.
 */
export function listNodesWithAcceptedCertificates(evidence: ClusterEvidence, leader: string | null): readonly string[] {
  const suspects = [
    ...listUntrustedNodes(evidence),
    ...listNodesWithInvalidCertificate(evidence),
    ...listNodesWithDifferentClusterCertificate(evidence, leader),
  ];
  return evidence.members
    .filter(
      ({ node, serverCertificate, clusterCertificateFingerprint }) =>
        serverCertificate !== null && clusterCertificateFingerprint !== null && !suspects.includes(node),
    )
    .map(({ node }) => node);
}

/**
 * Returns the newest recent error that `matches`, or null if there is none.
 * @param nodes the nodes whose logs are searched; all members if empty
 */
export function findLoggedError(
  { members }: ClusterEvidence,
  matches: (text: string) => boolean,
  ...nodes: readonly string[]
): Quote | null {
  const searchesAllMembers = nodes.length === 0;
  const [line] = members
    .filter(({ node }) => searchesAllMembers || nodes.includes(node))
    .flatMap(({ loggedErrors }) => loggedErrors.find(({ text }) => matches(text)) ?? [])
    .toSorted((a, b) => b.at - a.at);
  return line === undefined ? null : quoteLogLine(line);
}

/**
 * Finds the most telling error about a member. In order of preference: the error of the leader's heartbeat to the
 * member, a line about the member in the leader's log, and the newest error in the member's own log.
 */
export function findErrorAboutMember(evidence: ClusterEvidence, node: string, leader: string | null): Quote | null {
  const heartbeatWarning = evidence.productWarnings.find(
    (warning) => warning.failedNode === node && warning.node === leader,
  );
  if (heartbeatWarning !== undefined) return { node: heartbeatWarning.node, text: heartbeatWarning.text };

  const address = evidence.members.find((member) => member.node === node)?.address;
  const canSearchLeaderLog = address !== undefined && leader !== null && leader !== node;
  const loggedByLeader = canSearchLeaderLog
    ? findLoggedError(evidence, (line) => line.includes(address), leader)
    : null;
  const matchesAnyError = () => true;
  return loggedByLeader ?? findLoggedError(evidence, matchesAnyError, node);
}
