/** What the engine can do to a node. `reconnect` undoes `cut`. */
export const nodeActions = ['stop', 'start', 'restart', 'kill', 'pause', 'resume', 'cut', 'reconnect'] as const;
export type NodeAction = (typeof nodeActions)[number];
