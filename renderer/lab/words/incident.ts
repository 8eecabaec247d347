import type { TrialKind } from '../../../shared/incident/acts.ts';
import { formatOutageDuration, formatRoughDuration } from '../../../shared/text/duration.ts';
import { formatList, plural } from '../../../shared/text/sentences.ts';

const trials = { drill: 'a drill', experiment: 'an experiment', prove: 'a proof' } as const;
const formatUnbroken = (ms: number) => formatRoughDuration(ms).replace(' ', '\u00A0');

/** The texts of the incident card, which explains what is wrong with a lab and how to repair it. */
export const incidentWords = {
  incident: {
    name: 'Incident',
    fold: 'Fold the incident',
    unfold: 'Show the incident',
    now: 'Now',
    recovering: 'Recovering',
    recovered: 'Recovered',
    since: (time: string) => `since ${time}`,
    at: (time: string) => `at ${time}`,
    noWriteFailed: (fault: string) => `${fault}; no write failed`,
    dismiss: 'Dismiss',
    staysInResults: 'This incident stays in Results.',
    earlierReactions: (count: number) => `${count} earlier ${plural(count, 'reaction', 'reactions')}`,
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
      writesResumedAfter: (duration: string) => `Writes resumed after ${duration}`,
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
      notRecorded: 'This was not recorded, because Quorate was not observing the lab at the time',
      notObserved: (ms: number, count: number) =>
        `Quorate could not observe all nodes for ${formatRoughDuration(ms)}${count > 1 ? `, in ${count} periods` : ''}`,
    },
    after: (ms: number) => `+${ms < 99_950 ? formatOutageDuration(ms) : formatRoughDuration(ms)}`,
    whyWait: (ms: number) => `Why ${formatOutageDuration(ms)}?`,
    defaultTimerName: 'election timer',
    timerOf: (name: string, owner: string) => `The ${name} of ${owner}`,
    waitedForTimer: (timer: string, ms: number) =>
      `${timer} is ${formatUnbroken(ms)}, counted from the last heartbeat. Nobody takes over until it expires.`,
    timerSpread: (ms: number) => `Each server adds a random time of up to ${formatUnbroken(ms)}.`,
    timerDefault: (ms: number) => `The default of this timer is ${formatUnbroken(ms)}.`,
    /** @param database null if the lab has only one */
    waitingFor: (theRole: string, database: string | null) =>
      `Waiting for ${theRole.replace('the', 'a new')}${database === null ? '' : ` of ${database}`}`,
    timerProgress: (elapsedMs: number, ms: number) =>
      `${Math.floor(elapsedMs / 1000)} of ${formatOutageDuration(ms, ms % 1000 === 0)}`,
    failoverTimerNote: 'Nobody takes over until it expires.',
    catchingUp: (nodes: string, count: number) => `${nodes} ${plural(count, 'is', 'are')} catching up`,
    reconnecting: 'The nodes are reconnecting and catching up',
    awaitingHealth: 'Waiting until the lab is healthy',
    confirmingHealth: 'Checking that the lab stays healthy',
    nothingToDo: 'There is nothing to do.',
    recoveryTimer: 'Time to catch up',
    recoveryTimerNote: 'If it runs out, this counts as a fault.',
    cannotWriteThrough: (nodes: string) => `Clients cannot write through ${nodes}`,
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
