import type { LabView } from '../../../../../shared/model/lab.ts';
import { listed } from '../../../../../shared/text/sentences.ts';
import type { Step, StepOf } from '../../../../core/steps/step.ts';
import { difference, rowWords } from '../../observe/sync/behind.ts';
import { isHeld, nowhere } from '../../observe/sync/held.ts';
import { commandsStep, on, procedureStep } from '../../../../core/recipes/commands.ts';
import type { Change } from '../../../../core/recipes/guard/changes.ts';
import { guard } from '../../../../core/recipes/guard/guard.ts';
import type { Consent } from '../../../../core/recipes/losses.ts';
import { backupWords, ovsdbCopies, rowsOn } from '../../ovsdb-copies.ts';
import { appctl, type OvnDatabase } from '../commands.ts';
import { activeNodes, databaseIn } from '../server-state.ts';
import { replicaOn } from '../../../../core/recipes/promote-by-hand.ts';
import { beyondCut } from '../../../../core/recipes/across-cuts.ts';

/** The server of one database on one node. */
export interface Server {
  readonly node: string;
  readonly database: OvnDatabase;
}

/**
 * Refuses to let servers copy from `keeper` if that erases writes.
 * @param replaced the servers whose rows will be replaced, or deleted
 */
export function compareStep(
  id: string,
  view: LabView,
  replaced: readonly Server[],
  keeper: string,
  consent: Consent,
): Step {
  const far = beyondCut(view, keeper);
  const changes = replaced.flatMap(({ node, database }): readonly Change[] => {
    const active = activeNodes(view, database).filter((one) => !far.includes(one) || one === node);
    const seen = databaseIn(view, database);
    // A backup has nothing that the active server has not given it.
    const isBackup = active.length > 0 && !active.includes(node) && !isHeld(replicaOn(seen, node));
    if (seen === undefined || isBackup) return [];
    return [{ does: 'replace', database: seen, source: node, keeper }];
  });
  const others = listed([...new Set(replaced.map(({ node }) => node))]);
  const instead = `Let ${keeper} replicate everything first, or promote the node that has the rows.`;
  return procedureStep(id, `Check that ${keeper} has every write`, async (operator) => {
    const lost = await guard(operator, { changes, copies: ovsdbCopies, consent, instead });
    return lost ?? `${keeper} lacks no write of ${others}.`;
  });
}

/** Makes an active server refuse writes, and accept them again. It keeps its rows, and still serves its backups. */
export const holdWrites = ({ node, database }: Server) => ({
  hold: [
    appctl(node, database, 'set-active-ovsdb-server', `unix:${nowhere}`),
    appctl(node, database, 'connect-active-ovsdb-server'),
  ],
  release: [appctl(node, database, 'disconnect-active-ovsdb-server')],
});

/** {@link holdWrites} as a step, so that no write is acknowledged after the last comparison. */
export function holdWritesStep(servers: readonly Server[]): StepOf<'commands'> {
  return commandsStep(
    'hold',
    `Refuse writes on ${listed([...new Set(servers.map(({ node }) => node))])}`,
    servers.map((server) => holdWrites(server).hold),
    {
      note: 'A backup whose source does not exist can only be read.',
      undo: servers.flatMap((server) => holdWrites(server).release),
      undoAtOnce: true,
      nothingToUndo: () => false,
    },
  );
}

/**
 * For the side of a split that the user has chosen to give up. Its rows go into a file, because nothing tells which of
 * the differences are its own writes. The servers must refuse writes by now.
 */
export function saveRowsStep(servers: readonly Server[], keeper: string): Step {
  return procedureStep('save', `Save the rows that ${keeper} lacks`, async (operator) => {
    const sentences: string[] = [];
    const time = new Date().toISOString().replaceAll(/[-:]|\.\d+/g, '');
    for (const { node, database } of servers) {
      const own = await rowsOn(operator, node, database);
      const { missing, changed } = difference(own, await rowsOn(operator, keeper, database));
      if (missing.length + changed.length === 0) continue;
      const file = `/var/lib/ovn/ovn${database.id}_db.${time}.backup`;
      await operator.run(on(node, 'sh', '-c', `${backupWords(database).join(' ')} >${file}`));
      sentences.push(
        `${database.short} on ${node} gives up ${rowWords([...missing, ...changed])}. They are kept in ${file}.`,
      );
    }
    return sentences.join(' ') || `${keeper} has every row.`;
  });
}
