import { LabError } from '../../../../../shared/errors.ts';
import { listed } from '../../../../../shared/text/sentences.ts';
import type { Parameter } from '../../../../../shared/model/request.ts';
import type { LabView } from '../../../../../shared/model/lab.ts';
import { isNumbered, roleOf } from '../../../../../shared/model/role-words.ts';
import type { Step } from '../../../../core/steps/step.ts';
import type { ActionRequest, NodeActionRequest } from '../../../../core/recipes/lab.ts';
import { nodeAction } from '../../../../core/recipes/recipe.ts';
import { commandsStep } from '../../../../core/recipes/commands.ts';
import { consentTo, forceParameter } from '../../../../core/recipes/losses.ts';
import type { OvnDatabase } from '../commands.ts';
import { isHeld } from '../../observe/sync/held.ts';
import { statusOf, missingBackup } from '../health-step.ts';
import { activeNodes, databaseIn } from '../server-state.ts';
import { replicaOn } from '../../../../core/recipes/promote-by-hand.ts';
import { answering, chosen, databaseParameter, otherNode, placeFor } from './guards.ts';
import { saveRoles, moveNorthd, follow, sourcesNow, activeAfter, stopNorthdStep } from './change.ts';
import { compareStep, holdWritesStep, saveRowsStep } from './keep-rows.ts';
import { refuseCutSource } from '../../../../core/recipes/across-cuts.ts';
import { ovsdbSync } from '../../traits.ts';

const sourceParameter: Parameter = {
  key: 'source',
  title: 'Source',
  help: 'The node to replicate from.',
  type: 'text',
  default: 'node-1',
  max: 20,
  required: true,
};

/** Makes an active server a backup of another. */
export const demoteAction = nodeAction({
  info: {
    id: 'demote',
    title: 'Demote NODE',
    help: 'Makes the active server on this node a backup of another. Its rows are replaced by those of the other. This repairs a split.',
    group: 'Roles',
    parameters: [sourceParameter, databaseParameter],
    loses: 'Clients no longer see the rows that only this server has. They are kept in a file on its node.',
  },
  check: checkSource,
  plan: (asked) => change(asked, true),
});

/** Makes a backup replicate from a different server. */
export const repointAction = nodeAction({
  info: {
    id: 'repoint',
    title: 'Change the source of NODE',
    help: 'Makes the backup on this node replicate from a different server. If that server is a backup too, it passes on only the rows that it has received.',
    group: 'Roles',
    parameters: [sourceParameter, databaseParameter, forceParameter],
  },
  check: checkSource,
  plan: (asked) => change(asked, false),
});

/**
 * The action may be planned before its nodes exist, so only the form of the name is checked.
 * @throws LabError 'input/unknown' with field `settings.source`
 */
function checkSource({ settings }: Pick<ActionRequest, 'settings'>): void {
  const name = String(settings[sourceParameter.key] ?? '').trim();
  const databases = ['nb', 'sb'].map((id) => ({ id, ...ovsdbSync }));
  if (isNumbered(name) || roleOf(name, databases) !== undefined) return;
  throw new LabError('input/unknown', `There is no node "${name.slice(0, 40)}".`, {
    field: `settings.${sourceParameter.key}`,
    fix: 'Use the name of a node, e.g. node-1, or a role, e.g. active.',
  });
}

function change(asked: NodeActionRequest, demotes: boolean): readonly Step[] {
  const { node } = asked;
  const source = placeFor(asked, otherNode(asked, 'source', node));
  const wanted = chosen(asked);
  const view = answering(asked, node, wanted);
  const which = wanted.filter((database) => (replicaOn(databaseIn(view, database), node)?.leads === true) === demotes);
  if (which.length === 0) {
    const titles = listed(wanted.map(({ short }) => short));
    throw new LabError('input/invalid', `${node} is not ${demotes ? 'active' : 'a backup'} for ${titles}.`, {
      field: 'node',
      fix: demotes ? 'Change its source instead.' : 'Demote it instead.',
    });
  }
  for (const database of which) refuseCutSource(view.name, databaseIn(view, database), node, source.node);
  if (demotes) refuseLast(view, node, which, source.node);
  if (demotes || which.some((database) => activeNodes(view, database).length === 0)) {
    answering(asked, source.node, which);
    refuseCircle(view, node, which, source.node);
  }
  const sources = { ...sourcesNow(asked, view, node), ...Object.fromEntries(which.map(({ id }) => [id, source])) };
  const active = activeAfter(asked, view, which, source);
  const leaves = demotes && which.some(({ id }) => id === 'nb');
  const northd = leaves && active !== null ? moveNorthd(view, active.nb, active.sb) : null;
  const stays = !leaves && active !== null && active.nb.node === node;
  const servers = which.map((database) => ({ node, database }));
  const settings = { source: source.node, database: String(asked.settings['database']) };
  // Without an active server, a backup can have the only copy of a write.
  const alone = servers.filter(
    ({ database }) => activeNodes(view, database).length === 0 || isHeld(replicaOn(databaseIn(view, database), node)),
  );
  return [
    ...(alone.length === 0
      ? []
      : [compareStep('compare', view, alone, source.node, consentTo('repoint', asked, settings))]),
    ...stopNorthdStep(northd?.stop ?? []),
    ...(demotes ? [holdWritesStep(servers), saveRowsStep(servers, source.node)] : []),
    commandsStep(
      demotes ? 'demote' : 'repoint',
      `Let ${node} replicate from ${source.node}`,
      [
        [
          ...which.flatMap((database) => follow(view, node, database, source)),
          saveRoles(node, sources, stays ? active : null),
        ],
      ],
      { noWayBack: { mustFinish: true } },
    ),
    ...(northd === null ? [] : [commandsStep('start-northd', `Start northd on ${active?.nb.node}`, [northd.start])]),
    {
      kind: 'wait',
      id: 'settled',
      title: `Wait until ${node} replicates from ${source.node}`,
      node,
      timeout: 30_000,
      unmet: (seen) => unmet(seen, node, which, source.node),
      script: statusOf(node),
    },
  ];
}

/**
 * @throws LabError 'input/invalid' with field `node` if no server would be active: all would replicate from each other
 *   and lose their rows
 */
function refuseLast(view: LabView, node: string, which: readonly OvnDatabase[], source: string): void {
  const last = which.filter((database) => activeNodes(view, database).every((name) => name === node));
  if (last.length === 0) return;
  throw new LabError(
    'input/invalid',
    `${node} is the only active server of ${listed(last.map(({ short }) => short))}.`,
    { field: 'node', fix: `Promote ${source} instead. ${node} then replicates from it.` },
  );
}

/**
 * @throws LabError 'input/invalid' with field `settings.source` if the source copies from this node: each would empty
 *   the other
 */
function refuseCircle(view: LabView, node: string, which: readonly OvnDatabase[], source: string): void {
  for (const database of which) {
    const above = new Set([source]);
    for (const one of above) above.add(replicaOn(databaseIn(view, database), one)?.sync?.node ?? one);
    if (!above.has(node)) continue;
    throw new LabError(
      'input/invalid',
      `${database.short} on ${source} replicates from ${node}, so both would lose all rows.`,
      {
        field: 'settings.source',
        fix: `Choose an active server, or promote ${source}.`,
      },
    );
  }
}

/** A backup of a backup never counts as in sync, so for that only the connection is checked. */
function unmet(view: LabView, node: string, which: readonly OvnDatabase[], source: string): string | null {
  for (const { id, short } of which) {
    const database = view.databases.find((one) => one.id === id);
    const replica = database?.replicas.find((one) => one.node === node);
    if (database === undefined || replica?.answers !== true) return `${short} on ${node} does not respond`;
    if (replica.leads !== false) return `${short} on ${node} is still active`;
    if (replica.sync?.node !== source) return `${short} on ${node} replicates from ${replica.sync?.from ?? 'nowhere'}`;
    const from = database.replicas.find((one) => one.node === source);
    if (from?.leads === true && from.answers && from.cut !== true) {
      const missing = missingBackup(database, node);
      if (missing !== null) return `${short} on ${node}: ${missing}`;
    }
  }
  return null;
}
