/** Actions that need a confirmation, because the cluster loses the node. `process` only kills its database server. */
export type Harm = 'kill' | 'stop' | 'restart' | 'pause' | 'cut' | 'process';
