import { LabError } from '../../../../../shared/errors.ts';
import { nodeAction, type RecipeAction } from '../../../../core/recipes/recipe.ts';
import { commandsStep, on } from '../../../../core/recipes/commands.ts';
import { ovndbClone, pcs, ovndbResource } from '../commands.ts';
import { listPromotedNodes, describeMissingPacemakerHealth } from '../health.ts';
import { getPacemakerSettings } from '../settings.ts';
import { describeUnresponsivePacemaker } from '../unresponsive.ts';
import { requireClusterMember, waitForEffectStep, chooseControlNode } from './members.ts';

/**
 * The actions that provoke typical failures of a Pacemaker cluster on purpose: a killed database server, and a
 * misplaced `notify` option, with its repair.
 */
export const pacemakerFailureActions: readonly RecipeAction[] = [
  nodeAction({
    info: {
      id: 'kill-server',
      title: 'Kill the database server on NODE',
      help: 'Kills one ovsdb-server with SIGKILL while the node keeps running. Pacemaker notices at its next check, and restarts the server or promotes another.',
      group: 'Failures',
      parameters: [
        {
          key: 'database',
          title: 'Database',
          help: 'The server to kill.',
          type: 'choice',
          default: 'nb',
          choices: [
            { value: 'nb', title: 'OVN Northbound' },
            { value: 'sb', title: 'OVN Southbound' },
          ],
        },
      ],
    },
    plan: (actionRequest) => {
      const node = requireClusterMember(actionRequest);
      const executingNode = chooseControlNode(actionRequest);
      const database = actionRequest.settings['database'] === 'sb' ? 'sb' : 'nb';
      const { monitor } = getPacemakerSettings(actionRequest.request);
      const members = (actionRequest.view?.members ?? [])
        .filter(({ status }) => status === 'online')
        .map(({ name }) => name);
      const longestMonitorSeconds = Math.max(monitor.promoted, monitor.unpromoted);
      return [
        commandsStep('kill', `Kill the ${database.toUpperCase()} server of ${node}`, [
          [on(node, 'pkill', '-KILL', '-F', `/var/run/ovn/ovn${database}_db.pid`)],
        ]),
        {
          ...waitForEffectStep(
            executingNode,
            `Wait until Pacemaker has noticed and repaired it (it checks at least every ${longestMonitorSeconds} s)`,
            // The step waits for the failure to be listed first, because Pacemaker sees no problem until its next
            // monitor operation.
            (latestView) =>
              latestView.warnings.some((one) => one.code === 'resource/failed' && one.node === node)
                ? describeMissingPacemakerHealth(latestView, members)
                : (describeUnresponsivePacemaker(latestView) ?? `Pacemaker lists no failure on ${node} yet`),
            (latestView) =>
              `${listPromotedNodes(latestView).join()} is promoted; the failure is in the warnings until it is cleaned up`,
          ),
          timeout: 90_000 + longestMonitorSeconds * 1000,
        },
      ];
    },
  }),
  {
    info: {
      id: 'silent-notify',
      title: 'Set notify where it has no effect',
      help: 'Sets notify on the resource instead of the clone, as `pcs resource create … promotable meta notify=true` does. `pcs status` looks fine, but no backup replicates. Restarts the databases.',
      group: 'Failures',
      on: 'lab',
      parameters: [],
      loses: 'Writes are refused while the databases restart.',
    },
    plan: (actionRequest) => {
      const executingNode = chooseControlNode(actionRequest);
      return [
        commandsStep('notify', 'Move notify from the clone to the resource', [
          [
            pcs(executingNode, `resource meta ${ovndbClone} notify=`),
            pcs(executingNode, `resource meta ${ovndbResource} notify=true`),
          ],
        ]),
        restartDatabasesStep(executingNode),
        commandsStep('status', 'Show the status that an operator sees', [[on(executingNode, 'crm_mon', '-1')]]),
        waitForEffectStep(
          executingNode,
          'Wait until the databases differ from what Pacemaker says',
          (latestView) => {
            const differenceCount = latestView.warnings.filter(({ code }) => code === 'resource/role-differs').length;
            return differenceCount > 0 ? null : 'there is no difference yet';
          },
          (latestView) => latestView.warnings.find(({ code }) => code === 'resource/role-differs')?.message ?? '',
        ),
      ];
    },
  },
  {
    info: {
      id: 'mend-notify',
      title: 'Set notify on the clone',
      help: 'Reverts "Set notify where it has no effect": backups are told which server was promoted, and replicate from it. Restarts the databases.',
      group: 'Failures',
      on: 'lab',
      parameters: [],
      loses: 'Writes are refused while the databases restart.',
    },
    plan: (actionRequest) => {
      const executingNode = chooseControlNode(actionRequest);
      const members = (actionRequest.view?.members ?? []).map(({ name }) => name);
      if (members.length === 0) throw new LabError('source/silent', 'The members of the cluster are unknown.');
      return [
        commandsStep('notify', 'Move notify from the resource to the clone', [
          [
            pcs(executingNode, `resource meta ${ovndbResource} notify=`),
            pcs(executingNode, `resource meta ${ovndbClone} notify=true`),
          ],
        ]),
        restartDatabasesStep(executingNode),
        waitForEffectStep(
          executingNode,
          'Wait until every backup replicates',
          (latestView) => describeMissingPacemakerHealth(latestView, members),
          (latestView) => `${listPromotedNodes(latestView).join()} is promoted`,
        ),
      ];
    },
  },
];

const restartDatabasesStep = (executingNode: string) =>
  commandsStep(
    'restart',
    'Restart the databases',
    [
      [
        pcs(executingNode, `resource disable ${ovndbResource} --wait=60`),
        pcs(executingNode, `resource enable ${ovndbResource} --wait=60`),
      ],
    ],
    { timeout: 150_000 },
  );
