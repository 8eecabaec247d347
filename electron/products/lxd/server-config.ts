import { LabError } from '../../../shared/errors.ts';
import type { LabConfig } from '../../../shared/model/request.ts';
import { nodeCommand } from '../../core/recipes/commands.ts';
import { explainRefusedConfig, findReservedParameter, type RecipeConfig } from '../../core/recipes/config.ts';
import type { NodeCommand } from '../../core/steps/step.ts';
import type { LxdDialect } from './dialect.ts';
import { PreseedText } from './preseed-text.ts';

/** Holds a line `KEY=VALUE` for each parameter. It is outside the data folder, so it survives the reset of a node. */
const configFile = '/var/lib/quorate/server-config';

const reserved = [
  { pattern: 'core.https_address', setting: 'separate' },
  { pattern: 'cluster.https_address', setting: 'separate' },
  { pattern: 'cluster.offline_threshold', setting: 'offlineThreshold' },
  // Quorate writes such a key to test the quorum.
  { pattern: 'user.quorate*', setting: null },
];

/**
 * Builds the command that gives the stored parameters to a daemon that is not a member yet. Only a member has
 * `cluster.crt`. The first member's cluster-wide keys become those of the cluster, and a node that joins keeps its
 * member-specific keys (LXD 5.0, Incus 6.0). So the parameters also reach a cluster that the user forms by hand.
 */
export const buildApplyConfigCommand = ({ dataFolder, adminArgv, client }: LxdDialect, node: string): NodeCommand =>
  nodeCommand(
    node,
    'sh',
    '-c',
    `[ -e ${dataFolder}/cluster.crt ] || { ${adminArgv.join(' ')} waitready --timeout=60 && xargs -d '\\n' -a ${configFile} ${client} config set; }`,
  );

/** Describes the key `config` for LXD or Incus: the server's configuration, which `config set` validates. */
export const describeServerConfig = (dialect: LxdDialect): RecipeConfig => ({
  about: `the server configuration of ${dialect.title}, as \`${dialect.client} config set\` does`,
  example: 'cluster.max_standby=1',
  findReserved: (key) => findReservedParameter(reserved, key),
  check(config) {
    const [key] = Object.entries(config).find(([, value]) => value === '-') ?? [];
    if (key !== undefined)
      throw new LabError('input/invalid', `${dialect.client} would read the value of ${key} from its input.`, {
        field: `config.${key}`,
        fix: 'Give the value itself.',
      });
  },
  buildNodeCommands: (node, config) => [
    {
      ...nodeCommand(node, 'sh', '-c', 'mkdir -p "${0%/*}" && umask 077 && cat >"$0"', configFile),
      stdin: [
        Object.entries(config)
          .map((entry) => entry.join('='))
          .join('\n'),
      ],
    },
    { ...buildApplyConfigCommand(dialect, node), explainFailure: explainRefusedConfig(node) },
  ],
});

/** Returns the first of the lab's parameters that a preseed sets too, and would therefore overwrite. */
export const findParameterInPreseed = (preseed: string, config: LabConfig = {}): string | undefined => {
  const settings = new PreseedText(preseed, 'bootstrapPreseed').yaml;
  return Object.keys(config).find((key) => settings.find(['config', key]) !== undefined);
};
