import type { LabEvent } from '../model/event.ts';
import type { LabView, Millis, NodeView, Warning } from '../model/lab.ts';
import type { WarningCode } from '../model/warning-codes.ts';
import { someNodes } from '../text/link-summary.ts';
import { plural } from '../text/sentences.ts';
import { isSymptom } from '../verdict/link-warnings.ts';

/** Something that is wrong with a lab, and does not follow from anything else that is known. Quorate may have made it, or anybody else. */
export interface Fault {
  /** The same for as long as it lasts. */
  readonly key: string;
  readonly kind: 'node' | 'links' | 'warning';
  /** Those that it is about. Empty for links, and for a whole database. */
  readonly nodes: readonly string[];
  /** What is wrong now, e.g. `node-1 is down`. */
  readonly state: string;
  /** What happened, e.g. `node-1 was killed`. For a fault that only a warning shows, that is its state. */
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

type Lab = Pick<LabView, 'nodes' | 'databases' | 'warnings' | 'saving' | 'at'>;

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

/** What a warning says about its node, in a few words. */
const nodeStates: Readonly<Record<WarningCode, string>> = {
  'client/refused': 'refuses clients',
  'client/unreachable': 'cannot be reached by clients',
  'node/not-a-member': 'is not a member',
  'node/removed': 'was removed from the cluster',
  'replica/behind': 'is behind',
  'replica/cannot-write': 'cannot write',
  'replica/crashing': 'has a server that keeps crashing',
  'replica/damaged': 'has a damaged database',
  'replica/foreign': 'is in another cluster',
  'replica/kicked': 'was removed from the cluster',
  'replica/low-on-disk': 'is out of disk space',
  'replica/not-in-sync': 'does not replicate',
  'replica/paused': 'does not apply writes',
  'replica/stopped': 'has a server that does not respond',
};

/** The same about its database. */
const databaseStates: Readonly<Record<WarningCode, string>> = {
  'database/commits-wait': 'holds up commits',
  'database/even-voters': 'has an even number of voters',
  'database/no-active': 'takes no writes',
  'database/no-quorum': 'has no quorum',
  'database/split': 'is split',
};

/** Letters that fit in a title. */
const longestState = 44;

/** With more nodes in the same state, they are one fault. */
const mostSingle = 3;

/** Sorts the warnings of a lab into causes and effects. @param events of the lab, oldest first. They only add times */
export function faultsOf(lab: Lab, events: readonly LabEvent[]): Faults {
  // The pause of a snapshot is no fault.
  const nodes = lab.saving === undefined ? lab.nodes : (lab.saving.before?.nodes ?? []);
  const timeOf = (isWanted: (event: LabEvent) => boolean) => {
    const event = events.findLast((one) => isWanted(one) && Date.parse(one.timestamp) <= lab.at);
    return event === undefined ? null : Date.parse(event.timestamp);
  };
  const ofNodes = nodeFaults(nodes, lab.warnings, (name) =>
    timeOf(({ type, action, actor_name }) => type === 'node' && action === 'cut' && actor_name === name),
  );
  const ofLinks = lab.warnings
    .filter(({ code }) => code === 'link/cut' || code === 'link/slow')
    .map((warning, index) =>
      linkFault(
        warning,
        index,
        timeOf(({ type, action }) => type === 'link' && action === 'change'),
      ),
    );
  const known = [...ofNodes, ...ofLinks];
  const away = ofNodes.flatMap((fault) => fault.nodes);
  const rest = lab.warnings.filter(
    (warning) => warning.code !== 'node/away' && !known.some(({ causes }) => causes.includes(warning)),
  );
  const isOfAway = ({ node, peers = [] }: Warning) => [node ?? '', ...peers].some((one) => away.includes(one));
  const followsKnown = (warning: Warning) =>
    warning.code !== 'database/split' && (isOfAway(warning) || (known.length > 0 && isSymptom(warning)));
  const candidates = rest.filter((warning) => !followsKnown(warning));
  const own = candidates.filter((warning) => !effects.includes(warning.code) && !isSymptom(warning));
  const suspects = candidates.filter((warning) => !effects.includes(warning.code));
  // If nothing explains them, symptoms are all that is known of a fault, and else the effects are.
  const roots = own.length + known.length > 0 ? own : suspects.length > 0 ? suspects : candidates;
  return {
    faults: [...known, ...warningFaults(roots, lab)].toSorted((a, b) => (a.at ?? Infinity) - (b.at ?? Infinity) || 0),
    effects: rest.filter((warning) => !roots.includes(warning)),
  };
}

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

const linkFault = (warning: Warning, index: number, at: Millis | null): Fault => ({
  key: `links ${index}`,
  kind: 'links',
  nodes: [],
  state:
    warning.message.length <= longestState
      ? warning.message.replace(/\.$/, '')
      : warning.code === 'link/cut'
        ? 'Links are cut'
        : 'Links are bad',
  happened: warning.message.replace(/\.$/, ''),
  at,
  causes: [warning],
});

/** The warnings about one node are one fault, e.g. a full disk for each of its databases. */
function warningFaults(warnings: readonly Warning[], { databases }: Lab): readonly Fault[] {
  const keyOf = ({ node, code }: Warning) => `warning ${node ?? code}`;
  return groupsOf(warnings, keyOf).map((causes) => {
    const [{ node, code, database }] = causes;
    const short = databases.find(({ id }) => id === database)?.short;
    const state =
      node !== undefined
        ? `${node} ${nodeStates[code] ?? 'has a problem'}`
        : code === 'lab/at-risk'
          ? 'Writes depend on single nodes'
          : `${short ?? 'The lab'} ${databaseStates[code] ?? 'has a problem'}`;
    const nodes = node === undefined ? [] : [node];
    return { key: keyOf(causes[0]), kind: 'warning', nodes, state, happened: state, at: null, causes };
  });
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
