/** What the engine can do to a node. `restore` reconnects one that was cut. */
export const nodeActions = ['stop', 'start', 'restart', 'kill', 'pause', 'resume', 'cut', 'restore'] as const;
export type NodeAction = (typeof nodeActions)[number];
