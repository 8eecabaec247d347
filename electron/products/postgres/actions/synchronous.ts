import { LabError } from '../../../../shared/errors.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import { commandsStep, nodeCommand } from '../../../core/recipes/commands.ts';
import type { RecipeAction } from '../../../core/recipes/recipe.ts';
import { anyStandby, psqlCommand } from '../commands.ts';
import { requirePostgresDatabase } from '../server-state.ts';
import { respondsWithRole } from '../../../core/recipes/manual-promotion.ts';

/** The action that turns synchronous replication on or off, i.e. whether commits wait for a standby. */
export const synchronousAction: RecipeAction = {
  info: {
    id: 'synchronous',
    title: 'Turn synchronous replication on or off',
    help: 'If it is on, each commit waits until a standby has it. The standby that has received most then has every acknowledged write, but without any standby all writes wait.',
    group: 'Replication',
    on: 'lab',
    parameters: [
      {
        key: 'on',
        title: 'On',
        help: `Sets synchronous_standby_names to '${anyStandby}' on every server that responds.`,
        type: 'boolean',
        default: true,
      },
    ],
  },
  plan: (actionRequest) => {
    const database = requirePostgresDatabase(actionRequest);
    const nodes = database.replicas.map(({ node }) => node).filter((node) => respondsWithRole(database, node));
    if (nodes.length === 0) throw new LabError('node/not-running', 'No server responds.');
    const value = actionRequest.settings['on'] === true ? anyStandby : '';
    return [
      commandsStep(
        'synchronous',
        `Set synchronous_standby_names on ${formatList(nodes)}`,
        nodes.map((node) => [setSynchronous(node, value)]),
      ),
    ];
  },
};

/**
 * Builds the command that sets `synchronous_standby_names`. `ALTER SYSTEM` also works on a standby, and survives its
 * promotion.
 */
const setSynchronous = (node: string, value: string) =>
  psqlCommand(node, `ALTER SYSTEM SET synchronous_standby_names = '${value}'`, 'SELECT pg_reload_conf()');

/** Holds the value of `synchronous_standby_names` while a drill has turned it off. */
const suspendedValueFile = '/root/synchronous_standby_names.kept';

/** Builds the commands that turn synchronous replication off, until {@link resumeSynchronousCommand} restores it. */
export const suspendSynchronousCommands = (node: string) =>
  [
    nodeCommand(node, 'sh', '-c', `psql -XAtc 'SHOW synchronous_standby_names' >${suspendedValueFile}`),
    setSynchronous(node, ''),
  ] as const;

/** Builds the command that restores the setting. A list of names also gets `standby`, or commits would wait forever. */
export const resumeSynchronousCommand = (node: string, standby: string) =>
  nodeCommand(
    node,
    ...['bash', '-ec'],
    `names=$(sed -E '/^$|\\*|\\b${standby}\\b/!s/ *\\)? *$/, "${standby}"&/' ${suspendedValueFile})
psql -X -v ON_ERROR_STOP=1 -v names="$names" <<<"ALTER SYSTEM SET synchronous_standby_names = :'names'; SELECT pg_reload_conf()"
rm ${suspendedValueFile}`,
  );
