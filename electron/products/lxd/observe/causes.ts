import { actionRemedy, advise, type Advice } from '../../../../shared/verdict/remedy.ts';
import { hostOf } from '../../../engines/nodes/addresses.ts';
import type { KnownCause } from '../../../core/recipes/causes.ts';
import { logged, outOfDate, untrusted, withOtherCertificate, type Evidence } from './evidence.ts';

export interface CauseFacts {
  /** Name of the lab. */
  readonly lab: string;
  readonly evidence: Evidence;
  readonly leader: string | null;
}

export const trustAdvice = (lab: string): Advice =>
  advise(
    lab,
    'Do not restart members, since only their open connections still work. Add the certificates again',
    actionRemedy('trust-members'),
  );

export const clusterCertificateAdvice = (lab: string, node: string): Advice =>
  advise(lab, `Give ${node} the certificate of the others`, actionRemedy('copy-certificate', node));

export const renewalAdvice = (lab: string, node: string): Advice =>
  advise(lab, `If the clock is right, give ${node} a new one`, actionRemedy('renew-certificate', node));

/** A node gets the addresses that it was created with at each start. */
export const addressAdvice = (lab: string, node: string, isOwnAddress: boolean): Advice =>
  isOwnAddress
    ? advise(lab, `Add the address again, or let ${node} start with it`, { do: 'restart', nodes: [node] })
    : { fix: `Add the address to ${node}, or correct the setting that names it.` };

export const networkAdvice = (node: string): Advice => ({
  fix: `Packets to ${node} are lost or late. Check routes, firewall rules and delays on the way.`,
});

/**
 * The errors of LXD 5.0 and Incus 6.0 that have one known cause, for a problem of this node. A repair needs other
 * evidence to agree.
 */
export function knownCauses({ lab, evidence, leader }: CauseFacts, node: string): readonly KnownCause[] {
  const refused = /403 Forbidden|Invalid client certificate|not authorized/;
  const [expired] = outOfDate(evidence);
  const [other] = withOtherCertificate(evidence, leader);
  const when = (applies: boolean, pattern: RegExp, advice: () => Advice) => (applies ? [{ pattern, advice }] : []);
  const copyCertificate = () => clusterCertificateAdvice(lab, other ?? node);
  return [
    ...when(expired !== undefined, refused, () => renewalAdvice(lab, expired ?? node)),
    ...when(untrusted(evidence).length > 0 || hasFallenBack(evidence), refused, () => trustAdvice(lab)),
    {
      pattern: /certificate has expired or is not yet valid/,
      advice: () => ({ fix: 'Compare the clocks of the members with the dates in `cluster.crt`.' }),
    },
    ...when(other !== undefined, /x509: /, copyCertificate),
    ...(other === undefined ? [] : [{ reason: 'other-certificate' as const, advice: copyCertificate }]),
    { pattern: /version is behind/, advice: () => advise(lab, '', actionRemedy('upgrade', node)) },
    { pattern: /no space left on device|disk is full/i, advice: () => ({ fix: `Free space on the disk of ${node}.` }) },
    // Without another member that leads, this copy may be the last one.
    ...when(leader !== null && leader !== node, /raft_start\(\): .*(?:load|corrupt)/, () =>
      advise(lab, `Its Raft log is damaged. Save its instances, then replace ${node}`, {
        do: 'replace-member',
        node,
      }),
    ),
    {
      pattern: /connect: connection refused|^Connection refused$/,
      advice: () => ({ fix: `Nothing listens at that address of ${node}, or a firewall rule rejects the connection.` }),
    },
    {
      pattern:
        /dial tcp \S+ (?:connect: |i\/o timeout)|Client\.Timeout|^(?:Connection timed out|No route to host|Network is unreachable)$/,
      advice: () => networkAdvice(node),
    },
    { reason: 'no-response', advice: () => networkAdvice(node) },
  ];
}

/** A daemon that started without any trusted member logs in with the cluster certificate, which the others refuse. */
const hasFallenBack = (evidence: Evidence): boolean =>
  evidence.members.some(({ node, address, clusterCertificate }) => {
    const fromOther = (text: string) =>
      text.includes(`(${clusterCertificate}) from`) && !text.includes(`from ${hostOf(address)}:`);
    return logged(evidence, fromOther, node) !== null;
  });
