import { LabError } from '../../../../../shared/errors.ts';
import type { LabView } from '../../../../../shared/model/lab.ts';
import type { Parameter } from '../../../../../shared/model/request.ts';
import type { ActionRequest } from '../../../../core/recipes/lab.ts';
import { databases, type OvnDatabase, type Server } from '../commands.ts';
import { databaseIn, places, viewOf } from '../server-state.ts';
import { responds } from '../../../../core/recipes/promote-by-hand.ts';
import { nodeInSetting } from '../../../../core/recipes/node-in-setting.ts';

/** The databases that an action changes. */
export const databaseParameter: Parameter = {
  key: 'database',
  title: 'Database',
  help: 'Each of the two databases has its own active server.',
  type: 'choice',
  default: 'both',
  choices: [
    { value: 'both', title: 'OVN NB and OVN SB' },
    { value: 'nb', title: 'OVN NB' },
    { value: 'sb', title: 'OVN SB' },
  ],
};

export function chosen({ settings }: Pick<ActionRequest, 'settings'>): readonly OvnDatabase[] {
  const asked = settings['database'] ?? 'both';
  return databases.filter(({ id }) => asked === 'both' || asked === id);
}

export function placeFor(asked: Pick<ActionRequest, 'subnets'>, node: string): Server {
  const [place] = places([node], asked.subnets);
  if (place === undefined) throw new LabError('internal', 'The node has no address.');
  return place;
}

/**
 * Another node by its name or role, from a setting.
 * @throws LabError 'input/unknown' | 'input/invalid' with field `settings.KEY`
 */
export function otherNode(asked: ActionRequest, key: string, node: string): string {
  const field = `settings.${key}`;
  const name = nodeInSetting(asked, key, [node]);
  if (name === node) throw new LabError('input/invalid', `${node} cannot follow itself.`, { field });
  return name;
}

/**
 * The view of the lab, if the servers of a node respond, so that they can execute commands.
 * @throws LabError 'node/not-running' with field `node` if they do not
 */
export function answering(asked: ActionRequest, node: string, which: readonly OvnDatabase[]): LabView {
  const view = viewOf(asked);
  const silent = which.filter((database) => !responds(databaseIn(view, database), node));
  if (silent.length === 0) return view;
  const servers = silent.map(({ short }) => short).join(' and ');
  throw new LabError('node/not-running', `${servers} on ${node} does not respond.`, {
    field: 'node',
    fix: `Start the servers of ${node}.`,
  });
}
