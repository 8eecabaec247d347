import type { DatabaseView } from '../../../../shared/model/database.ts';
import { apart } from '../../../recipes/bring-back.ts';
import { procedureStep } from '../../../recipes/commands.ts';
import { replicaOn, responds } from '../../../recipes/promote-by-hand.ts';
import type { NodeActionRequest } from '../../../recipes/recipe.ts';
import type { Step } from '../../../steps/step.ts';
import { asPostgres, awaitServer, dataFolder, query, restartServer, sql } from '../commands.ts';

const standbySignal = `${dataFolder}/standby.signal`;

/** How an old primary that is away becomes a connected node that takes no writes. */
export interface Comeback {
  readonly steps: readonly Step[];
  /** What its server is afterwards. */
  readonly kind: 'standby' | 'stopped';
}

/** Null unless the node is an old primary that is stopped, paused or disconnected. None of its commits is erased by these steps. */
export function comeBack(asked: NodeActionRequest, database: DatabaseView): Comeback | null {
  const { node } = asked;
  // The engine writes it as root, and pg_rewind writes it again as postgres.
  const away = apart(asked, [database], { file: { path: standbySignal, mode: 0o666, edit: () => '' } });
  if (away === null) return null;
  if (!away.starts && replicaOn(database, node)?.kind === 'stopped')
    return { steps: [...away.wake, away.reconnect], kind: 'stopped' };
  const hold = procedureStep('hold', `Refuse writes on ${node}`, async (operator) => {
    if (away.starts) await operator.run(awaitServer(node));
    const canAsk = away.starts || responds(database, node);
    if (!canAsk || (await operator.run(query(node, 'SELECT pg_is_in_recovery()'))) !== 't') {
      await operator.run(asPostgres(node, 'touch', standbySignal));
      await operator.run(restartServer(node));
    }
    // A source from its earlier life would send it a timeline with which it could not start again.
    await operator.run(sql(node, 'ALTER SYSTEM RESET primary_conninfo', 'SELECT pg_reload_conf()'));
    return `${node} can only be read.`;
  });
  return { steps: [...away.wake, hold, away.reconnect], kind: 'standby' };
}
