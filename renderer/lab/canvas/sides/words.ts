/** The texts of the partition picture in the Cluster view. */
export const partitionWords = {
  forecastFor: (database: string, isShort = false) => `Forecast for ${isShort ? '' : 'a client of '}${database}`,
  measuredOn: (node: string, isShort: boolean) => `Tried ${isShort ? '' : 'by a client '}on ${node}`,
  cutLabel: 'cut',
  reachesAllSides: 'reaches all sides',
  ringTitle: 'Ring',
  ringNote: (neighbourCount: number) =>
    `each member reaches its ${neighbourCount} neighbours. The lines are the links that work`,
  ringWrites: (nodes: string) => `clients on ${nodes} can write`,
  ringNoWrites: 'no client can write now',
  canWrite: 'Can write',
  canWriteAtRisk: 'Can write, but the writes are at risk',
  cannotWrite: 'Cannot write',
  writeCounts: (acknowledgedCount: number, failedCount: number) =>
    `${acknowledgedCount} acknowledged, ${failedCount} failed`,
  noReadYet: 'No read was tried yet',
  readOutcomes: { current: 'Can read', stale: 'Can read, but writes are missing', failed: 'Cannot read' },
} as const;
