import type { TrialKind } from '../../../shared/incident/acts.ts';
import { formatRoughDuration } from '../../../shared/text/duration.ts';
import { formatList, plural } from '../../../shared/text/sentences.ts';

const trials = { drill: 'a drill', experiment: 'an experiment', prove: 'a proof' } as const;
const formatUnbroken = (ms: number) => formatRoughDuration(ms).replace(' ', '\u00A0');

/** The texts of the incident card, which explains what is wrong with a lab and how to repair it. */
export const incidentWords = {
  incident: {
    name: 'Incident',
    fold: 'Fold the incident',
    unfold: 'Show the incident',
    sections: { did: 'What you did', happened: 'What happened', reacted: 'How the cluster reacted', now: 'Now' },
    titleWithFailover: (state: string, ms: number) => `${state}; failover took ${formatUnbroken(ms)}`,
    /** The names of an act's nodes follow. */
    acts: {
      stop: 'You stopped',
      start: 'You started',
      restart: 'You restarted',
      kill: 'You killed',
      pause: 'You paused',
      resume: 'You resumed',
      cut: 'You disconnected',
      reconnect: 'You reconnected',
      wipe: 'You wiped the data of',
      power: 'You cut the power of',
      disk: 'You injected a disk fault on',
      partition: 'You cut links',
      degrade: 'You degraded links',
      heal: 'You healed the links',
    },
    nothingMore: 'Nothing more is known about this fault',
    youRan: (title: string) => `You ran "${title}"`,
    youCutOff: (side: string, otherSide: string) => `You cut ${side} off from ${otherSide}`,
    zoneMembers: (nodes: string) => `That affects ${nodes}.`,
    formerRole: (node: string | null, role: string) => `${node ?? 'It'} was ${role}.`,
    inTrial: (event: string, trial: TrialKind) => `${event} in ${trials[trial]}`,
    trialTitle: (trial: TrialKind) => `Quorate is running ${trials[trial]}`,
    trialNote: 'No repair is offered until it has ended, because that would change its result.',
    walkthroughRepairs: 'Repairs outside the walkthrough',
    reactions: {
      writesStopped: 'Writes stopped',
      writesResumed: 'Writes resumed',
      writesResumedAfterEarlierOutage: 'Writes resumed after an outage that began earlier',
      became: (node: string, role: string, isAgain: boolean) => `${node} became ${role}${isAgain ? ' again' : ''}`,
      /** @param databases empty if the lab has only one */
      secondPrimary: (noun: string, databases: readonly string[]) =>
        `a second ${noun}${databases.length === 0 ? '' : ` of ${formatList(databases)}`}`,
      remains: (node: string, role: string) => `${node} is still ${role}`,
      lostLeader: (databases: readonly string[], theRole: string) =>
        `${formatList(databases)} lost ${theRole.replace('the', plural(databases.length, 'its', 'their'))}`,
      lostQuorum: (database: string) => `${database} lost its quorum`,
      serverStopped: (database: string, node: string) => `${database} stopped on ${node}`,
      fenced: (fencer: string, node: string) => `${fencer} fenced ${node}`,
      moved: (entity: string, node: string) => `The ${entity} moved to ${node}`,
      memberStatus: (node: string, status: string) => `${node} was marked ${status}`,
      memberRole: (node: string, role: string) => `${node} got the role ${role}`,
      notRecorded: 'This was not recorded, because the lab was not open all the time',
    },
    after: (ms: number) => `+${ms < 99_950 ? `${(ms / 1000).toFixed(1)} s` : formatRoughDuration(ms)}`,
    whyWait: (ms: number) => `Why ${formatUnbroken(ms)}?`,
    defaultTimerName: 'election timer',
    timerOf: (name: string, owner: string) => `The ${name} of ${owner}`,
    waitedForTimer: (timer: string, ms: number) =>
      `${timer} is ${formatUnbroken(ms)}. It runs from the last heartbeat before the fault, and nobody takes over until it expires.`,
    longerThanTimer: (timer: string, ms: number) =>
      `${timer} explains only ${formatUnbroken(ms)} of it. The logs may explain the rest.`,
    timerDefault: (ms: number) => `The default of this timer is ${formatUnbroken(ms)}.`,
    acceptsWrites: 'The cluster accepts writes',
    clientStillFails: 'The client cannot write yet',
    cannotWriteFrom: (nodes: string) => `Clients on ${nodes} cannot write`,
    moreBelow: (parts: readonly string[]) => {
      if (parts.length === 0) return 'More below';
      const fitsOneLine = parts.join(', ').length <= 28;
      return `More below: ${fitsOneLine ? parts.join(', ') : `${parts[0]}, …`}`;
    },
    repairSection: 'Ways to repair it',
    diagnosis: 'Diagnosis',
    notes: 'Other warnings',
    olderChanges: 'Older changes',
    otherLogLines: 'Other new lines',
    notCompared: 'Not compared',
    repairs: 'Repairs',
    typeCommandOn: (node: string | undefined) =>
      node === undefined ? 'Type the command' : `Type the command on ${node}`,
    noSafeRepair: 'Every known repair has a cost.',
    otherRepairs: 'Other ways',
    riskyRepairs: 'Risky ways',
    effects: 'Warnings that follow from this',
    faultNumber: (number: number) => `Fault ${String(number)}`,
  },
} as const;
