import { LabError } from '../../../../../shared/errors.ts';
import type { Step } from '../../../../core/steps/step.ts';
import type { ActionRequest, NodeActionRequest } from '../../../../core/recipes/lab.ts';
import { nodeAction } from '../../../../core/recipes/recipe.ts';
import { commandsStep, nodeCommand } from '../../../../core/recipes/commands.ts';
import { ovsdbServerCommand, activeBackupDatabases } from '../commands.ts';
import { listActiveNodes, findOvnDatabaseView } from '../server-state.ts';
import { findReplica } from '../../../../core/recipes/manual-promotion.ts';
import { requireRespondingServers } from './guards.ts';

/**
 * The table with which the action demonstrates an exclusion. It is suitable because no other table refers to its rows.
 */
const demoTable = 'Address_Set';

/**
 * The action `exclude`: sets the Northbound tables that a backup does not replicate, and can demonstrate the effect
 * with a test row.
 */
export const excludeTablesAction = nodeAction({
  info: {
    id: 'exclude',
    title: 'Exclude tables on NODE',
    help: 'The backup on this node no longer replicates these tables of OVN NB. If the list is empty, it replicates all again. To show the effect for Address_Set, a row is written on the active server. It is removed when the table is no longer excluded. A restart of the server ends the exclusion.',
    group: 'Replication',
    parameters: [
      {
        key: 'tables',
        title: 'Tables',
        help: 'Separated by commas, e.g. OVN_Northbound:Address_Set,OVN_Northbound:Meter.',
        type: 'text',
        default: `OVN_Northbound:${demoTable}`,
        max: 400,
      },
      {
        key: 'show',
        title: 'Show the effect',
        help: 'If Address_Set is excluded, writes a row on the active server and lists the table on both.',
        type: 'boolean',
        default: true,
      },
    ],
  },
  check: (request) => void parseTables(request),
  plan: planExclusion,
});

/**
 * Plans the action: sets the excluded tables on the backup, and waits until it reports them. To show the effect, a demo
 * row is written on the active server, and the demo table is listed on both servers. If the demo table is not excluded,
 * the demo row of an earlier run is removed instead.
 */
function planExclusion(request: NodeActionRequest): readonly Step[] {
  const { node } = request;
  const northboundOnly = activeBackupDatabases.filter(({ id }) => id === 'nb');
  const [database] = northboundOnly;
  if (database === undefined) return [];
  const view = requireRespondingServers(request, node, northboundOnly);
  const isActive = findReplica(findOvnDatabaseView(view, database), node)?.leads === true;
  if (isActive) {
    throw new LabError('input/invalid', `${node} is active, so it does not replicate.`, {
      field: 'node',
      fix: 'Choose a backup.',
    });
  }
  const tables = parseTables(request);
  const [activeNode] = listActiveNodes(view, database);
  const excludesDemoTable = tables.includes(`OVN_Northbound:${demoTable}`);
  const showsEffect = excludesDemoTable && request.settings['show'] === true && activeNode !== undefined;
  const removesEarlierDemoRow = !excludesDemoTable && activeNode !== undefined;
  const listArgv = ['ovn-nbctl', '--no-leader-only', '--columns=name,addresses', 'list', demoTable];
  const demoRowName = `shown_on_${node.replace('-', '_')}`;
  return [
    commandsStep(
      'exclude',
      tables.length === 0 ? `Replicate all tables on ${node}` : `Exclude ${tables.join(', ')} on ${node}`,
      [
        [
          ovsdbServerCommand(node, database, 'set-sync-exclude-tables', tables.join(',')),
          ovsdbServerCommand(node, database, 'get-sync-exclude-tables'),
        ],
      ],
    ),
    ...(showsEffect
      ? [
          commandsStep('write', `Write an ${demoTable} on ${activeNode}`, [
            [
              nodeCommand(activeNode, 'ovn-nbctl', '--if-exists', 'destroy', demoTable, demoRowName),
              nodeCommand(activeNode, 'ovn-nbctl', 'create', demoTable, `name=${demoRowName}`, 'addresses=192.0.2.1'),
            ],
          ]),
        ]
      : []),
    {
      kind: 'wait',
      id: 'settled',
      title: `Wait until ${node} confirms this`,
      node,
      timeout: 20_000,
      unmet: (latestView) => {
        const excluded = findReplica(findOvnDatabaseView(latestView, database), node)?.sync?.exclude ?? [];
        const isConfirmed = excluded.toSorted().join() === tables.toSorted().join();
        return isConfirmed ? null : `${node} excludes ${excluded.join(', ') || 'nothing'}`;
      },
      exportedCommands: [ovsdbServerCommand(node, database, 'get-sync-exclude-tables')],
    },
    ...(removesEarlierDemoRow
      ? [
          commandsStep('tidy', `Remove the ${demoTable} from the earlier flow`, [
            [nodeCommand(activeNode, 'ovn-nbctl', '--if-exists', 'destroy', demoTable, demoRowName)],
          ]),
        ]
      : []),
    ...(showsEffect
      ? [
          commandsStep('compare', `List ${demoTable} on both`, [
            [nodeCommand(activeNode, ...listArgv), nodeCommand(node, ...listArgv)],
          ]),
        ]
      : []),
  ];
}

/**
 * Parses the setting `tables` into a list without duplicates.
 * @throws LabError 'input/invalid' with field `settings.tables`
 */
function parseTables({ settings }: Pick<ActionRequest, 'settings'>): readonly string[] {
  const tables = String(settings['tables'] ?? '')
    .split(',')
    .map((table) => table.trim())
    .filter((table) => table !== '');
  const invalidTable = tables.find((table) => !/^OVN_Northbound:[A-Za-z_]+$/.test(table));
  if (invalidTable === undefined) return [...new Set(tables)];
  throw new LabError('input/invalid', `"${invalidTable.slice(0, 40)}" is not a table of OVN NB.`, {
    field: 'settings.tables',
    fix: 'Write OVN_Northbound:TABLE, e.g. OVN_Northbound:Address_Set.',
  });
}
