import type { FailureExplanation } from '../../../core/steps/step.ts';
import { clusterDefaults } from '../observe/cluster-config.ts';
import type { RecipeAction } from '../../../core/recipes/recipe.ts';
import { commandsStep } from '../../../core/recipes/commands.ts';
import { lxdClientCommand } from '../commands.ts';
import type { LxdDialect } from '../dialect.ts';
import { chooseCommandNode } from './action-helpers.ts';

/** The cluster-wide settings that have an action, with the values that LXD 5.0.2 and Incus 6.0.4 accept. */
const clusterSettings = [
  {
    id: 'max-voters',
    key: 'cluster.max_voters',
    range: 'an odd number, 3 or more',
    help: 'The number of members that vote in the database. With more voters, the cluster can lose more nodes. The roles change with the next heartbeat.',
  },
  {
    id: 'max-standby',
    key: 'cluster.max_standby',
    range: '0 to 5',
    help: 'The number of members that have a replica of the database without a vote, and can replace a lost voter quickly.',
  },
  {
    id: 'offline-threshold',
    key: 'cluster.offline_threshold',
    range: '11 or more, in seconds',
    help: 'The time without a heartbeat after which a member is offline and loses its role to another. Lower it for a faster replacement, raise it for a slow network.',
  },
  {
    id: 'images-replica',
    key: 'cluster.images_minimal_replica',
    range: '1 or more, or -1 for all members',
    help: 'The number of members that have a copy of each image. More copies need more space, but survive the loss of more members.',
  },
] as const;

/**
 * Returns one action for each cluster-wide setting. The value is left to the product to validate, so that users see its
 * own error message.
 */
export function clusterSettingActions(dialect: LxdDialect): readonly RecipeAction[] {
  return clusterSettings.map(({ id, key, range, help }) => {
    const defaultValue = clusterDefaults[key];
    const allowedValuesHint = `Allowed: ${range}. Default: ${defaultValue}.`;
    return {
      info: {
        id,
        title: `Set ${key}`,
        help: `${help} ${allowedValuesHint}`,
        group: 'Settings',
        on: 'lab',
        parameters: [
          {
            key: 'value',
            title: key,
            help: allowedValuesHint,
            type: 'text',
            default: defaultValue,
            max: 40,
            required: true,
          },
        ],
      },
      plan: (request) => {
        const commandNode = chooseCommandNode(request);
        const value = String(request.settings.value ?? '');
        return [
          commandsStep(
            'set',
            `Set ${key} to ${value}`,
            [[lxdClientCommand(dialect, commandNode, 'config', 'set', `${key}=${value}`)]],
            {
              explainFailure: (output) => explainRejectedValue(output, allowedValuesHint),
            },
          ),
          commandsStep('show', 'Show the new value and the members', [
            [
              lxdClientCommand(dialect, commandNode, 'config', 'get', key),
              lxdClientCommand(dialect, commandNode, 'cluster', 'list'),
            ],
          ]),
        ];
      },
    };
  });
}

/**
 * Extracts the product's message from output such as `Error: cannot set 'cluster.max_voters' to '2': Value must be an
 * odd number equal to or higher than 3`. Returns null for other errors.
 */
function explainRejectedValue(output: string, allowedValuesHint: string): FailureExplanation | null {
  const message = /^Error: (cannot set .*|.*[Ii]nvalid value.*)$/m.exec(output)?.[1];
  return message === undefined ? null : { message, fix: allowedValuesHint };
}
