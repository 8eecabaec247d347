import type { Impairment } from '../../../shared/model/database.ts';
import { formatLogSize } from '../../../shared/verdict/role-phrases.ts';

/** The texts of replication links: their labels on the canvas, and their side panel. */
export const replicationWords = {
  replication: {
    layer: 'Replication',
    links: 'Replication links',
    ends: (from: string | null, to: string) => `${from ?? 'no source'} → ${to}`,
    spoken: (from: string | null, to: string, description: string) =>
      `Replication ${from === null ? '' : `from ${from} `}to ${to}: ${description}`,
    states: { up: 'connected', down: 'down', ignored: 'not in sync', unknown: 'unknown' },
    was: (mode: string) => `was ${mode}`,
    noLag: 'no lag',
    behind: (amount: string) => `${amount} behind`,
    impaired: {
      unreachable: 'unreachable',
      behind: 'stalled',
      'cannot-write': 'cannot write',
      offline: 'offline',
      blocked: 'blocked',
      damaged: 'damaged',
    } satisfies Record<Impairment['cause'], string>,
    ended: (node: string) => `the server on ${node} is not running`,
    silent: (node: string) => `${node} does not respond`,
    rank: (bytesBehind: number) => (bytesBehind === 0 ? 'most up to date' : `${formatLogSize(bytesBehind)} behind`),
    amongCopies: 'Among copies',
    compared: 'Compared with the other copies that respond',
    legend: { sync: 'commits wait', async: 'async', down: 'down' },
    state: 'State',
    mode: 'Mode',
    commits: {
      needed: (node: string) => `commits wait for ${node}`,
      group: (node: string) => `${node} is one of the copies that confirm commits`,
      not: (node: string) => `commits do not wait for ${node}`,
    },
    replay: 'Replay',
    paused: 'paused: it receives changes, but applies none',
    notRecorded: 'not recorded',
    passesOn: (nodes: string) => `passes changes on to ${nodes}`,
    cascade: 'Cascade',
    stages: { stage: 'Stage', position: 'Position', behind: (node: string) => `Behind ${node}` },
  },
} as const;
