import type { Millis } from '../model/observed.ts';
import { isDuringAct, type AttributedFault } from './acts.ts';
import { isAftermath } from './faults.ts';
import { changeSettleMs } from './onset.ts';

/** A fault as the incident card tells it, also after it has ended. */
export interface StoryFault extends AttributedFault {
  /** When it was first seen. Missing outside a story. */
  readonly seenAt?: Millis;
  /** Those of its nodes that are back already. */
  readonly returned?: readonly string[];
  /** When it was first seen to be gone. */
  readonly endedAt?: Millis;
}

/** A lab that flaps would otherwise add faults for ever. */
const maxEndedFaults = 8;

/**
 * Merges the current faults of a lab into those of its story. A fault keeps its place, and thereby its number, while
 * its description changes, and after it has ended.
 */
export function continueFaults(
  told: readonly StoryFault[],
  current: readonly AttributedFault[],
  now: Millis,
): readonly StoryFault[] {
  const continued = new Set<AttributedFault>();
  const earlier = told.flatMap((fault): readonly StoryFault[] => {
    // A warning that comes and goes is one fault.
    const canContinue = fault.endedAt === undefined || fault.kind === 'warning' || fault.act?.verb === 'wipe';
    const successors = canContinue ? current.filter((one) => isSameFault(fault, one)) : [];
    if (successors.length === 0) {
      if (fault.endedAt !== undefined) return [fault];
      return isWorthTelling(fault, [...told, ...current], now) ? [{ ...fault, endedAt: now }] : [];
    }
    // Several faults can become one, as the nodes of a zone go down one after the other.
    const [successor] = successors.filter((one) => !continued.has(one));
    for (const one of successors) continued.add(one);
    if (successor === undefined) return [];
    const warnings = successors.flatMap((one) => one.warnings);
    const returned = fault.nodes.filter((node) => !successors.some(({ nodes }) => nodes.includes(node)));
    return [
      isPartlyRepaired(fault, successor, now)
        ? { ...fault, warnings, returned }
        : { ...successor, seenAt: fault.seenAt ?? now },
    ];
  });
  const excess = earlier.filter(({ endedAt }) => endedAt !== undefined).slice(1, -maxEndedFaults);
  return [
    ...earlier.filter((fault) => !excess.includes(fault)),
    ...current.filter((one) => !continued.has(one)).map((fault) => ({ ...fault, seenAt: now })),
  ];
}

function isSameFault(earlier: StoryFault, later: AttributedFault): boolean {
  // A wipe first takes its node down, and then leaves warnings about its servers.
  const isSameWipe = earlier.act?.verb === 'wipe' && earlier.act.at === later.act?.at;
  if (isSameWipe && earlier.nodes.some((node) => later.nodes.includes(node))) return true;
  if (earlier.kind !== later.kind) return false;
  if (earlier.kind === 'warning') return earlier.key === later.key;
  const [act, laterAct] = [earlier.act, later.act];
  const mayBeSameAct = act === undefined || laterAct === undefined || act.at === laterAct.at;
  if (earlier.kind === 'links') return mayBeSameAct && earlier.warnings[0]?.code === later.warnings[0]?.code;
  return earlier.nodes.some((node) => later.nodes.includes(node)) && (mayBeSameAct || act.verb === laterAct.verb);
}

/** Nodes come back, and links heal, one after the other. What is left then is not what was done. */
function isPartlyRepaired(earlier: StoryFault, later: AttributedFault, now: Millis): boolean {
  // The command that brings a node back is in the history before the node is back.
  const hasLostAct = earlier.act !== undefined && later.act === undefined;
  if (earlier.kind === 'node')
    return later.nodes.length < earlier.nodes.length || (hasLostAct && later.eventText === earlier.eventText);
  return earlier.kind === 'links' && earlier.act !== undefined && (hasLostAct || !isDuringAct(earlier.act, now));
}

/** A warning that was brief, or may have followed from another fault, is forgotten when it ends. */
function isWorthTelling(fault: StoryFault, all: readonly AttributedFault[], now: Millis): boolean {
  if (fault.kind !== 'warning' || fault.act !== undefined) return true;
  const mayBeEffect = isAftermath(fault) && all.some((other) => other.kind !== 'warning' || !isAftermath(other));
  return !mayBeEffect && now - (fault.seenAt ?? now) >= changeSettleMs;
}
