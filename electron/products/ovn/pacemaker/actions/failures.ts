import { LabError } from '../../../../../shared/errors.ts';
import type { LabView } from '../../../../../shared/model/lab.ts';
import { formatList, plural } from '../../../../../shared/text/sentences.ts';
import type { Step } from '../../../../core/steps/step.ts';
import { forceParameter, getActionConsent } from '../../../../core/recipes/losses.ts';
import { nodeAction, type RecipeAction } from '../../../../core/recipes/recipe.ts';
import { commandsStep, nodeCommand } from '../../../../core/recipes/commands.ts';
import { ovndbClone, pcs, ovndbResource } from '../commands.ts';
import { listPromotedNodes, describeMissingPacemakerHealth, describeUnsyncedServers } from '../health.ts';
import { getPacemakerSettings } from '../settings.ts';
import { backupEraseGuardSteps } from '../takeover.ts';
import { describeUnresponsivePacemaker } from '../unresponsive.ts';
import { requireClusterMember, waitForEffectStep, chooseControlNode } from './members.ts';

/**
 * The actions that provoke typical failures of a Pacemaker cluster on purpose: a killed database server, and a
 * misplaced `notify` option. The others repair backups that replicate nothing.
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
      const controlNode = chooseControlNode(actionRequest);
      const database = actionRequest.settings['database'] === 'sb' ? 'sb' : 'nb';
      const { monitorIntervalSeconds } = getPacemakerSettings(actionRequest.request);
      const members = (actionRequest.view?.members ?? [])
        .filter(({ status }) => status === 'online')
        .map(({ name }) => name);
      const longestMonitorSeconds = Math.max(monitorIntervalSeconds.promoted, monitorIntervalSeconds.unpromoted);
      // Pacemaker looks healthy until its next monitor operation, so first wait for it to list the failure.
      const unmet = (view: LabView) => {
        const isFailureListed = view.warnings.some(
          (warning) => warning.code === 'resource/failed' && warning.node === node,
        );
        if (isFailureListed) return describeMissingPacemakerHealth(view, members);
        return describeUnresponsivePacemaker(view) ?? `Pacemaker lists no failure on ${node} yet`;
      };
      const describeResult = (view: LabView) =>
        `${listPromotedNodes(view).join()} is promoted; the failure is in the warnings until it is cleaned up`;
      return [
        commandsStep('kill', `Kill the ${database.toUpperCase()} server of ${node}`, [
          [nodeCommand(node, 'pkill', '-KILL', '-F', `/var/run/ovn/ovn${database}_db.pid`)],
        ]),
        {
          ...waitForEffectStep(
            controlNode,
            `Wait until Pacemaker has noticed and repaired it (it checks at least every ${longestMonitorSeconds} s)`,
            unmet,
            describeResult,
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
      help: 'Sets notify on the resource instead of the clone, as `pcs resource create … promotable meta notify=true` does. `pcs status` looks fine, but no backup replicates. Restarts the backups.',
      group: 'Failures',
      on: 'lab',
      parameters: [],
    },
    plan: (actionRequest) => {
      const controlNode = chooseControlNode(actionRequest);
      const backups = listBackupNodes(actionRequest.view);
      if (backups.length === 0)
        throw new LabError('input/invalid', 'No node runs a backup of a promoted server, so notify changes nothing.');
      const isRoleMismatch = ({ code }: { readonly code: string }) => code === 'resource/role-differs';
      const unmet = (view: LabView) => (view.warnings.some(isRoleMismatch) ? null : 'there is no difference yet');
      const describeResult = (view: LabView) => view.warnings.find(isRoleMismatch)?.message ?? '';
      return [
        commandsStep('notify', 'Move notify from the clone to the resource', [
          [
            pcs(controlNode, `resource meta ${ovndbClone} notify=`),
            pcs(controlNode, `resource meta ${ovndbResource} notify=true`),
          ],
        ]),
        restartBackupsStep(controlNode, backups),
        commandsStep('status', 'Show the status that an operator sees', [[nodeCommand(controlNode, 'crm_mon', '-1')]]),
        waitForEffectStep(
          controlNode,
          'Wait until the databases differ from what Pacemaker says',
          unmet,
          describeResult,
        ),
      ];
    },
  },
  {
    info: {
      id: 'mend-notify',
      title: 'Set notify on the clone',
      help: 'Reverts "Set notify where it has no effect": backups are told which server was promoted, and replicate from it. Restarts the backups.',
      group: 'Failures',
      on: 'lab',
      parameters: [forceParameter],
    },
    plan: (actionRequest) => {
      const controlNode = chooseControlNode(actionRequest);
      const members = (actionRequest.view?.members ?? []).map(({ name }) => name);
      if (members.length === 0) throw new LabError('source/silent', 'The members of the cluster are unknown.');
      const unmet = (view: LabView) => describeMissingPacemakerHealth(view, members);
      const describeResult = (view: LabView) => `${listPromotedNodes(view).join()} is promoted`;
      const backups = listBackupNodes(actionRequest.view);
      return [
        ...backupEraseGuardSteps(actionRequest.view, backups, getActionConsent('mend-notify', actionRequest)),
        commandsStep('notify', 'Move notify from the resource to the clone', [
          [
            pcs(controlNode, `resource meta ${ovndbResource} notify=`),
            pcs(controlNode, `resource meta ${ovndbClone} notify=true`),
          ],
        ]),
        ...(backups.length === 0 ? [] : [restartBackupsStep(controlNode, backups)]),
        waitForEffectStep(controlNode, 'Wait until every backup replicates', unmet, describeResult),
      ];
    },
  },
  nodeAction({
    info: {
      id: 'restart-backup',
      title: 'Restart the backup on NODE',
      help: "Runs `pcs resource restart` for one node that is not promoted. Its servers then replace their databases with the active server's.",
      group: 'Failures',
      whichNode: 'A node that is not promoted.',
      parameters: [forceParameter],
    },
    requiredDatabaseId: 'corosync',
    plan: (actionRequest) => {
      const node = requireClusterMember(actionRequest);
      const controlNode = chooseControlNode(actionRequest);
      if (!listBackupNodes(actionRequest.view).includes(node))
        throw new LabError('input/invalid', `${node} does not run a backup of a promoted server.`, { field: 'node' });
      return [
        ...backupEraseGuardSteps(actionRequest.view, [node], getActionConsent('restart-backup', actionRequest)),
        restartBackupsStep(controlNode, [node]),
        waitForEffectStep(
          controlNode,
          `Wait until ${node} replicates`,
          (view) => describeUnsyncedServers(view, [node]),
          () => `${node} replicates`,
        ),
      ];
    },
  }),
];

/** Lists the online members that are not promoted. Empty while no member is promoted. */
function listBackupNodes(view: LabView | null): readonly string[] {
  const promotedNodes = view === null ? [] : listPromotedNodes(view);
  if (view === null || promotedNodes.length === 0) return [];
  return view.members
    .filter(({ name, status }) => status === 'online' && !promotedNodes.includes(name))
    .map(({ name }) => name);
}

/**
 * A backup learns at its start whom to replicate from. The active server keeps running: after a restart of all servers,
 * their scores are equal, and Pacemaker can promote one that lacks writes.
 */
const restartBackupsStep = (controlNode: string, backups: readonly string[]): Step =>
  commandsStep(
    'restart',
    `Restart the ${plural(backups.length, 'backup', 'backups')} on ${formatList(backups)}`,
    [backups.map((node) => pcs(controlNode, `resource restart ${ovndbClone}`, node, '--wait=60'))],
    { timeout: 75_000 * backups.length },
  );
