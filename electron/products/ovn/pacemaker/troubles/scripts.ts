import type { FaultStep } from '../../../../core/recipes/troubles/trouble.ts';

/** The name of the Pacemaker resource for OVN's databases, for the scripts of troubles. */
export const databaseResource = 'ovndb_servers';

/** The name of that resource's promotable clone. */
export const databaseClone = `${databaseResource}-master`;

/**
 * A shell command that waits until Pacemaker is idle. It succeeds even after its timeout, because a trouble may leave a
 * cluster that never settles.
 */
export const waitUntilIdleScript = '{ crm_resource --wait --timeout=60 || :; }';

/**
 * Builds a fault step that runs an administrator's commands on the leader (the promoted node), then waits until
 * Pacemaker is idle.
 */
export const buildConfigurationStep = (commands: string): FaultStep => ({
  on: 'leader',
  run: `${commands}\n${waitUntilIdleScript}`,
});
