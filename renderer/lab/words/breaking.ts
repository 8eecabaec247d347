import type { RolePhrases } from '../../../shared/verdict/role-phrases.ts';
import { nodeVerbs } from '../../../shared/text/node-verbs.ts';
import { formatNodeList } from '../../../shared/text/link-summary.ts';
import { formatList } from '../../../shared/text/sentences.ts';
import { capitaliseFirstLetter } from '../../lib/format.ts';
import type { DisruptiveAction } from '../breaking/disruptive-action.ts';

/** Chooses the form of a verb for the number of databases in its subject. */
const conjugate = (databaseCount: number, singular: string, plural: string) =>
  databaseCount === 1 ? singular : plural;
const isOrAre = (count: number) => (count === 1 ? 'is' : 'are');
const quantifyAll = (count: number) => (count === 2 ? 'both' : `all ${count === 3 ? 'three' : String(count)}`);
const describeTakeover = (standbyCount: number, phrases: RolePhrases) =>
  `${standbyCount === 0 ? `no ${phrases.backupNoun}` : phrases.formatBackupCount(standbyCount)} can take over`;

/**
 * The texts of the Break menu and of the confirmations for actions on nodes, including the forecasts of what they do to
 * the databases. `RolePhrases` has a product's own terms for its primary and its standbys.
 */
export const breakWords = {
  break: {
    titles: nodeVerbs,
    killServerItem: 'Kill database server',
    /** Appends the ellipsis that marks an item which asks for confirmation. */
    withEllipsis: (title: string) => `${title}…`,
    titleWithNode: (title: string, node: string) => `${title} ${node}`,

    menuItem: 'Break…',
    menuName: 'Break',
    node: 'Node',
    links: 'Links',
    forecast: 'Forecast',
    isolate: 'Isolate from the others…',
    isolateExplanation: 'The node keeps running with its own clients, but its packets to the other members are lost',
    partitionKinds: 'Sides, bridge, ring or one way',
    partitionExplanation: 'Splits the network. The next step has the forecast for the shape that you choose',
    link: 'Slow or lossy link to',
    linkKinds: 'Delay, loss, rate or one port',
    linkExplanation: 'Degrades or cuts the link to one other node. The next step has its forecast',
    disk: {
      item: 'Bad disk',
      persistentKinds: 'Slow, full or failing',
      effects:
        'A slow disk delays its commits. On a full or failing one, a write of its server fails, so the headline no longer counts on it',
      needsSetting: (title: string) => `Needs the setting “${title}”`,
      howToGetSetting: (title: string, key: string) =>
        `This lab was deployed without that setting, which cannot be added later. Deploy another lab with “${title}” turned on in Options. In a lab file, its key is ${key}`,
      durationNote: 'The fault lasts until you heal the lab, even if the node restarts',
      titles: {
        power: 'Cut the power',
        slow: 'Slow: 300 ms for each sync',
        stall: 'Stalled: 3 s for each sync',
        full: 'Full',
        errors: 'I/O errors',
        wipe: 'Wipe the data',
      },
      actionsOnNode: {
        power: (node: string) => `Cut the power of ${node}`,
        slow: (node: string) => `Slow the disk of ${node}`,
        stall: (node: string) => `Stall the disk of ${node}`,
        full: (node: string) => `Fill the disk of ${node}`,
        errors: (node: string) => `Let the disk of ${node} fail`,
        wipe: (node: string) => `Wipe the data of ${node}`,
      },
      explanations: {
        power: 'SIGKILL, and the servers lose what they have not synced',
        slow: 'Each sync of the servers takes 300 ms longer',
        stall: 'Each sync of the servers takes 3 s longer',
        full: 'No file of the servers can grow. Your own disk is not filled',
        errors: 'Each sync of the servers fails with an I/O error',
        wipe: 'The data of the servers is erased, and the node restarts',
      },
    },
    chosenNodeLabel: (node: string) => `Node to break: ${node}`,
    zone: {
      heading: 'Zone',
      label: (zone: string) => `zone ${zone}`,
      chosenLabel: (zone: string) => `Zone to break: ${zone}`,
      nodesLabel: 'Nodes',
      killExplanation: (nodes: readonly string[]) => `SIGKILL for ${formatNodeList(nodes)}: no clean shutdown`,
      isolateExplanation:
        'The nodes of the zone still reach each other, but their packets to the other members are lost',
      link: 'Slow or lossy links to',
      linkExplanation: 'Degrades or cuts all links between this zone and another one. The next step has its forecast',
    },
    /** What sets a fault apart from a kill. It follows the short forecast. */
    notes: {
      pause: 'its clients hang',
      cut: 'it keeps running',
      power: 'unsynced data is lost',
      process: 'the node stays up',
      fencing: 'fencing follows',
      stop: 'it shuts down cleanly',
    },
    reactions: {
      handsOver: (node: string) => `${node} gives up its role as it stops, so no timeout has to expire`,
      electionStarts: (seconds: string, timeoutName = 'election timeout') =>
        `The election starts when the ${timeoutName} of ${seconds}\u00a0s has expired`,
      failoverStarts: (manager: string, seconds: string, timeoutName = 'timeout') =>
        `The failover starts when ${manager}'s ${timeoutName} of ${seconds}\u00a0s has expired`,
      losesUnreplicatedWrites: (phrases: RolePhrases) =>
        `Writes that have not reached the new ${phrases.activeNoun} are lost`,
      keepsAcknowledgedWrites: 'Replication is synchronous, so no acknowledged write is lost',
      restartsInPlace: (database: string, node: string) =>
        `${database} accepts no writes until its server on ${node} has restarted, which normally happens before a failover`,
      restartsOrFailsOver: (database: string, manager: string, phrases: RolePhrases) =>
        `${database} accepts no writes until its server has restarted, or ${manager} has promoted a ${phrases.backupNoun}`,
      refusesWipe: 'Quorate refuses this wipe',
      /** @param databases empty if this holds for all of them */
      mustBeReplaced: (node: string, databases: readonly string[]) =>
        `Without its data, ${node} cannot rejoin ${databases.length === 0 ? 'the cluster' : formatList(databases)} by itself, and must be replaced`,
      leavesStaleVote: (node: string, databases: readonly string[]) =>
        `${node} returns as a new server of ${formatList(databases)}. The vote of its old server counts until you remove it`,
      resyncs: (node: string) => `After its restart, ${node} copies all data again`,
    },
    outlook: {
      handsOver: 'Hands over at once',
      /** @param database is given if it is the only one of several that is affected */
      withoutWrites: (seconds: string, database?: string) =>
        `${database === undefined ? 'About' : `${database}: about`} ${seconds}\u00a0s without writes`,
      failsOverAfter: (seconds: string) => `Failover starts after about ${seconds}\u00a0s`,
      failsOverAtOnce: 'Fails over without a timeout',
      commitsPause: 'Commits wait, then go on',
      restartsInPlace: 'Restarts, normally without a failover',
      restartsOrFailsOver: 'Restart or failover, then writes go on',
      needsRestart: 'No writes until the server runs again',
      needsPromotionByDrill: 'No writes until the drill promotes',
      wipeRefused: 'Refused, because writes could be lost',
      mustBeReplaced: 'Must be replaced',
      leavesStaleVote: 'Returns as a new server, and leaves a stale vote',
      resyncs: 'Copies all data again',
      restartsEmpty: 'Restarts without its data',
      ownCommitsWait: 'Its commits wait, so none is lost',
      splitBrain: 'Both sides write: split brain',
      onlyZoneWrites: (zone: string) => `Only clients in ${zone} can write`,
      zoneCannotWrite: (zone: string) => `Clients in ${zone} cannot write`,
      unknown: 'Not known now',
      already: 'Writes already fail',
      writesContinue: 'Writes go on',
      electsNewLeader: 'New leader, then writes go on',
      failsOver: 'Failover, then writes go on',
      writesMayStop: 'Writes may stop',
      needsManualPromotion: 'No writes until you promote',
      badSuccessor: 'Writes stop, or some are lost',
      writesHaveNoEffect: 'Changes stop taking effect',
      writesStop: 'Writes stop',
      ownWritesAtRisk: 'Its writes fail or are at risk',
      localClientsCannotWrite: (node: string) => `Clients on ${node} cannot write`,
      isFenced: (node: string) => `${node} is fenced`,
      fencesOtherNode: (node: string) => `${node} fences the other node`,
      oneSideIsFenced: 'One side is fenced',
      otherNodesMayStop: 'Writes on the others can stop',
    },
    fencing: {
      cannotFencePaused: (manager: string, node: string) =>
        `${manager} cannot fence a paused node, and promotes no server until ${node} is off`,
      race: (node: string) => `${node} and the others fence each other. If ${node} is faster, writes stop`,
      winsRace: (node: string, others: readonly string[]) =>
        `${node} has priority, so it fences ${formatList(others)} although no client reaches it`,
    },
    leadsDatabases: (databases: readonly string[]) => `leads ${formatList(databases)}`,

    /** Each action with its node, as on the button that confirms it. */
    actionsOnNode: {
      kill: (node: string) => `Kill ${node}`,
      stop: (node: string) => `Stop ${node}`,
      restart: (node: string) => `Restart ${node}`,
      pause: (node: string) => `Pause ${node}`,
      cut: (node: string) => `Disconnect ${node}`,
      process: (node: string) => `Kill the database server on ${node}`,
    } satisfies Record<DisruptiveAction, (node: string) => string>,
    question: (actionText: string) => `${actionText}?`,
    andMeasure: (actionText: string) => `${actionText} and measure`,
    actionExplanations: {
      kill: 'SIGKILL: no clean shutdown',
      stop: 'SIGTERM: a clean shutdown',
      restart: 'SIGTERM: a clean shutdown, then a start',
      pause: 'The node is frozen: its connections stay open, but it does not respond',
      cut: 'The node keeps running, but cannot reach any other node',
      process: 'SIGKILL for the server only: the node keeps running',
    } satisfies Record<DisruptiveAction, string>,
    howLabel: 'How',
    command: 'Command',
    measured: 'Measured',
    measuredQuantity: 'how long writes stop',
    cancel: 'Cancel',

    removedResourcesLabel: 'Removes',
    container: (lab: string, node: string) => `container ${lab}-${node} with its data`,
    shell: 'Shell',
    logs: 'Logs',
    replaceQuestion: (node: string) => `Replace ${node}?`,
    replaceExplanation: (node: string) =>
      `${node} leaves the cluster. An empty node with its name and addresses joins, and copies the data from the others.`,
    replaceButton: (node: string) => `Replace ${node}`,
    replaceItem: 'Replace…',
    removeItem: 'Remove from the cluster…',

    // The following forecasts complete a sentence whose subject names some databases.
    keepsQuorum: (databaseCount: number, remaining: number, voters: number, electsNewLeader: boolean) =>
      `${conjugate(databaseCount, 'keeps', 'keep')} quorum (${String(remaining)} of ${String(voters)})${electsNewLeader ? ` and ${conjugate(databaseCount, 'elects', 'elect')} a new leader` : ''}`,
    losesQuorum: (databaseCount: number, remaining: number, voters: number, needed: number) =>
      `${conjugate(databaseCount, 'loses', 'lose')} quorum: ${String(remaining)} of ${String(voters)} ${remaining === 1 ? 'responds' : 'respond'}, ${String(needed)} ${isOrAre(needed)} needed`,
    losesOnlyQuorum: (databaseCount: number, remaining: number, voters: number, manager = 'the cluster') =>
      `${conjugate(databaseCount, 'loses', 'lose')} quorum (${String(remaining)} of ${String(voters)}), but ${manager} does not stop what runs`,
    /** @param isUncertain whether the outcome depends on which replica is promoted */
    stopsTakingWrites: (databaseCount: number, isUncertain: boolean) =>
      isUncertain
        ? 'may stop taking writes, or lose some'
        : `${conjugate(databaseCount, 'stops', 'stop')} taking writes`,
    noEffect: (why: string) => `Changes no longer take effect: ${why}`,
    keepsPrimary: (databaseCount: number, standbyCount: number, phrases: RolePhrases) =>
      `${conjugate(databaseCount, 'keeps its', 'keep their')} ${phrases.activeNoun}, and ${describeTakeover(standbyCount, phrases)}`,
    /** @param failoverManager e.g. `Pacemaker`, or null if the user has to promote a standby */
    losesPrimary: (
      databaseCount: number,
      failoverManager: string | null,
      standbys: readonly string[],
      phrases: RolePhrases,
    ) => {
      const standbyCount = standbys.length;
      if (standbyCount === 0)
        return `${conjugate(databaseCount, 'loses its', 'lose their')} ${phrases.activeNoun}, and ${describeTakeover(0, phrases)}`;
      const candidates =
        standbyCount === 1 ? formatList(standbys) : `one of the ${phrases.formatBackupCount(standbyCount)}`;
      return `${conjugate(databaseCount, 'accepts', 'accept')} no writes until ${failoverManager === null ? 'you promote' : `${failoverManager} promotes`} ${candidates}`;
    },
    theDrill: 'the drill',
    noDatabaseAffected: 'No database loses a vote',
    writesAlreadyFail: (why: string) => `Writes already fail: ${why}.`,
    clientsCutOff: 'Clients can no longer reach the databases',
    nodeLeads: (node: string, databases: readonly string[]) => `${node} leads ${formatList(databases)}.`,
    nodeIsLeader: (node: string) => `${node} is the leader.`,
    nodeLeadsAll: (node: string, databaseCount: number) => `${node} leads ${quantifyAll(databaseCount)} databases.`,
    allDatabases: (databaseCount: number) => capitaliseFirstLetter(`${quantifyAll(databaseCount)} databases`),
    sameDatabases: 'They',
    noForecast: (why: string) => `${why}, so there is no forecast`,
    nodeIsPrimary: (node: string, phrases: RolePhrases) => `${node} is ${phrases.thePrimary}.`,
  },
} as const;
