import { hasTrait, refersTo, toReference, type Warning } from '../model/warning.ts';
import { omitKeys } from '../omit-keys.ts';
import { causeRules } from './cause-rules.ts';
import { describeUnavailableNodes } from './unavailable-nodes.ts';
import type { VerdictInput } from './verdict-types.ts';
import { isWorkInProgress } from './warning-kinds.ts';

type WarnedLab = Pick<VerdictInput, 'nodes' | 'databases' | 'warnings'>;

/** Maps each warning that is a mere consequence to its root cause. */
export type RootCauses = ReadonlyMap<Warning, Warning>;

/** A fault is never folded under a warning that leaves the lab green. */
const canCause = (cause: Warning, warning: Warning) =>
  !hasTrait(cause, 'layout') && (cause.informational !== true || warning.informational === true);

/**
 * Finds the root cause of each of a lab's warnings, by the rules in cause-rules.ts. A link that would close a cycle is
 * left out, so every consequence has a root cause. A node that is down is a root cause even if the lab has no warning
 * about it yet.
 * @param assumedAbsences further nodes that count as down, each with the warning that stands for that
 */
export function traceRootCauses(lab: WarnedLab, assumedAbsences: ReadonlyMap<string, Warning> = new Map()): RootCauses {
  const { nodes, databases, warnings = [] } = lab;
  if (warnings.length === 0) return new Map();
  const absences = new Map([
    ...[...findAbsences(lab)].filter(([node]) => !assumedAbsences.has(node)),
    ...assumedAbsences,
  ]);
  const candidates = [...new Set([...absences.values(), ...warnings])];
  const causes = new Map<Warning, Warning>();
  const findRoot = (warning: Warning): Warning => {
    const cause = causes.get(warning);
    return cause === undefined ? warning : findRoot(cause);
  };
  for (const rule of causeRules)
    for (const warning of warnings.filter((one) => !causes.has(one) && !hasTrait(one, 'root'))) {
      const isCause = rule(warning, { nodes, databases, absences });
      if (isCause === null) continue;
      const cause = candidates.find((one) => isCause(one) && canCause(one, warning) && findRoot(one) !== warning);
      if (cause !== undefined) causes.set(warning, cause);
    }
  return new Map([...causes.keys()].map((warning) => [warning, findRoot(warning)]));
}

/**
 * Builds the warnings about stopped, paused or disconnected members, except for those whose absence another warning
 * explains. They offer no remedy, because a node must only come back after a check for a second primary, which the
 * repairs of `listRepairs` include.
 */
export function buildAbsenceWarnings({
  nodes,
  warnings = [],
}: WarnedLab): readonly { readonly nodes: readonly string[]; readonly warning: Warning }[] {
  const unexplainedNodes = nodes.filter(
    ({ name }) => !warnings.some((one) => one.node === name && hasTrait(one, 'absence')),
  );
  return describeUnavailableNodes(unexplainedNodes).map(({ nodes: names, sentence }) => {
    const [node, otherNode] = names;
    const subject = node === undefined || otherNode !== undefined ? { subjects: names } : { node };
    return { nodes: names, warning: { code: 'node/away', message: `${sentence}.`, ...subject } };
  });
}

/** Returns the warning about the absence of each node that is unavailable, or that the cluster tries to fence. */
function findAbsences(lab: WarnedLab): ReadonlyMap<string, Warning> {
  const { warnings = [] } = lab;
  const unavailableNodes = describeUnavailableNodes(lab.nodes).flatMap(({ nodes }) => nodes);
  const absences = new Map<string, Warning>();
  for (const warning of warnings.filter((one) => hasTrait(one, 'absence'))) {
    const { node = '', code } = warning;
    if (!absences.has(node) && (unavailableNodes.includes(node) || code.startsWith('fencing/')))
      absences.set(node, warning);
  }
  absences.delete('');
  for (const { nodes, warning } of buildAbsenceWarnings(lab))
    for (const node of nodes) absences.set(node, warnings.find((one) => refersTo(warning, one)) ?? warning);
  return absences;
}

/**
 * Whether the advice of a consequence still holds. That of an outage does, since a promotion or a recovery of the
 * quorum works around the cause, but not if it would undo an operator's work. Any other consequence ends with its
 * cause, and its own repair would fail or do harm meanwhile.
 */
export const keepsAdvice = (consequence: Warning, rootCause: Warning): boolean =>
  hasTrait(consequence, 'outage') && !isWorkInProgress(rootCause);

/**
 * Returns the lab with `followsFrom` set on exactly those warnings that follow from another. A consequence loses the
 * advice that does not hold, and no longer says that its cause is unknown.
 */
export function withRootCauses<Lab extends WarnedLab & { readonly warnings: readonly Warning[] }>(lab: Lab): Lab {
  if (lab.warnings.length === 0) return lab;
  const rootCauses = traceRootCauses(lab);
  const warnings = lab.warnings.map((warning): Warning => {
    const rootCause = rootCauses.get(warning);
    if (rootCause === undefined || !lab.warnings.includes(rootCause)) return omitKeys(warning, 'followsFrom');
    const linked = { ...warning, followsFrom: toReference(rootCause) };
    const hasAdvice = warning.isCauseUnknown !== true || warning.remedies !== undefined;
    const onlyAdvisesWaiting = warning.waitsFor !== undefined && warning.remedies === undefined;
    return hasAdvice && (onlyAdvisesWaiting || keepsAdvice(warning, rootCause))
      ? linked
      : omitKeys(linked, 'fix', 'remedies', 'isCauseUnknown');
  });
  return { ...lab, warnings };
}
