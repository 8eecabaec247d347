import { LabError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import { keepsQuorum } from '../../../../shared/verdict/resizing.ts';
import type { NodeCommand, StepOf } from '../../../core/steps/step.ts';
import type { ActionRequest, NodeActionRequest } from '../../../core/recipes/lab.ts';
import { nodeAction, type RecipeAction } from '../../../core/recipes/recipe.ts';
import { commandsStep } from '../../../core/recipes/commands.ts';
import { lxdClientCommand } from '../commands.ts';
import { getLabDialect, type LxdLabDialect } from '../daemon-commands.ts';
import type { LxdDialect } from '../dialect.ts';
import { withMembersNamedByNode, getMemberName } from '../members.ts';
import {
  findDqliteDatabase,
  requireKnownQuorum,
  chooseCommandNode,
  findDqliteQuorum,
  withUndoCommands,
} from './action-helpers.ts';
import { startLxdDaemon, stopOrKillDaemon } from './daemon.ts';
import { buildEditDomainCommands } from '../zones.ts';

/**
 * How long to wait until the database roles are reassigned. With an offline threshold of 20 s, LXD 5.0 replaced a
 * killed voter after 28 to 31 s.
 */
const rolesTimeoutMs = 150_000;

/**
 * Returns two actions about database roles. The first sets a member's failure domain, a name for members that are
 * likely to fail together, such as a rack. The second stops a voter, to show which member takes over its vote.
 */
export function roleActions(dialect: LxdDialect): readonly RecipeAction[] {
  return [
    nodeAction({
      info: {
        id: 'failure-domain',
        title: 'Set the failure domain of NODE',
        help: 'Tells the cluster which members are likely to fail together, e.g. because they are in the same rack. If a member loses its database role, another one in the same failure domain is preferred.',
        group: 'Roles',
        parameters: [
          {
            key: 'domain',
            title: 'Failure domain',
            help: 'Letters, digits, dots, hyphens and underscores, e.g. rack-1.',
            type: 'text',
            default: 'rack-1',
            max: 63,
            required: true,
          },
        ],
      },
      check: (actionRequest) => void readDomainSetting(actionRequest),
      plan: (actionRequest) => {
        const { node } = actionRequest;
        const commandNode = chooseCommandNode(actionRequest);
        return [
          commandsStep('edit', `Set the failure domain of ${node}`, [
            buildEditDomainCommands(
              dialect,
              commandNode,
              getMemberName(actionRequest.view, node),
              readDomainSetting(actionRequest),
            ),
          ]),
          commandsStep('list', 'List the members', [[lxdClientCommand(dialect, commandNode, 'cluster', 'list')]]),
        ];
      },
    }),
    nodeAction({
      info: {
        id: 'move-role',
        title: 'Test role handover of NODE',
        help: 'Stops the daemon and shows which member takes over its vote, and whether that one is in the same failure domain. The daemon stays stopped until you start it again.',
        group: 'Roles',
        parameters: [
          {
            key: 'how',
            title: 'How to stop it',
            help: 'A stopped daemon hands over its vote immediately. A killed one is replaced after the offline threshold.',
            type: 'choice',
            default: 'stop',
            choices: [
              { value: 'stop', title: 'Stop (SIGTERM)' },
              { value: 'kill', title: 'Kill (SIGKILL)' },
            ],
          },
        ],
      },
      plan: (actionRequest) => planRoleHandover(getLabDialect(dialect, actionRequest), actionRequest),
    }),
  ];
}

/**
 * Reads the setting `domain`, which may only have characters without a special meaning in `sed` and YAML.
 * @throws LabError 'input/invalid'
 */
function readDomainSetting({ settings }: Pick<ActionRequest, 'settings'>): string {
  const domain = String(settings.domain ?? '').trim();
  if (/^[A-Za-z0-9][A-Za-z0-9._-]*$/.test(domain)) return domain;
  throw new LabError('input/invalid', `"${domain}" is not a valid failure domain.`, {
    field: 'settings.domain',
    fix: 'Use letters, digits, dots, hyphens and underscores, e.g. rack-1',
  });
}

/**
 * Plans stopping a voter, and waiting until another member has its vote. Refuses a non-voter, and a voter that the
 * majority needs.
 */
function planRoleHandover(dialect: LxdLabDialect, actionRequest: NodeActionRequest) {
  const { node } = actionRequest;
  const commandNode = chooseCommandNode(actionRequest, node);
  const { view } = actionRequest;
  const quorum = requireKnownQuorum(actionRequest, dialect);
  const votersBefore = listVoters(view);
  if (!votersBefore.includes(node)) {
    throw new LabError('input/invalid', `${node} has no vote that another member could take over.`, {
      field: 'node',
      ...(votersBefore.length === 0 ? {} : { fix: `Choose one of the voters: ${votersBefore.join(', ')}.` }),
    });
  }
  if (!keepsQuorum(quorum, [node])) {
    throw new LabError('input/invalid', `Without ${node} there is no majority, so its role cannot move.`, {
      field: 'node',
      fix: 'Add members, or start those that are down.',
    });
  }
  const listCommand = lxdClientCommand(dialect, commandNode, 'cluster', 'list');
  return [
    commandsStep('before', 'List the members', [[listCommand]]),
    commandsStep('stop', `Stop ${node}`, [stopOrKillDaemon(dialect, node, actionRequest.settings.how === 'kill')], {
      ...withUndoCommands(startLxdDaemon(dialect, node)),
    }),
    voteTakeoverStep(actionRequest, node, votersBefore, listCommand),
    commandsStep('after', 'List the members', [[listCommand]]),
  ];
}

/**
 * Returns the step that waits until a member other than `node` leads. If a non-voter is running, the step also waits
 * until the vote of `node` has been taken over.
 */
function voteTakeoverStep(
  actionRequest: ActionRequest,
  node: string,
  votersBefore: readonly string[],
  listCommand: NodeCommand,
): StepOf<'wait'> {
  const { resources, view } = actionRequest;
  const otherRunningNodes = resources.nodes
    .filter((container) => container.state === 'running' && container.node !== node)
    .map((container) => container.node);
  const nonVoters = otherRunningNodes.filter((other) => !votersBefore.includes(other));
  const oldVoterDomain = findFailureDomain(view, node);
  const listNewVoters = (currentView: LabView) =>
    listVoters(currentView).filter((voter) => voter !== node && !votersBefore.includes(voter));
  return {
    kind: 'wait',
    id: 'settled',
    title: `Wait until another member takes over the vote of ${node}`,
    node,
    timeout: rolesTimeoutMs,
    unmet: (currentView) => {
      const leader = findDqliteQuorum(currentView)?.leader ?? null;
      if (leader === null || leader === node) return 'no other member leads yet';
      const canVoteMove = nonVoters.length > 0;
      if (!canVoteMove || listNewVoters(currentView).length > 0) return null;
      return `${nonVoters.join(', ')} ${nonVoters.length === 1 ? 'has' : 'have'} no vote yet`;
    },
    describeResult: (currentView) => {
      const newVoters = listNewVoters(currentView);
      if (newVoters.length === 0)
        return `No member could take over the vote of ${node}: ${formatList(otherRunningNodes)} already had one`;
      return newVoters
        .map((newVoter) => {
          const newVoterDomain = findFailureDomain(currentView, newVoter) ?? findFailureDomain(view, newVoter);
          if (newVoterDomain === null || oldVoterDomain === null) return `${newVoter} took over the vote of ${node}`;
          return newVoterDomain === oldVoterDomain
            ? `${newVoter} took over the vote of ${node}, in the same failure domain (${newVoterDomain})`
            : `${newVoter} took over the vote of ${node}, in another failure domain (${newVoterDomain} instead of ${oldVoterDomain})`;
        })
        .join('; ');
    },
    exportedCommands: [listCommand],
  };
}

function listVoters(view: LabView | null): readonly string[] {
  const replicas = findDqliteDatabase(view)?.replicas ?? [];
  return replicas.filter(({ answers, votes }) => answers && votes === true).map(({ node }) => node);
}

function findFailureDomain(view: LabView | null, node: string): string | null {
  const members = view === null ? [] : withMembersNamedByNode(view).members;
  return members.find(({ name }) => name === node)?.failureDomain ?? null;
}
