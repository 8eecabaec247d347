import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { Warning } from '../../../../shared/model/warning.ts';
import { getQuorum } from '../../../../shared/verdict/quorum.ts';
import { actionRemedy, advise, type Advice } from '../../../../shared/verdict/remedy.ts';
import { parseRaftHost } from '../../../engines/nodes/addresses.ts';
import type { KnownCause } from '../../../core/recipes/causes.ts';
import {
  findLoggedError,
  listNodesWithInvalidCertificate,
  listUntrustedNodes,
  listNodesWithDifferentClusterCertificate,
  type ClusterEvidence,
} from './evidence.ts';

/** What is needed to find the cause of an LXD error and to advise on it. */
export interface LxdCauseFacts {
  readonly labName: string;
  /** The members' certificates and logs. */
  readonly evidence: ClusterEvidence;
  readonly leader: string | null;
}

/** Returns the advice for member certificates that are missing from the trust store. */
export const buildTrustAdvice = (lab: string): Advice =>
  advise(
    lab,
    'Do not restart members, since only their open connections still work. Add the certificates again',
    actionRemedy('trust-members'),
  );

/** Returns the advice for a node whose cluster certificate differs from that of the others. */
export const buildClusterCertificateAdvice = (lab: string, node: string): Advice =>
  advise(lab, `Give ${node} the certificate of the others`, actionRemedy('copy-certificate', node));

/** Returns the advice for a node whose server certificate is outside its period of validity. */
export const buildCertificateRenewalAdvice = (lab: string, node: string): Advice =>
  advise(lab, `If the clock is right, give ${node} a new one`, actionRemedy('renew-certificate', node));

/**
 * Returns the advice for a node that lacks an address. A restart only helps if the node was created with that address,
 * because each start assigns those addresses again.
 */
export const buildMissingAddressAdvice = (lab: string, node: string, wasCreatedWithAddress: boolean): Advice =>
  wasCreatedWithAddress
    ? advise(lab, `Add the address again, or let ${node} start with it`, { do: 'restart', nodes: [node] })
    : { fix: `Add the address to ${node}, or correct the setting that names it.` };

/** Returns the advice for a node to which packets are lost or delayed. */
export const buildPacketLossAdvice = (node: string): Advice => ({
  fix: `Packets to ${node} are lost or late. Check routes, firewall rules and delays on the path.`,
});

/** Lists the members for which the others may wait until a connection times out. */
export function listVanishedMembers(database: DatabaseView): readonly string[] {
  const { leader } = getQuorum(database);
  return database.replicas
    .filter(
      ({ answers, cut, cutFrom = [], kind }) =>
        kind !== 'none' && (!answers || cut === true || cutFrom.includes(leader ?? '')),
    )
    .map(({ node }) => node);
}

/** Returns the advice for a daemon whose transactions hang or fail while members have vanished. Null if none has. */
export function adviseWaitingForVanished(database: DatabaseView): (Advice & Pick<Warning, 'waitsFor'>) | null {
  const waitsFor = listVanishedMembers(database);
  const fix = 'Wait: after the machine of a leader has vanished, this can take a minute.';
  return waitsFor.length === 0 ? null : { fix, waitsFor };
}

/**
 * Lists the known causes of errors of LXD 5.0 and Incus 6.0, each with the advice for a problem on `node`. An error is
 * recognised by its text (`pattern`), or by the `reason` that the observer gave it. The first cause that matches wins.
 */
export function listLxdKnownCauses(facts: LxdCauseFacts, node: string): readonly KnownCause[] {
  const { labName, leader } = facts;
  // Without another leader, the node's replica may be the last one, so it must not be replaced.
  const doesOtherMemberLead = leader !== null && leader !== node;
  const damagedLogCause: KnownCause = {
    pattern: /raft_start\(\): .*(?:load|corrupt)/,
    advice: () =>
      advise(labName, `Its Raft log is damaged. Save its instances, then replace ${node}`, {
        do: 'replace-member',
        node,
      }),
  };
  return [
    ...listCertificateCauses(facts),
    {
      pattern: /version is behind/,
      advice: () => advise(labName, /* introduction */ '', actionRemedy('upgrade', node)),
    },
    { pattern: /no space left on device|disk is full/i, advice: () => ({ fix: `Free space on the disk of ${node}.` }) },
    ...(doesOtherMemberLead ? [damagedLogCause] : []),
    {
      pattern: /connect: connection refused|^Connection refused$/,
      advice: () => ({ fix: `Nothing listens at that address of ${node}, or a firewall rule rejects the connection.` }),
    },
    {
      pattern:
        /dial tcp \S+ (?:connect: |i\/o timeout)|Client\.Timeout|^(?:Connection timed out|No route to host|Network is unreachable)$/,
      advice: () => buildPacketLossAdvice(node),
    },
    { reason: 'no-response', advice: () => buildPacketLossAdvice(node) },
  ];
}

/**
 * Lists the causes of certificate errors. Each member authenticates to the others with its own *server certificate*,
 * which must be in their trust store. All members present the same *cluster certificate* to those who connect to them.
 * One error text can have several causes, so a repair is only listed if the evidence confirms its cause.
 */
function listCertificateCauses({ labName, evidence, leader }: LxdCauseFacts): readonly KnownCause[] {
  const causes: KnownCause[] = [];

  // A member is refused if its server certificate has expired, or is not trusted.
  const unauthorisedPattern = /403 Forbidden|Invalid client certificate|not authorized/;
  const [expiredNode] = listNodesWithInvalidCertificate(evidence);
  if (expiredNode !== undefined)
    causes.push({ pattern: unauthorisedPattern, advice: () => buildCertificateRenewalAdvice(labName, expiredNode) });
  if (listUntrustedNodes(evidence).length > 0 || hasDaemonUsingClusterCertificate(evidence))
    causes.push({ pattern: unauthorisedPattern, advice: () => buildTrustAdvice(labName) });

  // A connection fails if the cluster certificate is outside its dates, or differs on one member.
  causes.push({
    pattern: /certificate has expired or is not yet valid/,
    advice: () => ({ fix: 'Compare the clocks of the members with the dates in `cluster.crt`.' }),
  });
  const [mismatchedNode] = listNodesWithDifferentClusterCertificate(evidence, leader);
  if (mismatchedNode !== undefined) {
    const advice = () => buildClusterCertificateAdvice(labName, mismatchedNode);
    causes.push({ pattern: /x509: /, advice }, { reason: 'other-certificate', advice });
  }
  return causes;
}

/**
 * Whether a log shows a daemon that authenticates with the cluster certificate instead of its server certificate, which
 * the others refuse. A daemon falls back to it if it starts while its trust store lists no member.
 */
const hasDaemonUsingClusterCertificate = (evidence: ClusterEvidence): boolean =>
  evidence.members.some(({ node, address, clusterCertificateFingerprint }) => {
    // A log line about a connection that presents this member's cluster certificate, but comes from another host.
    const isFallbackFromOtherHost = (text: string) =>
      text.includes(`(${clusterCertificateFingerprint}) from`) && !text.includes(`from ${parseRaftHost(address)}:`);
    return findLoggedError(evidence, isFallbackFromOtherHost, node) !== null;
  });
