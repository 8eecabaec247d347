import { LabError } from '../../../../shared/errors.ts';
import { quorumOf } from '../../../../shared/quorum.ts';
import { listed } from '../../../../shared/sentences.ts';
import type { LabView } from '../../../../shared/lab.ts';
import type { Step } from '../../../flows/step.ts';
import { commandsStep } from '../../commands.ts';
import type { FlowRequest, RecipeFlow } from '../../recipe.ts';
import { follow, promoteServer, rewindTo, startServer, stopServer } from '../commands.ts';
import { steps } from '../deploy.ts';
import { missingStandby, status } from '../health.ts';
import { hostOf, replicaOn, responds } from '../present.ts';
import { nodeOf, respondingDatabase } from './asked.ts';

/** Makes a standby the primary by hand. Nothing does it automatically. */
export const promoteFlow: RecipeFlow = {
  info: {
    id: 'promote',
    title: 'Promote',
    help: 'The standby on this node becomes the primary, on a new timeline. If the old primary responds, it is stopped first, so that this standby gets everything, and then becomes a standby. All others follow the new primary.',
    group: 'Roles',
    on: 'node',
    parameters: [
      {
        key: 'others',
        title: 'Let the others follow it',
        help: 'If not, they are not changed. A primary that responds stays one, which is a split.',
        type: 'boolean',
        default: true,
      },
    ],
    loses: 'Writes that only a primary which does not respond has.',
  },
  plan,
};

function plan(asked: FlowRequest): readonly Step[] {
  const node = nodeOf(asked);
  const database = respondingDatabase(asked, node);
  if (replicaOn(database, node)?.leads === true)
    throw new LabError('input/invalid', `${node} is already a primary.`, { field: 'node' });
  const host = hostOf(asked, node);
  const others =
    asked.settings['others'] === true
      ? database.replicas.map((one) => one.node).filter((one) => one !== node && responds(database, one))
      : [];
  const { leaders } = quorumOf(database);
  const [old, standbys] = [
    others.filter((one) => leaders.includes(one)),
    others.filter((one) => !leaders.includes(one)),
  ];
  return [
    ...steps(
      commandsStep(
        'stop',
        `Stop the primary on ${listed(old)}`,
        old.map((one) => [stopServer(one)]),
      ),
      commandsStep('promote', `Promote ${node}`, [[promoteServer(node)]]),
      commandsStep('follow', `Let ${listed(others)} follow ${node}`, [
        ...standbys.map((one) => [follow(one, host)]),
        ...old.map((one) => [rewindTo(one, host), startServer(one)]),
      ]),
    ),
    {
      kind: 'wait',
      id: 'settled',
      title: others.length === 0 ? `Wait until ${node} accepts writes` : `Wait until the others follow ${node}`,
      timeout: 60_000,
      unmet: (view) => unmet(view, node, others),
      tells: (view) => tell(view, node),
      script: [status(node)],
    },
  ];
}

function unmet({ databases }: LabView, node: string, others: readonly string[]): string | null {
  const database = databases.find(({ protocol }) => protocol === 'postgres-stream');
  if (database === undefined || !quorumOf(database).leaders.includes(node)) return `${node} is still a standby`;
  for (const other of others) {
    if (replicaOn(database, other)?.cut === true) continue;
    const missing = missingStandby(database, other);
    if (missing !== null) return `${other}: ${missing}`;
  }
  return null;
}

/** The result in words. A server that did not respond comes back in its old role. */
function tell({ databases }: LabView, node: string): string {
  const database = databases.find(({ protocol }) => protocol === 'postgres-stream');
  const timeline = database === undefined ? null : (replicaOn(database, node)?.term ?? null);
  const done = `${node} is the primary${timeline === null ? '' : ` on timeline ${timeline}`}.`;
  const split = database === undefined ? [] : quorumOf(database).leaders.filter((one) => one !== node);
  if (split.length > 0) return `${done} ${listed(split)} still accepts writes, which is a split.`;
  const silent = (database?.replicas ?? []).filter((one) => one.node !== node && !one.answers).map((one) => one.node);
  return silent.length === 0
    ? done
    : `${done} ${listed(silent)} did not respond. When the old primary is back, make it a standby.`;
}
