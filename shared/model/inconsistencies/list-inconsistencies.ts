import { mentionsWord } from '../../text/mentions.ts';
import { isChangedByOtherProcess } from '../../verdict/other-process.ts';
import type { LabView } from '../lab.ts';
import { hasTrait, listSubjects, type Warning } from '../warning.ts';
import { checkEntities } from './entities.ts';
import { checkMembers, checkServerIds } from './identities.ts';
import type { Inconsistency } from './inconsistency.ts';
import { checkServerLists } from './server-lists.ts';

/**
 * Returns a warning for everything that is inconsistent in what a view says about members, their identities and their
 * objects. It leaves out what a warning of the view already reports or explains, and finds nothing during a run.
 * Sources are polled at different times, so a caller should only show the warnings that persist.
 */
export function listInconsistencies(view: LabView): readonly Warning[] {
  if (!view.observed || view.state === 'forming' || isChangedByOtherProcess(view)) return [];
  const inconsistencies = [
    ...view.databases.flatMap((database) => [...checkServerIds(database), ...checkServerLists(view, database)]),
    ...checkMembers(view),
    ...checkEntities(view),
  ];
  // An effect, such as a lost quorum, may list a server without saying what is wrong with it.
  const causes = view.warnings.filter((warning) => !hasTrait(warning, 'effect'));
  const hasKnownFault = (node: string) =>
    causes.some((warning) => warning.node === node) ||
    view.nodes.some(({ name, state, cut }) => name === node && (state !== 'running' || cut));
  const isReportedBy = (warnings: readonly Warning[], { names }: Inconsistency) =>
    warnings.flatMap(listSubjects).some((subject) => names.some((name) => isSameThing(name, subject)));
  const found: Warning[] = [];
  for (const inconsistency of inconsistencies) {
    const { warning, explainedBy = [] } = inconsistency;
    // Ids are only unique within a database, and the names of entities within a kind.
    const isComparable = ({ database }: Warning) =>
      database === undefined || warning.database === undefined || database === warning.database;
    const earlierOnes = warning.code.startsWith('entity/') ? [] : found;
    // A product that warns of a leftover server has named the second one of a node, with its own repair.
    const isLeftover =
      warning.code === 'member/duplicate' &&
      causes.some(({ code, database }) => code.endsWith('/leftover') && database === warning.database);
    const isKnown =
      isLeftover ||
      explainedBy.some(hasKnownFault) ||
      isReportedBy([...causes, ...earlierOnes].filter(isComparable), inconsistency);
    if (!isKnown) found.push({ ...warning, subjects: inconsistency.names });
  }
  return found;
}

/** An address can be given with or without its scheme and port. */
const isSameThing = (name: string, subject: string): boolean =>
  name === subject || (subject.includes('.') && mentionsWord(name, subject));
