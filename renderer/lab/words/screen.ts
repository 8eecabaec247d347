import { formatTimeOfDay, formatCountWithNoun, formatRoughDuration } from '../../lib/format.ts';

/** The lab screen's texts for past views, the strip with the headline, the flight recorder, and the command palette. */
export const screenWords = {
  past: {
    asItWasAt: (at: number) => `As it was at ${formatTimeOfDay(at)}`,
    notObservedAt: (at: number) => `Nothing was recorded at ${formatTimeOfDay(at)}`,
    atTime: (at: number) => `At ${formatTimeOfDay(at)}`,
    backToLive: 'Back to live',
    backToLiveFrom: (at: number) => `${formatTimeOfDay(at)} · back to live`,
    backToLiveTooltip: 'Back to live (End)',
    notRecorded: 'Not recorded',
    beforeFirstRecording: (until: number) => `The recording of this lab begins at ${formatTimeOfDay(until)}.`,
    labWasClosed: (from: number, until: number) =>
      `This lab was not open from ${formatTimeOfDay(from)} to ${formatTimeOfDay(until)}, so its databases were not observed.`,
    recordingUnavailable: 'The backend did not respond, so the recording is not available.',
    nodeDidNotExist: (node: string, at: number) => `${node} did not exist at ${formatTimeOfDay(at)}.`,
    asOfTime: (at: number, nodeFate: string | null) =>
      `as of ${formatTimeOfDay(at)}${nodeFate === null ? '' : `, before it was ${nodeFate}`}`,
    lastKnownValues: 'Last known values',
  },

  strip: {
    accessibleName: 'Quorum',
    accessibleNameAt: (at: number) => `Quorum at ${formatTimeOfDay(at)}`,
    connecting: 'Connecting…',
    awaitingFirstResponse: 'Waiting for the first response',
    respondingCount: (respondingCount: number, nodeCount: number) =>
      `${String(respondingCount)} of ${formatCountWithNoun(nodeCount, 'node')} ${respondingCount === 1 ? 'responds' : 'respond'}`,
    inDatabases: (count: number) => `, in ${String(count)} databases`,
    checking: 'checking',
    noResponse: 'no response yet',
    leaderless: 'needs no leader',
    noReplicas: 'no node has a replica',
    moreDatabases: (count: number, problemCount: number) =>
      `${String(count)} more${problemCount === 0 ? ', all healthy' : `, ${String(problemCount)} with problems`}`,
  },

  recorder: {
    name: 'Flight recorder',
    sliderLabel: 'Time: left and right for the previous and next event, End for live',
    live: 'live',
    noEvents: 'No events yet.',
    hiddenByChallenge: 'A challenge hides the events.',
    notStarted: 'The recorder has not started.',
    recordingSince: (at: number) => `Recording since ${formatTimeOfDay(at)}. No role has changed.`,
    nothingBefore: 'Nothing was recorded before.',
    moreCount: (count: number) => `${String(count)} more`,
    barLabel: (title: string, label: string, from: number, to: number | null) =>
      `${title}: ${label}, from ${formatTimeOfDay(from)}${to === null ? '' : ` to ${formatTimeOfDay(to)}`}`,
    unavailableStates: { 'no-leader': 'no leader', 'none-active': 'none active', 'no-quorum': 'no quorum' } as Readonly<
      Record<string, string>
    >,
    hasQuorum: 'has a quorum',
    splitBetween: (nodes: string) => `split: ${nodes}`,
    withTerm: (label: string, term: string) => `${label} · term ${term}`,
    nodeActions: {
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
    wasUnresponsive: (node: string, ms: number) => `${node}: no response for ${formatRoughDuration(ms)}`,
    pausedBySnapshot: 'snapshot',
    memberJoined: (node: string) => `${node} joined`,
    memberLeft: (node: string) => `${node} left`,
    ended: 'ended',
    refused: 'refused',
    stopped: 'stopped',
    subjectWithAction: (node: string, what: string) => `${node} ${what}`,
    runWithStatus: (run: string, what: string) => `${run}: ${what}`,
    snapshotTaken: (name: string) => `Snapshot ${name}`,
    takingSnapshot: (name: string) => `Taking snapshot ${name}`,
    commandEntered: (node: string, command: string) => `${node}: ${command}`,
    stepBegins: (step: number) => `Step ${String(step)}`,
    backToStep: (step: number) => `Back to step ${String(step)}`,
    zoomIn: 'Show less time',
    zoomOut: 'Show more time',
    restored: (name: string) => `Restored to ${name}`,
    restoring: (name: string) => `Restoring to ${name}`,
    leaderElected: (database: string, node: string, term: string) => `${database}: ${node} leads${term}`,
    gateway: (port: string) => `Gateway ${port}`,
    onNoNode: 'on no node',
    entityOnNodes: (what: string, nodes: string) => `${what} is on ${nodes === '' ? 'no node' : nodes}`,
    nodeIsActive: (database: string, node: string) => `${database}: ${node} is active`,
    databaseSplit: (database: string, nodes: string) => `${database} is split: ${nodes} are active`,
    databaseWithState: (database: string, state: string, term: string) => `${database}: ${state}${term}`,
    recorderActions: { start: 'Recording starts', stop: 'Recording stops: the lab is not open' } as Readonly<
      Record<string, string>
    >,
    termSuffix: (term: string) => ` in term ${term}`,
    replicaFieldChanged: (database: string, node: string, action: string, oldValue: string, newValue: string) =>
      `${database}${node === '' ? '' : ` on ${node}`}: ${action} ${oldValue === '' ? '' : `${oldValue} → `}${newValue}`.trim(),
  },

  palette: {
    /** The search term that finds the actions on a leader node. */
    leaderKeywords: 'leader',
    layerNoun: (title: string) => `the layer ${title}`,
    openShell: (node: string) => `Open a shell on ${node}`,
    show: (what: string) => `Show ${what}`,
    hide: (what: string) => `Hide ${what}`,
    leaderByNode: (database: string) => `Show the leader of ${database} according to each node`,
    groups: { databases: 'Databases', canvas: 'Canvas', dock: 'Dock' },
    dockNoun: 'the dock',
    recorderNoun: 'the recorder',
    splitDock: 'Split the dock',
    unsplitDock: 'Unsplit the dock',
    startBroadcast: 'Type in all terminals',
    terminalOption: (name: string, isOn: boolean) => `Terminals: ${name} (${isOn ? 'on' : 'off'})`,
    stopBroadcast: 'Stop typing in all terminals',
    addNode: 'Add node',
  },
} as const;
