import type { Move } from '../../../../core/recipes/troubles/trouble.ts';

/** The resource of the databases. */
export const resource = 'ovndb_servers';

/** Its promotable clone. */
export const clone = `${resource}-master`;

/** Waits for Pacemaker. A cluster that cannot come to rest is a result, too. */
export const settle = '{ crm_resource --wait --timeout=60 || :; }';

/** What an operator types on the promoted node. */
export const configure = (run: string): Move => ({ on: 'leader', run: `${run}\n${settle}` });
