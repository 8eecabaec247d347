import type { Impairment } from '../../../../shared/model/replica.ts';
import { formatList, plural } from '../../../../shared/text/sentences.ts';
import { actionRemedy, advise } from '../../../../shared/verdict/remedy.ts';
import type { HasPersisted } from '../../../core/observers/problem-debouncer.ts';
import { explainError, quoteLogLine } from '../../../core/recipes/causes.ts';
import {
  buildMissingAddressAdvice,
  buildClusterCertificateAdvice,
  listLxdKnownCauses,
  buildCertificateRenewalAdvice,
  buildTrustAdvice,
  type LxdCauseFacts,
} from './causes.ts';
import {
  findLoggedError,
  listNodesWithInvalidCertificate,
  listUntrustedNodes,
  listNodesWithDifferentClusterCertificate,
  type MemberEvidence,
} from './evidence.ts';
import { findCrashLoopError } from './log-errors.ts';
import { isListeningAt } from '../../../core/observers/running-programs.ts';

/**
 * An impairment of a member. If its `effect` is missing, the impairment is only a symptom, and the member may still
 * vote.
 */
export interface MemberFault extends Impairment {
  /**
   * What the fault does to the server:
   * - `now`: it has stopped taking part in commits.
   * - `later`: it takes part until it needs a new connection or file.
   * - `clients`: it votes, but serves no requests.
   * - `none`: it votes and serves requests.
   *
   * `clients` and `none` are only used while at least one member of the cluster serves requests.
   */
  readonly effect?: 'now' | 'later' | 'clients' | 'none';
}

export interface MemberFaultFacts extends LxdCauseFacts {
  readonly productName: string;
  readonly dqliteFolder: string;
  /** Returns whether the named condition has persisted for the given number of milliseconds. */
  readonly hasPersisted: HasPersisted;
}

/** The time within which all members learn of a certificate that was properly added or replaced. */
const certificatePropagationMs = 5000;

/** The time within which the sockets of a daemon that has just started are read again. */
const listenerGraceMs = 3000;

/**
 * Diagnoses an LXD member from its files and its log: a full disk, a missing, changed or closed address, bad
 * certificates, or a crash loop. Returns the first fault found, or null. These are root causes, so they take precedence
 * over any symptom.
 */
export function diagnoseMember(facts: MemberFaultFacts, member: MemberEvidence): MemberFault | null {
  return (
    detectDiskFault(facts, member) ??
    detectMissingAddress(facts, member) ??
    detectChangedAddress(facts, member) ??
    detectClosedListener(facts, member) ??
    detectCertificateFault(facts, member) ??
    detectCrashLoop(facts, member)
  );
}

/** Detects a disk on which dqlite cannot create files. dqlite keeps writing until its open files are full. */
function detectDiskFault(
  { evidence, dqliteFolder }: MemberFaultFacts,
  { node, diskProblem }: MemberEvidence,
): MemberFault | null {
  if (diskProblem === null) return null;
  const quote = findLoggedError(
    evidence,
    (text) => /no space|not enough space|disk is full|read-only|not writable/i.test(text),
    node,
  );
  return {
    cause: 'cannot-write',
    effect: diskProblem.haveWritesStopped ? 'now' : 'later',
    message: `${node} ${diskProblem.haveWritesStopped ? 'cannot write' : 'will soon be unable to write'}: ${diskProblem.why}`,
    fix: `${diskProblem.fixPrefix} ${dqliteFolder} on ${node}.`,
    ...(quote === null ? {} : { quote }),
  };
}

/** Detects a member whose cluster address is on none of its node's network interfaces. */
function detectMissingAddress(
  { labName }: MemberFaultFacts,
  { node, address, addressError, isAddressPersistent }: MemberEvidence,
): MemberFault | null {
  if (addressError === null) return null;
  return {
    cause: 'unreachable',
    effect: 'now',
    message: `${node} does not have its cluster address, ${address}`,
    ...buildMissingAddressAdvice(labName, node, isAddressPersistent),
    quote: { node, text: addressError },
  };
}

/** Detects a member whose setting `cluster.https_address` differs from the address under which the cluster knows it. */
function detectChangedAddress(
  { labName, evidence }: MemberFaultFacts,
  { node, address, mismatchedAddressSetting }: MemberEvidence,
): MemberFault | null {
  if (mismatchedAddressSetting === null) return null;
  const matchesAnyError = () => true;
  const quote = findLoggedError(evidence, matchesAnyError, node);
  return {
    cause: 'unreachable',
    effect: 'now',
    message: `${node} has the setting cluster.https_address=${mismatchedAddressSetting}, but is known as ${address}`,
    ...advise(labName, 'Set it back', actionRemedy('restore-address', node)),
    ...(quote === null ? {} : { quote }),
  };
}

/**
 * Detects a daemon that serves its unix socket, but does not listen at its cluster address. Members and clients share a
 * listener if their addresses overlap, and a change of `core.https_address` then closes it for both.
 */
function detectClosedListener(
  { productName, hasPersisted }: MemberFaultFacts,
  { node, address, clientAddress, listeners, isServing, restartCommand }: MemberEvidence,
): MemberFault | null {
  const [, host = '', port] = /^([\d.]+):(\d+)$/.exec(address) ?? [];
  if (!isServing || listeners === null || port === undefined) return null;
  const isListening = listeners.some((one) => one.port === Number(port) && isListeningAt(one, host));
  if (isListening || !hasPersisted(`${node} does not listen`, listenerGraceMs)) return null;
  const setting = clientAddress === null ? 'is not set' : `is ${clientAddress}`;
  return {
    cause: 'unreachable',
    effect: 'later',
    message: `${productName} on ${node} does not listen at its cluster address, ${address}. Its core.https_address ${setting}`,
    fix: `A change of that setting can close the listener of the members too. A restart opens it again. On ${node}: \`${restartCommand}\``,
    remedies: [{ do: 'type', node, command: restartCommand }],
  };
}

/**
 * Detects, in this order: a server certificate outside its period of validity, a cluster certificate that differs from
 * that of the other members, and a server certificate that the cluster does not trust.
 */
function detectCertificateFault(
  facts: MemberFaultFacts,
  { node, serverCertificate }: MemberEvidence,
): MemberFault | null {
  const { labName, evidence, leader, hasPersisted } = facts;
  const buildFault = (message: string, logPattern: RegExp) => {
    const quote = findLoggedError(evidence, (text) => logPattern.test(text));
    return { cause: 'blocked', effect: 'later', message, ...(quote === null ? {} : { quote }) } as const;
  };
  const refusedPattern = /Invalid client certificate|403 Forbidden/;
  if (serverCertificate !== null && listNodesWithInvalidCertificate(evidence).includes(node)) {
    const [firstValidDay, lastValidDay] = [serverCertificate.validFrom, serverCertificate.validTo].map((at) =>
      new Date(at).toISOString().slice(0, 10),
    );
    return {
      ...buildFault(
        `The certificate of ${node} is only valid from ${firstValidDay} to ${lastValidDay}`,
        refusedPattern,
      ),
      ...buildCertificateRenewalAdvice(labName, node),
    };
  }
  if (
    listNodesWithDifferentClusterCertificate(evidence, leader).includes(node) &&
    hasPersisted(`${node} has another certificate`, certificatePropagationMs)
  )
    return {
      ...buildFault(`${node} has another cluster certificate than the other members`, /x509: |bad certificate/),
      ...buildClusterCertificateAdvice(labName, node),
    };
  const untrustedNodes = listUntrustedNodes(evidence).filter((untrustedNode) =>
    hasPersisted(`${untrustedNode} is not trusted`, certificatePropagationMs),
  );
  if (!untrustedNodes.includes(node)) return null;
  const message = `The cluster does not trust the ${plural(untrustedNodes.length, 'certificate', 'certificates')} of ${formatList(untrustedNodes)}`;
  return { ...buildFault(message, refusedPattern), ...buildTrustAdvice(labName) };
}

/**
 * Detects a daemon that keeps failing to start. An outdated version counts as `blocked`, any other error as `damaged`.
 */
function detectCrashLoop(
  facts: MemberFaultFacts,
  { node, loggedErrors, exitLine, isServing }: MemberEvidence,
): MemberFault | null {
  const crashError = isServing ? null : (findCrashLoopError(loggedErrors, facts.evidence.now) ?? exitLine);
  if (crashError === null) return null;
  return {
    cause: crashError.text.includes('version is behind') ? 'blocked' : 'damaged',
    effect: 'now',
    message: `${facts.productName} does not start on ${node}`,
    ...explainError(quoteLogLine(crashError), listLxdKnownCauses(facts, node)),
  };
}
