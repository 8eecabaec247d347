import type { Move } from '../../../../core/recipes/troubles/trouble.ts';

/** The name of the Pacemaker resource for OVN's databases, for the scripts of troubles. */
export const resource = 'ovndb_servers';

/** The name of that resource's promotable clone. */
export const clone = `${resource}-master`;

/**
 * A shell command that waits until Pacemaker is idle. It succeeds even after its timeout, because a trouble may leave a
 * cluster that never settles.
 */
export const settle = '{ crm_resource --wait --timeout=60 || :; }';

/** A fault step that runs an administrator's commands on the promoted node, then waits until Pacemaker is idle. */
export const configure = (run: string): Move => ({ on: 'leader', run: `${run}\n${settle}` });
