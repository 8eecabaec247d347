import { listLabLinks } from '../../../../../shared/links/reach.ts';
import type { LabView } from '../../../../../shared/model/lab.ts';
import { hasTrait, listSubjects, type Warning } from '../../../../../shared/model/warning.ts';
import { isInformationalWarning } from '../../../../../shared/verdict/health.ts';
import { isLinkSymptom } from '../../../../../shared/verdict/link-warnings.ts';
import { getTally } from '../../../../../shared/verdict/quorum.ts';
import { traceRootCauses } from '../../../../../shared/verdict/root-causes.ts';
import { computeVerdict } from '../../../../../shared/verdict/verdict.ts';

/**
 * Something that makes a lab look broken without being its fault: a snapshot, sleep or overload of the computer, a
 * restart of the engine, Quorate's own work on a node, a node that has just come back, or an unfinished set-up.
 */
export interface Excuse {
  /** Makes the view say what is going on, e.g. with a notice. */
  readonly announce?: (view: LabView) => LabView;
  /** The nodes that it disturbs. Missing if it disturbs the whole lab. */
  readonly nodes?: readonly string[];
  /** Set if Quorate itself stops, empties or reconfigures these nodes. */
  readonly isOwnWork?: true;
  /** Set if the user has yet to set up the nodes, or has taken them out of the cluster. */
  readonly isSetUp?: true;
  /** Corrects which warnings it explains. By default, those that its nodes can have caused. */
  readonly explains?: (warning: Warning, isCausedByNodes: boolean) => boolean;
  /** What a warning that it explains becomes. By default, it is dropped. */
  readonly reword?: (warning: Warning) => Warning;
}

/** Returns a view with the notice of an excuse, and without the alarms that it explains. */
export function applyExcuse(plainView: LabView, excuse: Excuse): LabView {
  const view = excuse.announce?.(plainView) ?? plainView;
  const explained = listExplainedWarnings(view, excuse);
  const warnings = view.warnings.flatMap((one) => (explained.includes(one) ? (excuse.reword?.(one) ?? []) : [one]));
  return { ...view, warnings };
}

/**
 * The one rule for what no excuse hides: a split brain, an injected fault, a lack of memory, an open run, a notice, and
 * a diagnosis. Only Quorate's own work explains a diagnosis, since it stops servers and replaces data on purpose.
 */
function isNeverHidden(warning: Warning, { databases }: LabView, { isOwnWork, isSetUp, nodes }: Excuse): boolean {
  const { code, quote, isCauseUnknown, unfinished } = warning;
  if (code === 'database/split') return databases.some((database) => getTally(database).state === 'split');
  if (hasTrait(warning, 'never-hidden', 'notice')) return true;
  if (isOwnWork === true) return false;
  // A server that is not set up yet logs why it does not start, and its observer may know that it has no data yet.
  if (isSetUp === true) return hasTrait(warning, 'diagnosis') && !(unfinished && hasTrait(warning, 'unusable'));
  // A server also logs a reason when it merely cannot reach another one.
  const isAboutOneServer = nodes === undefined || warning.node !== undefined;
  const isCauseLogged =
    quote?.log !== undefined && isCauseUnknown !== true && isAboutOneServer && !isLinkSymptom(warning);
  return hasTrait(warning, 'diagnosis') || (isCauseLogged && !hasTrait(warning, 'effect'));
}

function listExplainedWarnings(view: LabView, excuse: Excuse): readonly Warning[] {
  const { nodes, explains = (_, isCausedByNodes) => isCausedByNodes } = excuse;
  const candidates = view.warnings.filter((warning) => !isNeverHidden(warning, view, excuse));
  if (nodes === undefined || candidates.length === 0) return candidates.filter((warning) => explains(warning, true));
  const otherDownNodes = view.nodes.flatMap(({ name, state, cut }) =>
    nodes.includes(name) || (state === 'running' && !cut) ? [] : [name],
  );
  // Whatever would follow from the absence of the nodes can follow from their disturbance.
  const absence: Warning = { code: 'node/away', message: '' };
  const rootCauses = traceRootCauses(view, new Map(nodes.map((node) => [node, absence])));
  const isAboutNodes = (warning: Warning) => {
    const canBeAboutOthers = warning.node === undefined || isLinkSymptom(warning) || hasTrait(warning, 'effect');
    const subjects = canBeAboutOthers ? listSubjects(warning) : [warning.node];
    return subjects.some((one) => nodes.includes(one)) && !subjects.some((one) => otherDownNodes.includes(one));
  };
  const isCausedByNodes = (warning: Warning) => {
    const rootCause = rootCauses.get(warning) ?? warning;
    return (
      isAboutNodes(warning) || rootCause === absence || (candidates.includes(rootCause) && isAboutNodes(rootCause))
    );
  };
  // An effect on the whole lab is only explained if nothing else is wrong.
  const isLabEffect = (warning: Warning) => warning.node === undefined && hasTrait(warning, 'effect');
  const explained = candidates.filter((one) => !isLabEffect(one) && explains(one, isCausedByNodes(one)));
  const isOtherCause = (warning: Warning) =>
    !explained.includes(warning) && !isInformationalWarning(warning) && !hasTrait(warning, 'effect', 'other-process');
  const hasOtherCause = otherDownNodes.length > 0 || view.warnings.some(isOtherCause);
  return [...explained, ...candidates.filter((one) => isLabEffect(one) && explains(one, !hasOtherCause))];
}

/** Whether a warning was already in an earlier view, so that nothing since has caused it. */
export const wasThereBefore = ({ code, node }: Warning, before: LabView | null): boolean =>
  before?.warnings.some((earlier) => earlier.code === code && earlier.node === node) === true;

/**
 * Whether a lab has a fault that ends an excuse for the whole lab: a split brain, or a node or link whose state differs
 * from an earlier view.
 */
export function hasNewFault(before: LabView | null, view: LabView): boolean {
  const fingerprint = (one: LabView) =>
    JSON.stringify([one.nodes.map(({ id, state, cut }) => [id, state, cut]), listLabLinks(one)]);
  const isSplit = view.warnings.some(({ code }) => code === 'database/split');
  return isSplit || (before !== null && fingerprint(before) !== fingerprint(view));
}

/**
 * Whether the lab has the same headline as in an earlier view, and no more warnings than then. If there is no earlier
 * view, the lab must be healthy.
 */
export function hasRecovered(before: LabView | null, view: LabView): boolean {
  const getVerdict = (one: LabView) => computeVerdict({ ...one, state: 'complete' }, 0);
  const { text, mark, healthy } = getVerdict(view);
  if (before === null) return healthy;
  const verdictBefore = getVerdict(before);
  return verdictBefore.text === text && verdictBefore.mark === mark && view.warnings.length <= before.warnings.length;
}
