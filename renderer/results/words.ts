import type { ApplicationOutcome } from '../../shared/model/application.ts';
import type { DrillFault } from '../../shared/model/drill.ts';
import type { WriteEffect } from '../../shared/model/incident.ts';
import type { ResultKind, RunEarlyEnd } from '../../shared/model/result.ts';
import { formatCountWithNoun } from '../lib/format.ts';

const faultTitles: Readonly<Record<DrillFault, (target: string) => string>> = {
  kill: (target) => `Kill ${target}`,
  pause: (target) => `Pause ${target}`,
  cut: (target) => `Disconnect ${target}`,
  process: (target) => `Kill the server of ${target}`,
};

const writeEffects: Readonly<Record<WriteEffect, string>> = {
  split: 'the database was split',
  stopped: 'clients could not write',
  some: 'some writes failed',
  'no-effect': 'writes had no effect',
  election: 'writes waited for an election',
  possible: 'no outage was seen',
  unknown: 'effect unknown',
};

/**
 * The texts of the Results page. The sentences that the command line also prints are in `shared/`. For each kind of
 * result, `lead` is its introductory text, and `figures` has the labels of its main numbers.
 */
export const resultWords = {
  title: 'Results',
  palette: {
    showAll: 'Show the results of all labs',
    showOfLab: (lab: string) => `Show the results of ${lab}`,
    searchKeywords: 'compare drills, experiment reports, proof, proofs',
  },
  kinds: {
    drill: ['Drill', 'Drills'],
    proof: ['Proof', 'Proofs'],
    experiment: ['Experiment', 'Experiments'],
    writing: ['Keep writing', 'Keep writing'],
    incident: ['Incident', 'Incidents'],
    capture: ['Capture', 'Captures'],
    challenge: ['Challenge', 'Challenges'],
  } satisfies Record<ResultKind, readonly [one: string, many: string]>,

  list: {
    accessibleName: 'List of results',
    labFilterLabel: 'Labs',
    thisLab: 'This lab',
    allLabs: 'All labs',
    kindFilterLabel: 'Kind',
    allKinds: 'All kinds',
    today: 'Today',
    yesterday: 'Yesterday',
    destroyedLab: (lab: string) => `${lab}, destroyed`,
  },
  loading: 'Loading…',
  emptyList: {
    title: (kinds = 'results') => `No ${kinds.toLowerCase()} yet`,
    text: 'Tests, incidents and captures leave their results here, and stay when their lab is destroyed.',
  },
  resultNotFound: {
    title: 'This result is not here',
    text: (maxCount: number) =>
      `Its run has not ended yet, or it was removed. The last ${maxCount} of each kind are kept.`,
  },

  save: {
    menu: 'Save',
    csv: 'Save as CSV',
    allDrills: 'The figures of all drills',
    pcap: 'Save as pcap',
    json: 'Save as JSON',
    html: 'Save as HTML',
  },
  runAgain: 'Run again…',
  onlyFiguresRemain:
    'Only these figures are left. An earlier version of Quorate kept no more, or the report was damaged.',
  endedEarly: {
    title: (kind: string, how: RunEarlyEnd['how']) =>
      `The ${kind.toLowerCase()} ${how === 'failed' ? how : `was ${how}`}`,
    processExited: 'The Quorate process exited before the run had finished.',
    titleSuffixes: { failed: 'then failed', cancelled: 'then cancelled', interrupted: 'then interrupted' },
  },
  steps: 'Steps and their commands',
  failedStep: 'failed',
  /** The table of runs of the same test. */
  earlierRuns: { title: 'The same test before', run: 'Run', differences: 'What differs', thisRun: 'This one' },
  compare: { openButton: 'Compare…', backButton: 'Back to the result', compareWith: 'Compare with' },
  noValue: '–',

  drill: {
    fault: (fault: DrillFault, node: string | null) => faultTitles[fault](node ?? 'the leader'),
    lost: (lost: number) => `${formatCountWithNoun(lost, 'write')} lost`,
    writesStoppedFor: (time: string) => `Writes stopped for ${time}`,
    writesResumedAfter: (time: string) => `Writes worked again after ${time}`,
    noneFailed: 'No write failed',
    writesNeverResumed: 'Writes did not come back in time',
    notStable: 'The lab did not recover in time',
    lead: (fault: DrillFault, node: string, database: string, from: string) =>
      `The fault was "${faultTitles[fault](node)}", while a client on ${from} wrote to ${database}.`,
    figures: { gap: 'Without writes', leader: 'New leader', write: 'First good write', lost: 'Lost writes' },
    gap: { noneFailed: 'none failed', neverResumed: 'still failing' },
    unchecked: 'not checked',
    allWritesTitle: 'Every write',
    eventsTitle: 'What happened',
    sinceFault: 'time since the fault',
    clients: 'The client on each node',
    clientColumns: ['Client', 'Acknowledged', 'Refused', 'Unknown', 'Lost'],
    lastError: (why: string) => `Last error: ${why}`,
    allDrillsTitle: 'All drills compared',
    allDrillsLead:
      '"New leader" and "First good write" count from the fault, "Without writes" from the last good write before it.',
    labAndFaultColumn: 'Lab and fault',
    axisRange: (end: string) => `0 to ${end}`,
    barsExplanation: 'A bar shows the time until a new leader, then until the first good write.',
  },

  proof: {
    headlineWasRight: (nodes: number) => `The headline was right for ${nodes} of ${formatCountWithNoun(nodes, 'node')}`,
    quotedHeadline: (headline: string) => `The headline was "${headline}".`,
    figures: { trialCount: 'Nodes tried', rightPredictions: 'As predicted', longestOutage: 'Longest without writes' },
    labAfterwardsTitle: 'The lab afterwards',
  },

  experiment: {
    lost: (lost: number, of: number) => `${lost.toLocaleString('en-US')} of ${formatCountWithNoun(of, 'write')} lost`,
    noWriteLost: (stale: number) =>
      stale === 0 ? 'No write lost' : `No write lost, ${formatCountWithNoun(stale, 'stale read')}`,
    unknown: 'Unknown whether writes were lost',
    unchecked: 'The writes were not checked',
    incomplete: 'incomplete',
    seed: (seed: number) => `seed ${String(seed)}`,
    defaults: 'default settings',
    findings: 'All findings',
    clients: 'Each client, with its last error',
    faults: 'Faults',
    lastError: (node: string, why: string) => `Last error on ${node}: ${why}`,
    application: {
      outcomes: {
        passed: 'passed',
        failed: 'failed',
        hung: 'hung',
        'not-ready': 'never got ready',
        'ended-early': 'exited before a fault',
        interrupted: 'has no verdict',
      } satisfies Record<ApplicationOutcome, string>,
      passedPartly: (name: string, missedCount: number) =>
        `${name} passed, but missed ${formatCountWithNoun(missedCount, 'fault')}`,
      lead: (summary: string) => `${summary}. The figures are those of Quorate's own clients.`,
      timeline: "Your application's output",
      showAllLines: 'Show all stored lines',
      showFewerLines: 'Show only the lines around the events',
      lastLine: 'Its last line:',
      latestLines: "Your application's latest lines",
      noOutput: (name: string) => `${name} has printed nothing yet.`,
      ownClientsHeading: "Quorate's own clients",
    },
    comparison: 'Two experiments compared',
    sameAxis: 'Both plots have the same time axis.',
    notKnown: 'unknown',
    figures: {
      acknowledged: 'Acknowledged',
      lost: 'Lost writes',
      refused: 'Refused',
      unknown: 'Unknown',
      staleReads: 'Stale reads',
      maxAge: 'Oldest stale read',
      withoutWrites: 'Writes stopped',
      longestGap: 'Longest gap',
      latency: 'Median latency',
    },
    plot: {
      title: 'Latency of each write',
      accessibleName: 'The latency of each write over time, for each client',
      legend: {
        acknowledged: 'acknowledged',
        lost: 'acknowledged and lost',
        unknown: 'unknown',
        refused: 'refused',
        stale: 'stale read',
        gap: 'writes stopped',
      },
    },
  },

  writing: {
    soFar: (title: string) => `${title} so far`,
    noWriteAcknowledged: 'No write was acknowledged',
    atRisk: (writes: number) => `${formatCountWithNoun(writes, 'write')} at risk`,
    alsoAtRisk: (writes: number) => `${formatCountWithNoun(writes, 'more write was', 'more writes were')} at risk.`,
    incidents: 'Incidents in this time',
    wroteFor: (time: string) => `A client wrote for ${time}.`,
    asleepFor: (time: string) =>
      `Nothing was written for another ${time}, while this computer slept or Quorate was suspended.`,
    unobservedFor: (time: string) => `For ${time}, no write could be observed. An outage can include such time.`,
    stillWritingAt: (at: string) => `It was still writing at ${at}, when these counts were stored.`,
    interruptedAt: (at: string) =>
      `Quorate exited while the client was writing. These counts are from ${at}. Later writes were not counted.`,
    unchecked: (writes: number) => `${formatCountWithNoun(writes, 'acknowledged write')} could not be checked.`,
    figures: { acknowledged: 'Acknowledged', failed: 'Failed', lost: 'Lost writes', pause: 'Longest without writes' },
  },

  incident: {
    title: (cause: string, writes: WriteEffect) => `${cause}: ${writeEffects[writes]}`,
    cause: (first: string, others: readonly string[]) =>
      [first, ...(others.length > 1 ? [`${others.length} more faults`] : others)].join(', then '),
    oneSidedTitle: (cause: string) => `${cause}: one side could not write`,
    noWriteFailed: (cause: string) => `${cause}; no write failed`,
    measured: 'Keep writing has measured what it meant for a client.',
    writingTitle: 'The whole run of Keep writing',
    reactionsTitle: 'How the cluster reacted',
    noFault: 'Unknown cause',
    notObserved: (time: string) => `For ${time} of it, Quorate could not observe all nodes.`,
    notMeasured: 'The times are those of the headline. An outage can be longer for a client: Keep writing measures it.',
    nextIncidentBeganAt: (at: string) => `Its faults had ended when the next incident began at ${at}.`,
    repairedAt: (at: string) => `The lab was healthy again at ${at}.`,
    stillOpenAt: (at: string) => `It still had a fault at ${at}, when it was last seen.`,
    figures: { faults: 'Faults', observed: 'Observed for', red: 'Headline was red' },
    never: 'never',
    faultsTitle: 'What happened',
    headlinesTitle: 'Headlines, and how long each was shown',
  },

  capture: {
    figures: { packets: 'Packets', size: 'Size' },
    traffic: 'Who sent how much',
    retentionNote: (maxCount: number) => `The last ${maxCount} captures can be saved with their packets.`,
  },
} as const;
