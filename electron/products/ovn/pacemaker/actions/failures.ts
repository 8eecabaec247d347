import { LabError } from '../../../../../shared/errors.ts';
import { nodeAction, type RecipeAction } from '../../../../core/recipes/recipe.ts';
import { commandsStep, on } from '../../../../core/recipes/commands.ts';
import { clone, pcs, resource } from '../commands.ts';
import { promotedIn, missingHealth } from '../health.ts';
import { settingsOf } from '../settings.ts';
import { unmetResponse } from '../unresponsive.ts';
import { memberOf, settled, controlNode } from './members.ts';

/** Typical failures of such a cluster, on purpose. */
export const failureActions: readonly RecipeAction[] = [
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
    plan: (asked) => {
      const node = memberOf(asked);
      const by = controlNode(asked);
      const database = asked.settings['database'] === 'sb' ? 'sb' : 'nb';
      const { monitor } = settingsOf(asked.request);
      const members = (asked.view?.members ?? []).filter(({ status }) => status === 'online').map(({ name }) => name);
      const longest = Math.max(monitor.promoted, monitor.unpromoted);
      return [
        commandsStep('kill', `Kill the ${database.toUpperCase()} server of ${node}`, [
          [on(node, 'pkill', '-KILL', '-F', `/var/run/ovn/ovn${database}_db.pid`)],
        ]),
        {
          ...settled(
            by,
            `Wait until Pacemaker has noticed and repaired it (it checks at least every ${longest} s)`,
            // Until its next check, Pacemaker sees no problem.
            (now) =>
              now.warnings.some((one) => one.code === 'resource/failed' && one.node === node)
                ? missingHealth(now, members)
                : (unmetResponse(now) ?? `Pacemaker lists no failure on ${node} yet`),
            (now) => `${promotedIn(now).join()} is promoted; the failure is in the warnings until it is cleaned up`,
          ),
          timeout: 90_000 + longest * 1000,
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
    plan: (asked) => {
      const by = controlNode(asked);
      return [
        commandsStep('notify', 'Move notify from the clone to the resource', [
          [pcs(by, `resource meta ${clone} notify=`), pcs(by, `resource meta ${resource} notify=true`)],
        ]),
        restart(by),
        commandsStep('status', 'Show the status that an operator sees', [[on(by, 'crm_mon', '-1')]]),
        settled(
          by,
          'Wait until the databases differ from what Pacemaker says',
          (now) => {
            const found = now.warnings.filter(({ code }) => code === 'resource/role-differs').length;
            return found > 0 ? null : 'there is no difference yet';
          },
          (now) => now.warnings.find(({ code }) => code === 'resource/role-differs')?.message ?? '',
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
    plan: (asked) => {
      const by = controlNode(asked);
      const members = (asked.view?.members ?? []).map(({ name }) => name);
      if (members.length === 0) throw new LabError('source/silent', 'The members of the cluster are unknown.');
      return [
        commandsStep('notify', 'Move notify from the resource to the clone', [
          [pcs(by, `resource meta ${resource} notify=`), pcs(by, `resource meta ${clone} notify=true`)],
        ]),
        restart(by),
        settled(
          by,
          'Wait until every backup replicates',
          (now) => missingHealth(now, members),
          (now) => `${promotedIn(now).join()} is promoted`,
        ),
      ];
    },
  },
];

const restart = (by: string) =>
  commandsStep(
    'restart',
    'Restart the databases',
    [[pcs(by, `resource disable ${resource} --wait=60`), pcs(by, `resource enable ${resource} --wait=60`)]],
    { timeout: 150_000 },
  );
