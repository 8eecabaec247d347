import { LabError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { listed } from '../../../../shared/text/sentences.ts';
import { keepsQuorum } from '../../../../shared/verdict/resizing.ts';
import type { NodeCommand, StepOf } from '../../../core/steps/step.ts';
import type { ActionRequest, NodeActionRequest } from '../../../core/recipes/lab.ts';
import { nodeAction, type RecipeAction } from '../../../core/recipes/recipe.ts';
import { commandsStep, on } from '../../../core/recipes/commands.ts';
import { client } from '../commands.ts';
import type { Dialect } from '../dialect.ts';
import { byNode, memberOn } from '../members.ts';
import { databaseOf, knownQuorum, peerOf, quorumIn, undoneBy } from './facts.ts';
import { startAgain, stopOrKill } from './daemon.ts';

/**
 * Milliseconds until the roles are final. With an offline threshold of 20 s, LXD 5.0 replaced a killed voter after 28
 * to 31 s.
 */
const rolesTimeout = 150_000;

/** Sets failure domains, and shows their effect on database roles. */
export function roleActions(dialect: Dialect): readonly RecipeAction[] {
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
      check: (lab) => void domainFrom(lab),
      plan: (lab) => {
        const { node } = lab;
        const peer = peerOf(lab);
        return [
          commandsStep('edit', `Set the failure domain of ${node}`, [
            editDomain(dialect, peer, memberOn(lab.view, node), domainFrom(lab)),
          ]),
          commandsStep('list', 'List the members', [[client(dialect, peer, 'cluster', 'list')]]),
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
      plan: (lab) => moveRole(dialect, lab),
    }),
  ];
}

/** `show | sed | edit`, as in the documentation, because LXD 5.0 has no command that sets one property. */
function editDomain(dialect: Dialect, peer: string, member: string, domain: string): readonly NodeCommand[] {
  const capture = (name: string) => ({ name, secret: false });
  return [
    { ...client(dialect, peer, 'cluster', 'show', member), capture: capture('member') },
    {
      ...on(peer, 'sed', `s/^failure_domain: .*/failure_domain: "${domain}"/`),
      stdin: [{ captured: 'member' }],
      capture: capture('edited'),
    },
    { ...client(dialect, peer, 'cluster', 'edit', member), stdin: [{ captured: 'edited' }] },
  ];
}

/** Only characters that have no special meaning in `sed` and YAML. @throws LabError 'input/invalid' */
function domainFrom({ settings }: Pick<ActionRequest, 'settings'>): string {
  const domain = String(settings.domain ?? '').trim();
  if (/^[A-Za-z0-9][A-Za-z0-9._-]*$/.test(domain)) return domain;
  throw new LabError('input/invalid', `"${domain}" is not a valid failure domain.`, {
    field: 'settings.domain',
    fix: 'Use letters, digits, dots, hyphens and underscores, e.g. rack-1',
  });
}

function moveRole(dialect: Dialect, lab: NodeActionRequest) {
  const { node } = lab;
  const peer = peerOf(lab, node);
  const { view } = lab;
  const quorum = knownQuorum(lab, dialect);
  const before = votersIn(view);
  if (!before.includes(node)) {
    throw new LabError('input/invalid', `${node} has no vote that another member could take over.`, {
      field: 'node',
      ...(before.length === 0 ? {} : { fix: `Choose one of the voters: ${before.join(', ')}.` }),
    });
  }
  if (!keepsQuorum(quorum, [node])) {
    throw new LabError('input/invalid', `Without ${node} there is no majority, so its role cannot move.`, {
      field: 'node',
      fix: 'Add members, or start those that are down.',
    });
  }
  const list = client(dialect, peer, 'cluster', 'list');
  return [
    commandsStep('before', 'List the members', [[list]]),
    commandsStep('stop', `Stop ${node}`, [stopOrKill(dialect, node, lab.settings.how === 'kill')], {
      ...undoneBy(startAgain(dialect, node)),
    }),
    settled(lab, node, before, list),
    commandsStep('after', 'List the members', [[list]]),
  ];
}

/** Waits until another member has taken over the vote, if there is one without a vote. */
function settled(lab: ActionRequest, node: string, before: readonly string[], list: NodeCommand): StepOf<'wait'> {
  const { found, view } = lab;
  const others = found.nodes.filter((one) => one.state === 'running' && one.node !== node).map((one) => one.node);
  const free = others.filter((other) => !before.includes(other));
  const domain = domainOf(view, node);
  const pickedIn = (now: LabView) => votersIn(now).filter((one) => one !== node && !before.includes(one));
  return {
    kind: 'wait',
    id: 'settled',
    title: `Wait until another member takes over the vote of ${node}`,
    node,
    timeout: rolesTimeout,
    unmet: (now) => {
      const leader = quorumIn(now)?.leader ?? null;
      if (leader === null || leader === node) return 'no other member leads yet';
      if (free.length === 0 || pickedIn(now).length > 0) return null;
      return `${free.join(', ')} ${free.length === 1 ? 'has' : 'have'} no vote yet`;
    },
    tells: (now) => {
      const picked = pickedIn(now);
      if (picked.length === 0)
        return `No member could take over the vote of ${node}: ${listed(others)} already had one`;
      return picked
        .map((one) => {
          const its = domainOf(now, one) ?? domainOf(view, one);
          if (its === null || domain === null) return `${one} took over the vote of ${node}`;
          return its === domain
            ? `${one} took over the vote of ${node}, in the same failure domain (${its})`
            : `${one} took over the vote of ${node}, in another failure domain (${its} instead of ${domain})`;
        })
        .join('; ');
    },
    script: [list],
  };
}

function votersIn(view: LabView | null): readonly string[] {
  const replicas = databaseOf(view)?.replicas ?? [];
  return replicas.filter(({ answers, votes }) => answers && votes === true).map(({ node }) => node);
}

function domainOf(view: LabView | null, node: string): string | null {
  const members = view === null ? [] : byNode(view).members;
  return members.find(({ name }) => name === node)?.failureDomain ?? null;
}
