import { overviewOf, summaryOf } from '../links/overview.ts';
import type { DatabaseView } from '../model/database.ts';
import type { LabEvent } from '../model/event.ts';
import type { LabView } from '../model/lab.ts';
import type { NodeView } from '../model/node.ts';
import type { Millis } from '../model/observed.ts';
import type { Warning } from '../model/warning.ts';
import type { WarningCode } from '../model/warning-codes.ts';
import { someNodes } from '../text/link-summary.ts';
import { listed, plural } from '../text/sentences.ts';
import { copyWords } from '../verdict/copy-words.ts';
import { isSymptom } from '../verdict/link-warnings.ts';
import { tallyOf } from '../verdict/quorum.ts';
import { beginningOf, timeOf, withoutRelinking } from './beginnings.ts';
import { firstSentence, stateOf } from './warning-words.ts';

/**
 * Something that is wrong with a lab, and does not follow from anything else that is known. Quorate may have made it,
 * or anybody else.
 */
export interface Fault {
  /** The same for as long as it lasts. */
  readonly key: string;
  readonly kind: 'node' | 'links' | 'warning';
  /** Those that it is about. Empty for links, and for a whole database. */
  readonly nodes: readonly string[];
  /** What is wrong now, e.g. `node-1 is down`. */
  readonly state: string;
  /** What happened, e.g. `node-1 was killed`. For a fault that only a warning shows, that is usually its state. */
  readonly happened: string;
  /** Null if its beginning was not observed. */
  readonly at: Millis | null;
  /** The warnings that explain it. */
  readonly causes: readonly Warning[];
}

/** The faults of a lab, and the warnings that follow from them. */
export interface Faults {
  /** Oldest first. The number of a fault is its place, counted from 1. */
  readonly faults: readonly Fault[];
  readonly effects: readonly Warning[];
}

type Lab = Pick<LabView, 'nodes' | 'networks' | 'databases' | 'warnings' | 'saving' | 'at'>;

/** Warnings that any fault can bring about. */
const effects: readonly WarningCode[] = [
  'client/refused',
  'client/unreachable',
  'database/commits-wait',
  'database/even-voters',
  'database/no-active',
  'database/no-quorum',
  'lab/at-risk',
];

/** Letters that fit in a title. */
const longestState = 44;

/** With more nodes in the same state, they are one fault. */
const mostSingle = 3;

/** Sorts the warnings of a lab into causes and effects. @param events of the lab, oldest first. They only add times */
export function faultsOf(lab: Lab, events: readonly LabEvent[]): Faults {
  // The pause of a snapshot is no fault.
  const nodes = lab.saving === undefined ? lab.nodes : (lab.saving.before?.nodes ?? []);
  const past = events.filter((event) => timeOf(event) <= lab.at);
  const ofNodes = nodeFaults(nodes, lab.warnings, (name) => {
    const cut = past.findLast(
      ({ type, action, actor_name }) => type === 'node' && action === 'cut' && actor_name === name,
    );
    return cut === undefined ? null : timeOf(cut);
  });
  const ofLinks = linkFaults(lab, past);
  const known = [...ofNodes, ...ofLinks];
  const away = ofNodes.flatMap((fault) => fault.nodes);
  const rest = lab.warnings.filter(
    (warning) => warning.code !== 'node/away' && !known.some(({ causes }) => causes.includes(warning)),
  );
  const isOfAway = ({ node, peers = [] }: Warning) => [node ?? '', ...peers].some((one) => away.includes(one));
  const isStoppedByManager = ({ code }: Warning) => code === 'replica/stopped' && lab.databases.some(stopsAllServers);
  const followsKnown = (warning: Warning) =>
    !['database/split', 'disk/fault'].includes(warning.code) &&
    (isOfAway(warning) || (known.length > 0 && (isSymptom(warning) || isStoppedByManager(warning))));
  const candidates = rest.filter((warning) => !followsKnown(warning));
  const roots = rootCauses(candidates, known.length > 0);
  return {
    faults: [...known, ...warningFaults(roots, lab, past)].toSorted(
      (a, b) => (a.at ?? Infinity) - (b.at ?? Infinity) || 0,
    ),
    effects: rest.filter((warning) => !roots.includes(warning)),
  };
}

/**
 * Whether this is the group of a cluster manager that has lost its quorum, and therefore stops the servers that it
 * runs.
 */
const stopsAllServers = (group: DatabaseView): boolean =>
  group.traits.needsAllLinks === true && group.withoutQuorum === undefined && tallyOf(group).state === 'lost';

/**
 * The warnings that no other one explains.
 * @param hasKnownFault a node is lost or a link is bad, which can explain every effect
 */
function rootCauses(warnings: readonly Warning[], hasKnownFault: boolean): readonly Warning[] {
  const suspects = warnings.filter(({ code }) => !effects.includes(code));
  const causes = suspects.filter((warning) => !isSymptom(warning));
  if (hasKnownFault) return causes;
  if (causes.length > 0) {
    // A status script reports the outage of its own server only, so that of a standby does not explain why the primary
    // refuses.
    const areOwnOutages = causes.every(({ code }) => code === 'status/outage');
    const isUnexplained = ({ code, node }: Warning) =>
      areOwnOutages && code === 'client/refused' && causes.every((cause) => cause.node !== node);
    return [...warnings.filter(isUnexplained), ...causes];
  }
  // A repair shows that the cause is known, e.g. a server that does not listen. Its standbys do not reach it either.
  const closed = warnings.filter(({ code, remedies = [] }) => code === 'client/unreachable' && remedies.length > 0);
  // If nothing explains them, symptoms are all that is known of a fault, and else the effects are.
  return suspects.length === 0 ? warnings : closed.length > 0 ? closed : suspects;
}

/** Whether it can also be what another fault has left behind. */
export const isAftermath = ({ kind, causes }: Fault): boolean =>
  kind === 'warning' && causes.every((warning) => isSymptom(warning) || effects.includes(warning.code));

/** What is wrong with a member, as a state and as an event, for one node and for several. Null if nothing is. */
function nodeWords({ state, cut, outside, ended }: NodeView, count = 1): Pick<Fault, 'state' | 'happened'> | null {
  const [is, was] = [plural(count, 'is', 'are'), plural(count, 'was', 'were')];
  if (outside === true) return null;
  if (state === 'paused') return { state: `${is} paused`, happened: `${was} paused` };
  if (state === 'running' && cut) return { state: `${is} disconnected`, happened: `${was} disconnected` };
  if (state !== 'stopped') return null;
  const happened =
    ended === 'killed' || ended === 'stopped'
      ? `${was} ${ended}`
      : ended === 'out of memory'
        ? 'ran out of memory'
        : 'ended';
  return { state: `${is} down`, happened };
}

function nodeFaults(
  nodes: readonly NodeView[],
  warnings: readonly Warning[],
  cutAt: (node: string) => Millis | null,
): readonly Fault[] {
  const away = nodes.filter((node) => nodeWords(node) !== null);
  const groups = groupsOf(away, (node) => (away.length > mostSingle ? (nodeWords(node)?.happened ?? '') : node.name));
  return groups.flatMap(([first, ...others]): readonly Fault[] => {
    const names = [first, ...others].map(({ name }) => name);
    const words = nodeWords(first, names.length);
    if (words === null) return [];
    return [
      {
        key: `node ${first.name}`,
        kind: 'node',
        nodes: names,
        state: `${someNodes(names)} ${words.state}`,
        happened: `${someNodes(names)} ${words.happened}`,
        at: first.state === 'running' ? cutAt(first.name) : first.since,
        causes: warnings.filter(({ code, node }) => code === 'node/out-of-memory' && names.includes(node ?? '')),
      },
    ];
  });
}

function linkFaults(lab: Lab, events: readonly LabEvent[]): readonly Fault[] {
  const warnings = lab.warnings.filter(({ code }) => code === 'link/cut' || code === 'link/slow');
  if (warnings.length === 0) return [];
  const change = withoutRelinking(events).findLast(({ type, action }) => type === 'link' && action === 'change');
  const shape = warnings.filter(({ code }) => code === 'link/cut').length === 1 ? shapeOf(lab) : null;
  return warnings.map((warning, index) => {
    const [isCut, message] = [warning.code === 'link/cut', warning.message.replace(/\.$/, '')];
    return {
      key: `links ${index}`,
      kind: 'links',
      nodes: [],
      state: message.length < longestState ? message : isCut ? 'Links are cut' : 'Links are bad',
      happened: (isCut ? shape : null) ?? message,
      at: beginningOf(change, events),
      causes: [warning],
    };
  });
}

/** The name of cuts whose list would not show what they are. Null for two plain sides, and for single links. */
function shapeOf(lab: Lab): string | null {
  const overview = overviewOf(lab);
  const { sides, ring, others } = overview;
  if (ring !== undefined) return `Links were cut to a ring of ${ring.length} nodes`;
  if (sides === null || others.some(({ loss }) => loss === 100)) return null;
  return sides.groups.length > 2 || sides.bridges.length > 0 ? summaryOf({ ...overview, others: [] }) : null;
}

/** The warnings about one node are one fault, e.g. a full disk for each of its databases. */
function warningFaults(
  warnings: readonly Warning[],
  { databases }: Lab,
  events: readonly LabEvent[],
): readonly Fault[] {
  const keyOf = ({ node, code }: Warning) => `warning ${node ?? code}`;
  return groupsOf(warnings, keyOf).map((causes) => {
    const [first] = causes;
    const { node, code } = first;
    const database = databases.find(({ id }) => id === first.database);
    const [state, sentence] = [stateOf(first, databases), firstSentence(first)];
    const vague = `${node ?? database?.short ?? 'The lab'} has a problem`;
    return {
      key: keyOf(first),
      kind: 'warning',
      nodes: node === undefined ? [] : [node],
      state: state ?? (sentence.length <= longestState ? sentence : vague),
      happened: state ?? sentence,
      at: null,
      causes,
      ...(code === 'database/split' && database !== undefined && splitOf(database, events)),
    };
  });
}

function splitOf(database: DatabaseView, events: readonly LabEvent[]): Pick<Fault, 'happened' | 'at'> {
  const { leaders } = tallyOf(database);
  const words = copyWords(database);
  const event = events.findLast(({ action, actor_id }) => action === 'split' && actor_id === database.id);
  const before = event?.attributes['was']?.split(', ') ?? [];
  const added = leaders.filter((node) => !before.includes(node));
  if (added.length !== 1 || leaders.length !== 2) return { happened: words.areActive(leaders), at: null };
  return { happened: `${listed(added)} became a second ${words.missing}`, at: beginningOf(event, events) };
}

function groupsOf<T>(all: readonly T[], keyOf: (one: T) => string): readonly (readonly [T, ...T[]])[] {
  const groups = new Map<string, [T, ...T[]]>();
  for (const one of all) if (groups.get(keyOf(one))?.push(one) === undefined) groups.set(keyOf(one), [one]);
  return [...groups.values()];
}

/** All faults in one line. */
export function faultsTitle(faults: readonly Fault[]): string {
  const [first, second] = faults;
  if (first === undefined) return '';
  if (second === undefined) return first.state;
  return faults.length === 2 ? `${first.state} · ${second.state}` : `${faults.length} faults at once`;
}
