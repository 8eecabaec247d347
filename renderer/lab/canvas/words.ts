import { capitaliseFirstLetter, formatCountWithNoun } from '../../lib/format.ts';

/** The texts of the Cluster view about zones, clients and tunnels. */
export const canvasWords = {
  zones: {
    frameName: { zone: (name: string) => `Zone ${name}`, host: (name: string) => `Host ${name}` },
    nodeShare: (count: number, total: number) => `${count} of ${total} nodes`,
    voteShare: (count: number, total: number, database: string | null) =>
      `${count} of ${formatCountWithNoun(total, database === null ? 'vote' : `${database} vote`)}`,
    canLose: (name: string) => `Can lose ${name}`,
    writesStop: (name: string) => `If ${name} fails, writes stop`,
    writesMayStop: (name: string) => `If ${name} fails, writes may stop`,
    isDown: (name: string) => `${name} is down`,
    noNodeRuns: 'None of its nodes is running.',
    isUnreachable: (name: string) => `${name} does not respond`,
    noForecast: 'No forecast',
    needsNormalState: 'It appears once the lab is known to work normally.',
    remainingVotes: (database: string, count: number, total: number, needed: number) =>
      `${database} would keep ${count} of ${formatCountWithNoun(total, 'vote')}, and needs ${needed}.`,
    writesContinue: 'Clients could still write.',
    primaryStays: (role: string, place: string) => `${capitaliseFirstLetter(role)} is in ${place}.`,
    noFailover: 'No failover would be possible.',
    promotionByHand: 'No replica is promoted automatically.',
    showHow: 'Show how',
    eachWay: 'each way',
    link: (from: string, to: string, effect: string) => `${from} ↔ ${to}: ${effect}`,
  },
  client: {
    title: (node: string) => `Client on ${node}`,
    shortTitle: 'Client',
    writesTo: (client: string, server: string) => `${client}, writes to ${server}`,
    latency: (ms: number) => `${ms < 1 ? '< 1' : ms} ms per write`,
    failing: 'writes fail',
    waiting: 'waiting',
  },
  clientNode: {
    label: (name: string, status: string) => `Client ${name}, ${status}`,
    states: {
      created: 'starting',
      running: 'running',
      paused: 'paused',
      stopped: 'has exited',
      gone: 'removed',
      unreachable: 'state unknown',
    },
    cutOff: 'cut off from all nodes',
    cutOffFrom: (node: string) => `cut off from ${node}`,
    connectedTo: (nodes: readonly string[]) =>
      `connected to ${nodes.length === 1 ? nodes.join() : `${nodes.length} nodes`}`,
    noConnection: 'no connection',
    runsImage: (image: string, address: string) => `Your application from the image ${image}, at ${address}`,
    hasProxy: (proxy: string) => `It has its own ${proxy}`,
    connectionCount: (count: number, node: string) => `${node} has ${formatCountWithNoun(count, 'connection')} with it`,
    isCutFrom: (nodes: string) => `It is cut off from ${nodes}`,
    hasFaultyLinks: (nodes: string) => `Its traffic with ${nodes} is delayed, limited or partly lost`,
    showOutput: 'Show its output',
    capture: 'Capture its packets…',
    cutFrom: 'Cut off from',
    allNodes: 'All nodes',
  },
  tunnels: {
    states: { half: 'one end', down: 'down', unknown: 'unknown' },
  },
} as const;
