import type { Impairment } from '../../../shared/model/replica.ts';
import { formatLogSize } from '../../../shared/verdict/role-phrases.ts';
import { formatList, plural } from '../../../shared/text/sentences.ts';

/** The texts of replication links: their labels on the canvas, and their side panel. */
export const replicationWords = {
  replication: {
    title: 'Replication',
    linksTitle: 'Replication links',
    sourceAndTarget: (from: string | null, to: string) => `${from ?? 'no source'} → ${to}`,
    accessibleName: (from: string | null, to: string, description: string) =>
      `Replication ${from === null ? '' : `from ${from} `}to ${to}: ${description}`,
    states: { up: 'connected', down: 'down', ignored: 'not in sync', unknown: 'unknown' },
    lastKnownMode: (mode: string) => `was ${mode}`,
    noLag: 'no lag',
    lag: (amount: string) => `${amount} behind`,
    entriesBehind: (count: number, isUpperBound: boolean) =>
      `${isUpperBound ? '≤ ' : ''}${count} ${plural(count, 'entry', 'entries')} behind`,
    otherNodes: 'the other nodes',
    linkDown: 'link down',
    withoutCopy: (role: string) => `${role}, no copy`,
    notReplicating: 'not replicating',
    followerTitles: {
      voter: { long: 'voting replica', short: 'voting' },
      nonVoter: { long: 'non-voting replica', short: 'non-voting' },
    },
    followerReasons: {
      gone: 'node is down',
      stopped: 'server is down',
      frozen: 'node is paused',
      none: 'has no copy',
      cut: 'cut off',
      silent: 'no response',
      notSeen: 'not seen',
      joining: 'still joining',
      notFollowing: 'not following',
    },
    /** Counts replicas of any role. Products without elections may only call their standbys replicas. */
    serverCount: (count: number, hasElections: boolean) =>
      count === 0 ? 'no replica' : `${count} ${hasElections ? 'replica' : 'server'}${plural(count, '', 's')}`,
    followerCount: (count: number) => `${count} ${plural(count, 'replica', 'replicas')}`,
    stoppedCount: (count: number) => `${count} not replicating`,
    confirmingCount: (count: number) => `${count === 0 ? 'none' : count} ${count > 1 ? 'confirm' : 'confirms'} commits`,
    caption: {
      commitNeeds: (needed: number, voters: number) =>
        `a commit needs ${needed} of ${voters} ${plural(voters, 'voter', 'voters')}`,
      quorumNeeds: (needed: number, voters: number) =>
        `the quorum is ${needed} of ${voters} ${plural(voters, 'vote', 'votes')}`,
      confirmedBy: (nodes: readonly string[]) =>
        `${formatList(nodes)} ${plural(nodes.length, 'confirms', 'confirm')} commits`,
      lagNotMeasured: 'lag not measured',
    },
    impairmentByCause: {
      unreachable: 'unreachable',
      behind: 'stalled',
      'cannot-write': 'cannot write',
      offline: 'offline',
      blocked: 'blocked',
      damaged: 'damaged',
    } satisfies Record<Impairment['cause'], string>,
    serverNotRunning: (node: string) => `the server on ${node} is not running`,
    nodeUnresponsive: (node: string) => `${node} does not respond`,
    bytesBehindBestStandby: (bytesBehind: number) =>
      bytesBehind === 0 ? 'most up to date' : `${formatLogSize(bytesBehind)} behind`,
    amongReplicas: 'Among copies',
    comparisonLabel: 'Compared with the other copies that respond',
    legend: { sync: 'voting or synchronous', async: 'non-voting or asynchronous', down: 'not replicating' },
    state: 'State',
    mode: 'Mode',
    commits: {
      alwaysWait: (node: string) => `commits wait for ${node}`,
      waitForGroup: (node: string) => `${node} is one of the copies that confirm commits`,
      neverWait: (node: string) => `commits do not wait for ${node}`,
    },
    replay: 'Replay',
    replayPaused: 'paused: it receives changes, but applies none',
    notRecorded: 'not recorded',
    cascadesTo: (nodes: string) => `passes changes on to ${nodes}`,
    cascade: 'Cascade',
    stages: { stage: 'Stage', position: 'Position', behind: (node: string) => `Behind ${node}` },
  },
} as const;
