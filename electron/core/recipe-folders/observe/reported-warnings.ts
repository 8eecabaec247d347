import type { Warning } from '../../../../shared/model/warning.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import { getRemedyKey, quoteRemedy, type Advice } from '../../../../shared/verdict/remedy.ts';
import type { HasPersisted } from '../../observers/problem-debouncer.ts';
import { adviseUnknownCause } from '../../recipes/causes.ts';
import { findReplica } from '../../recipes/manual-promotion.ts';
import type { NodeStatusResult } from './database-view.ts';
import { findNodeByAddress, findNodeById, listNamedNodes } from './find-node.ts';
import { warningDelaysMs, type DatabaseWarningFacts } from './server-warnings.ts';

// The warnings whose words come from a status line. The same sentence from several nodes becomes one warning.

/**
 * Turns the `outage` and `warning` fields of status lines into warnings. A `warning` must persist, because it can rest
 * on a single slow response, and its repair may restart a server that works.
 */
export function listReportedWarnings(facts: DatabaseWarningFacts, hasPersisted: HasPersisted): readonly Warning[] {
  const { lab, reports } = facts;
  return (['outage', 'warning'] as const).flatMap((field) => {
    const dueReports = reports
      .filter(({ answers, report }) => answers && report?.[field] !== undefined)
      .filter(({ name }) => field === 'outage' || hasPersisted(`warning ${name}`, warningDelaysMs.server));
    const sentences = new Set(dueReports.flatMap(({ report }) => report?.[field] ?? []));
    return [...sentences].map((sentence): Warning => {
      const reporters = dueReports.filter(({ report }) => report?.[field] === sentence);
      const nodes = reporters.map(({ name }) => name);
      return {
        code: `status/${field}`,
        message: `${formatList(nodes)}: ${sentence}.`,
        ...mergeAdvice(
          lab,
          reporters.map((reporter) => adviseOnSentence(facts, reporter, sentence)),
        ),
        ...getSoleNode(nodes),
        subjects: [...nodes, ...listNamedNodes(sentence, reports), ...(sentence.match(/\b\d+(?:\.\d+){3}\b/g) ?? [])],
      };
    });
  });
}

/**
 * Chooses the first available advice: that of a known cause that matches the reported sentence, that of the `repair` in
 * the status line, that of a known cause in the node's log, or the start of a stopped service.
 */
function adviseOnSentence(facts: DatabaseWarningFacts, { name, report }: NodeStatusResult, sentence: string): Advice {
  const { causeMatcher } = facts;
  const symptom = facts.collectSymptom(name);
  const fromLog = causeMatcher.findKnownAdvice(symptom);
  const fromSentence = causeMatcher.findAdviceForText(sentence, name);
  // If both have the same fix, prefer the advice from the log, which includes a quote.
  if (fromSentence !== null) return fromLog !== null && fromSentence.fix === fromLog.fix ? fromLog : fromSentence;
  return causeMatcher.findRepairAdvice(report?.repair, name) ?? fromLog ?? causeMatcher.findStartAdvice(symptom) ?? {};
}

/** Returns the advice for the first of several nodes, with the remedies that the others need as well. */
function mergeAdvice(lab: string, [first = {}, ...others]: readonly Advice[]): Advice {
  const [remedy] = first.remedies ?? [];
  const furtherRemedies = others
    .flatMap(({ remedies = [] }) => remedies)
    .filter((other) => other.do === remedy?.do && getRemedyKey(other) !== getRemedyKey(remedy));
  if (remedy === undefined || furtherRemedies.length === 0) return first;
  return {
    ...first,
    fix: formatList([first.fix ?? '', ...furtherRemedies.map((other) => quoteRemedy(lab, other))]),
    remedies: [remedy, ...furtherRemedies],
  };
}

const getSoleNode = ([node, otherNode]: readonly string[]) =>
  node === undefined || otherNode !== undefined ? {} : { node };

/**
 * Turns the `diagnoses` of status lines into warnings. A diagnosis about another node is only passed on while nothing
 * else is known to be wrong with that node, since it would repeat that node's own warning.
 * @param seemsHealthy whether all servers of a node respond, and no other warning is about it
 */
export function listDiagnosisWarnings(
  { lab, database, reports, causeMatcher }: Omit<DatabaseWarningFacts, 'collectSymptom' | 'recipeFile'>,
  seemsHealthy: (node: string) => boolean,
  hasPersisted: HasPersisted,
): readonly Warning[] {
  const diagnoses = reports.flatMap(({ name: reporter, answers, report }) => {
    const { foreign, cut } = findReplica(database, reporter) ?? {};
    return (answers && foreign !== true ? (report?.diagnoses ?? []) : []).flatMap((diagnosis) => {
      const about = findNodeById(diagnosis.about, reports) ?? findNodeByAddress(diagnosis.about ?? '', reports);
      if (about !== null && (cut === true || !seemsHealthy(about))) return [];
      // The text is no part of the key, since it can contain a counter.
      const key = `${database.id} diagnosis ${reporter} ${about ?? ''}`;
      const isDue = hasPersisted(key, about === null ? warningDelaysMs.server : warningDelaysMs.connection);
      return isDue ? [{ ...diagnosis, about, reporter }] : [];
    });
  });
  const listReporters = (text: string) =>
    unique(diagnoses.filter((one) => one.text === text).map((one) => one.reporter));
  // What the same servers say about several others is one problem, which is then more likely their own.
  const getGroupKey = ({ text, about }: (typeof diagnoses)[number]) =>
    about === null ? text : listReporters(text).join();
  const firstByGroup = new Map(diagnoses.toReversed().map((diagnosis) => [getGroupKey(diagnosis), diagnosis]));
  return [...firstByGroup].toReversed().map(([key, { text }]): Warning => {
    const group = diagnoses.filter((one) => getGroupKey(one) === key);
    const reporters = listReporters(text);
    const others = unique(group.flatMap(({ about }) => about ?? []));
    const furtherCount = unique(group.map((one) => one.text)).length - 1;
    const advice = reporters.map((node) => causeMatcher.findAdviceForText(text, node) ?? adviseUnknownCause());
    const [subjects, peers] = others.length === 1 ? [others, reporters] : [reporters, others];
    return {
      code: 'product/diagnosis',
      message: `${database.short} on ${formatList(reporters)} reports: ${text}${furtherCount === 0 ? '' : ` (and ${furtherCount} more)`}.`,
      ...mergeAdvice(lab, advice),
      database: database.id,
      ...getSoleNode(subjects),
      ...(peers.length > 0 && { peers }),
      subjects,
      ...(group.every(({ informational }) => informational) && { informational: true }),
    };
  });
}

const unique = (texts: readonly string[]) => [...new Set(texts)];
