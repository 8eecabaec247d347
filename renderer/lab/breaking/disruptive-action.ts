/**
 * The actions that make the cluster lose a node, and so need a confirmation. `process` kills only the node's database
 * server.
 */
export type DisruptiveAction = 'kill' | 'stop' | 'restart' | 'pause' | 'cut' | 'process';
