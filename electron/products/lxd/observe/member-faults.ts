import type { Impairment } from '../../../../shared/model/database.ts';
import { listed, plural } from '../../../../shared/text/sentences.ts';
import { actionRemedy, advise } from '../../../../shared/verdict/remedy.ts';
import type { Lasts } from '../../../core/observers/lasting.ts';
import { explain, quoteOf } from '../../../core/recipes/causes.ts';
import {
  addressAdvice,
  clusterCertificateAdvice,
  knownCauses,
  renewalAdvice,
  trustAdvice,
  type CauseFacts,
} from './causes.ts';
import { logged, outOfDate, untrusted, withOtherCertificate, type MemberEvidence } from './evidence.ts';
import { startError } from './log-errors.ts';

/** An impairment, and how sure its effect is. Without `effect`, it is a symptom that a working cluster can refute. */
export interface MemberFault extends Impairment {
  /**
   * `now`: the server takes no part in commits. `later`: it does until its next connection or file. While another
   * member serves requests, `clients`: it votes, but serves none itself, and `none`: it does both.
   */
  readonly effect?: 'now' | 'later' | 'clients' | 'none';
}

export interface FaultFacts extends CauseFacts {
  readonly product: string;
  /** Path of dqlite's folder. */
  readonly folder: string;
  readonly lasts: Lasts;
}

/** Milliseconds in which all members learn of a certificate that was added or replaced in the right way. */
const spreads = 5000;

/**
 * What the files and the log of a member show to be wrong with it; null if nothing. These are causes, so they come
 * before any symptom.
 */
export function faultOf(facts: FaultFacts, member: MemberEvidence): MemberFault | null {
  return (
    ofDisk(facts, member) ??
    ofAddress(facts, member) ??
    ofSetting(facts, member) ??
    ofCertificates(facts, member) ??
    ofStart(facts, member)
  );
}

function ofDisk({ evidence, folder }: FaultFacts, { node, disk }: MemberEvidence): MemberFault | null {
  if (disk === null) return null;
  const quote = logged(
    evidence,
    (text) => /no space|not enough space|disk is full|read-only|not writable/i.test(text),
    node,
  );
  return {
    cause: 'cannot-write',
    effect: disk.isStopped ? 'now' : 'later',
    message: `${node} ${disk.isStopped ? 'cannot write' : 'will soon be unable to write'}: ${disk.why}`,
    fix: `${disk.help} ${folder} on ${node}.`,
    ...(quote === null ? {} : { quote }),
  };
}

function ofAddress(
  { lab }: FaultFacts,
  { node, address, addressError, isOwnAddress }: MemberEvidence,
): MemberFault | null {
  if (addressError === null) return null;
  return {
    cause: 'unreachable',
    effect: 'now',
    message: `${node} does not have its cluster address, ${address}`,
    ...addressAdvice(lab, node, isOwnAddress),
    quote: { node, text: addressError },
  };
}

function ofSetting({ lab, evidence }: FaultFacts, { node, address, otherSetting }: MemberEvidence): MemberFault | null {
  if (otherSetting === null) return null;
  const quote = logged(evidence, () => true, node);
  return {
    cause: 'unreachable',
    effect: 'now',
    message: `${node} has the setting cluster.https_address=${otherSetting}, but is known as ${address}`,
    ...advise(lab, 'Set it back', actionRemedy('restore-address', node)),
    ...(quote === null ? {} : { quote }),
  };
}

function ofCertificates(facts: FaultFacts, { node, certificate }: MemberEvidence): MemberFault | null {
  const { lab, evidence, leader, lasts } = facts;
  const fault = (message: string, pattern: RegExp) => {
    const quote = logged(evidence, (text) => pattern.test(text));
    return { cause: 'blocked', effect: 'later', message, ...(quote === null ? {} : { quote }) } as const;
  };
  const refused = /Invalid client certificate|403 Forbidden/;
  if (certificate !== null && outOfDate(evidence).includes(node)) {
    const [from, to] = [certificate.validFrom, certificate.validTo].map((at) =>
      new Date(at).toISOString().slice(0, 10),
    );
    return {
      ...fault(`The certificate of ${node} is only valid from ${from} to ${to}`, refused),
      ...renewalAdvice(lab, node),
    };
  }
  if (withOtherCertificate(evidence, leader).includes(node) && lasts(`${node} has another certificate`, spreads))
    return {
      ...fault(`${node} has another cluster certificate than the other members`, /x509: |bad certificate/),
      ...clusterCertificateAdvice(lab, node),
    };
  const all = untrusted(evidence).filter((one) => lasts(`${one} is not trusted`, spreads));
  if (!all.includes(node)) return null;
  const message = `The cluster does not trust the ${plural(all.length, 'certificate', 'certificates')} of ${listed(all)}`;
  return { ...fault(message, refused), ...trustAdvice(lab) };
}

function ofStart(facts: FaultFacts, { node, errors, serves }: MemberEvidence): MemberFault | null {
  const line = serves ? null : startError(errors, facts.evidence.now);
  if (line === null) return null;
  return {
    cause: line.text.includes('version is behind') ? 'blocked' : 'damaged',
    effect: 'now',
    message: `${facts.product} does not start on ${node}`,
    ...explain(quoteOf(line), knownCauses(facts, node)),
  };
}
