/** The texts of the partition picture in the Cluster view. */
export const sideWords = {
  forecast: (database: string) => `Forecast for a client of ${database}`,
  tried: (node: string) => `Tried by a client on ${node}`,
  cut: 'cut',
  between: 'reaches all sides',
  ring: 'Ring',
  ringNote: (neighbourCount: number) =>
    `each member reaches its ${neighbourCount} neighbours. The lines are the links that work`,
  ringWrites: (nodes: string) => `clients on ${nodes} can write`,
  ringNoWrites: 'no client can write now',
  canWrite: 'Can write',
  atRisk: 'Can write, but the writes are at risk',
  cannotWrite: 'Cannot write',
  counts: (acknowledgedCount: number, failedCount: number) =>
    `${acknowledgedCount} acknowledged, ${failedCount} failed`,
  noRead: 'No read was tried yet',
  reads: { current: 'Can read', stale: 'Can read, but the data is old', failed: 'Cannot read' },
} as const;
