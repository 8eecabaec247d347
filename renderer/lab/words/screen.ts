import { formatTimeOfDay, formatCountWithNoun, formatRoughDuration } from '../../lib/format.ts';

/** The lab screen's texts for past views, the strip with the headline, the flight recorder, and the command palette. */
export const screenWords = {
  past: {
    asItWas: (at: number) => `As it was at ${formatTimeOfDay(at)}`,
    unseen: (at: number) => `Nothing was recorded at ${formatTimeOfDay(at)}`,
    at: (at: number) => `At ${formatTimeOfDay(at)}`,
    backToLive: 'Back to live',
    backFrom: (at: number) => `${formatTimeOfDay(at)} · back to live`,
    backKey: 'Back to live (End)',
    notRecorded: 'Not recorded',
    before: (until: number) => `The recording of this lab begins at ${formatTimeOfDay(until)}.`,
    nobodyLooked: (from: number, until: number) =>
      `This lab was not open from ${formatTimeOfDay(from)} to ${formatTimeOfDay(until)}, so its databases were not observed.`,
    failed: 'The backend did not respond, so the recording is not available.',
    notThere: (node: string, at: number) => `${node} did not exist at ${formatTimeOfDay(at)}.`,
    lastKnown: (at: number, nodeFate: string | null) =>
      `as of ${formatTimeOfDay(at)}${nodeFate === null ? '' : `, before it was ${nodeFate}`}`,
    noLonger: 'Last known values',
  },

  strip: {
    name: 'Quorum',
    nameAt: (at: number) => `Quorum at ${formatTimeOfDay(at)}`,
    firstAnswer: 'Connecting…',
    asking: 'Waiting for the first response',
    answering: (respondingCount: number, nodeCount: number) =>
      `${String(respondingCount)} of ${formatCountWithNoun(nodeCount, 'node')} ${respondingCount === 1 ? 'responds' : 'respond'}`,
    inDatabases: (count: number) => `, in ${String(count)} databases`,
    askingFor: 'checking',
    noResponse: 'no response yet',
    leaderless: 'needs no leader',
    nobodyHolds: 'no node has a copy',
    more: (count: number, problemCount: number) =>
      `${String(count)} more${problemCount === 0 ? ', all healthy' : `, ${String(problemCount)} with problems`}`,
  },

  recorder: {
    name: 'Flight recorder',
    slider: 'Time: left and right for the previous and next event, End for live',
    live: 'live',
    noEvents: 'No events yet.',
    concealed: 'A challenge hides the events.',
    notStarted: 'The recorder has not started.',
    startedAt: (at: number) => `Recording since ${formatTimeOfDay(at)}. No role has changed.`,
    nothingBefore: 'Nothing was recorded before.',
    more: (count: number) => `${String(count)} more`,
    bar: (title: string, label: string, from: number, to: number | null) =>
      `${title}: ${label}, from ${formatTimeOfDay(from)}${to === null ? '' : ` to ${formatTimeOfDay(to)}`}`,
    nobody: { 'no-leader': 'no leader', 'none-active': 'none active', 'no-quorum': 'no quorum' } as Readonly<
      Record<string, string>
    >,
    quorum: 'has a quorum',
    split: (nodes: string) => `split: ${nodes}`,
    inTerm: (label: string, term: string) => `${label} · term ${term}`,
    node: {
      start: 'started',
      die: 'ended',
      stop: 'stopped',
      kill: 'killed',
      pause: 'paused',
      unpause: 'resumed',
      unreachable: 'unreachable',
      reachable: 'reachable again',
      cut: 'disconnected',
      restore: 'reconnected',
      create: 'created',
      destroy: 'removed',
      silent: 'not responding',
      answers: 'responds again',
    } as Readonly<Record<string, string>>,
    wasSilent: (node: string, ms: number) => `${node}: no response for ${formatRoughDuration(ms)}`,
    held: 'snapshot',
    joined: (node: string) => `${node} joined`,
    left: (node: string) => `${node} left`,
    ended: 'ended',
    refused: 'refused',
    stopped: 'stopped',
    nodeDid: (node: string, what: string) => `${node} ${what}`,
    runDid: (run: string, what: string) => `${run}: ${what}`,
    snapshot: (name: string) => `Snapshot ${name}`,
    taking: (name: string) => `Taking snapshot ${name}`,
    entered: (node: string, command: string) => `${node}: ${command}`,
    stepBegins: (step: number) => `Step ${String(step)}`,
    backToStep: (step: number) => `Back to step ${String(step)}`,
    zoomIn: 'Show less time',
    zoomOut: 'Show more time',
    restored: (name: string) => `Restored to ${name}`,
    restoring: (name: string) => `Restoring to ${name}`,
    leads: (database: string, node: string, term: string) => `${database}: ${node} leads${term}`,
    gateway: (port: string) => `Gateway ${port}`,
    onNoNode: 'on no node',
    isOn: (what: string, nodes: string) => `${what} is on ${nodes === '' ? 'no node' : nodes}`,
    isActive: (database: string, node: string) => `${database}: ${node} is active`,
    splits: (database: string, nodes: string) => `${database} is split: ${nodes} are active`,
    leaderless: (database: string, state: string, term: string) => `${database}: ${state}${term}`,
    observing: { start: 'Recording starts', stop: 'Recording stops: the lab is not open' } as Readonly<
      Record<string, string>
    >,
    sentenceTerm: (term: string) => ` in term ${term}`,
    change: (database: string, node: string, action: string, oldValue: string, newValue: string) =>
      `${database}${node === '' ? '' : ` on ${node}`}: ${action} ${oldValue === '' ? '' : `${oldValue} → `}${newValue}`.trim(),
  },

  palette: {
    /** The search term that finds the actions on a leader node. */
    leading: 'leader',
    layer: (title: string) => `the layer ${title}`,
    shell: (node: string) => `Open a shell on ${node}`,
    show: (what: string) => `Show ${what}`,
    hide: (what: string) => `Hide ${what}`,
    leaderByNode: (database: string) => `Show the leader of ${database} according to each node`,
    groups: { databases: 'Databases', canvas: 'Canvas', dock: 'Dock' },
    dock: 'the dock',
    recorder: 'the recorder',
    split: 'Split the dock',
    join: 'Unsplit the dock',
    typeAll: 'Type in all terminals',
    option: (name: string, isOn: boolean) => `Terminals: ${name} (${isOn ? 'on' : 'off'})`,
    typeOne: 'Stop typing in all terminals',
    addNode: 'Add node',
  },
} as const;
