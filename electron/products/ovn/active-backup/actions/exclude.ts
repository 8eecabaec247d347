import { LabError } from '../../../../../shared/errors.ts';
import type { Step } from '../../../../core/steps/step.ts';
import type { ActionRequest, NodeActionRequest } from '../../../../core/recipes/lab.ts';
import { nodeAction } from '../../../../core/recipes/recipe.ts';
import { commandsStep, on } from '../../../../core/recipes/commands.ts';
import { appctl, databases } from '../commands.ts';
import { activeNodes, databaseIn } from '../server-state.ts';
import { replicaOn } from '../../../../core/recipes/promote-by-hand.ts';
import { answering } from './guards.ts';

/** The table with which the action shows the effect, because no other table refers to its rows. */
const shown = 'Address_Set';

/** Tables that a backup does not copy. */
export const excludeAction = nodeAction({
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
        default: `OVN_Northbound:${shown}`,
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
  check: (asked) => void tablesFrom(asked),
  plan,
});

function plan(asked: NodeActionRequest): readonly Step[] {
  const { node } = asked;
  const north = databases.filter(({ id }) => id === 'nb');
  const [database] = north;
  if (database === undefined) return [];
  const view = answering(asked, node, north);
  if (replicaOn(databaseIn(view, database), node)?.leads === true) {
    throw new LabError('input/invalid', `${node} is active, so it does not replicate.`, {
      field: 'node',
      fix: 'Choose a backup.',
    });
  }
  const tables = tablesFrom(asked);
  const [active] = activeNodes(view, database);
  const out = tables.includes(`OVN_Northbound:${shown}`);
  const shows = out && asked.settings['show'] === true && active !== undefined;
  const list = ['ovn-nbctl', '--no-leader-only', '--columns=name,addresses', 'list', shown];
  const name = `shown_on_${node.replace('-', '_')}`;
  return [
    commandsStep(
      'exclude',
      tables.length === 0 ? `Replicate all tables on ${node}` : `Exclude ${tables.join(', ')} on ${node}`,
      [
        [
          appctl(node, database, 'set-sync-exclude-tables', tables.join(',')),
          appctl(node, database, 'get-sync-exclude-tables'),
        ],
      ],
    ),
    ...(shows
      ? [
          commandsStep('write', `Write an ${shown} on ${active}`, [
            [
              on(active, 'ovn-nbctl', '--if-exists', 'destroy', shown, name),
              on(active, 'ovn-nbctl', 'create', shown, `name=${name}`, 'addresses=192.0.2.1'),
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
      unmet: (seen) => {
        const now = replicaOn(databaseIn(seen, database), node)?.sync?.exclude ?? [];
        const same = now.toSorted().join() === tables.toSorted().join();
        return same ? null : `${node} excludes ${now.join(', ') || 'nothing'}`;
      },
      script: [appctl(node, database, 'get-sync-exclude-tables')],
    },
    ...(out || active === undefined
      ? []
      : [
          commandsStep('tidy', `Remove the ${shown} from the earlier flow`, [
            [on(active, 'ovn-nbctl', '--if-exists', 'destroy', shown, name)],
          ]),
        ]),
    ...(shows ? [commandsStep('compare', `List ${shown} on both`, [[on(active, ...list), on(node, ...list)]])] : []),
  ];
}

/** @throws LabError 'input/invalid' with field `settings.tables` */
function tablesFrom({ settings }: Pick<ActionRequest, 'settings'>): readonly string[] {
  const tables = String(settings['tables'] ?? '')
    .split(',')
    .map((table) => table.trim())
    .filter((table) => table !== '');
  const odd = tables.find((table) => !/^OVN_Northbound:[A-Za-z_]+$/.test(table));
  if (odd === undefined) return [...new Set(tables)];
  throw new LabError('input/invalid', `"${odd.slice(0, 40)}" is not a table of OVN NB.`, {
    field: 'settings.tables',
    fix: 'Write OVN_Northbound:TABLE, e.g. OVN_Northbound:Address_Set.',
  });
}
