import { LabError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { NodeView } from '../../../shared/model/node.ts';
import { upgradeId } from '../../../shared/model/recipe.ts';
import type { LabRequest } from '../../../shared/model/request.ts';
import { listed, plural } from '../../../shared/text/sentences.ts';
import { tallyOf } from '../../../shared/verdict/quorum.ts';
import type { Step } from '../steps/step.ts';
import type { ActionRequest, NodeActionRequest } from './lab.ts';
import { forceParameter } from './losses.ts';
import { replicaOn } from './promote-by-hand.ts';
import { nodeAction, type RecipeAction } from './recipe.ts';
import { isRelease, usualOf, versionKey, versionOf, type NodeUpgrade, type Versions } from './versions.ts';

const versionsOn = ({ versions = {} }: NodeView) => Object.values(versions);

/** Whether a node is known to run anything of the current version. */
export const hasBegun = ({ current }: Versions, view: LabView | null): boolean =>
  view?.nodes.flatMap(versionsOn).some((version) => isRelease(version, current)) === true;

function olderNodes(versions: Versions, asked: ActionRequest): readonly string[] {
  if (versions.older !== undefined) return versions.older(asked);
  const isCurrent = (node: NodeView) =>
    versionsOn(node).length > 0 && versionsOn(node).every((version) => isRelease(version, versions.current));
  return (
    asked.view?.nodes.filter((node) => node.auxiliary === undefined && !isCurrent(node)).map(({ name }) => name) ?? []
  );
}

/**
 * The upgrades of single nodes that bring a whole lab to the current version.
 * @throws LabError 'input/invalid' if there are none
 */
export function upgradeOrder(versions: Versions, asked: ActionRequest): readonly NodeUpgrade[] {
  refuseCurrent(versions, asked.request);
  const leads = (node: string) =>
    asked.view?.databases.filter((one) => tallyOf(one).leaders.includes(node)).length ?? 0;
  const older = olderNodes(versions, asked).toSorted((a, b) => leads(a) - leads(b));
  const order = versions.order?.(asked, older) ?? older.map((node) => ({ node }));
  if (order.length > 0) return order;
  throw new LabError('input/invalid', `All nodes already have ${versions.current}.`, { field: 'lab' });
}

function refuseCurrent(versions: Versions, request: LabRequest): void {
  if (versionOf(versions, request) === 'previous') return;
  throw new LabError('input/invalid', `${request.name} was deployed with the current version, ${versions.current}.`, {
    field: 'lab',
    fix: `Deploy a lab with the previous one, on Home or with \`quorate deploy ${request.recipe} --set ${versionKey}=previous\``,
  });
}

/** Moves one node to the current version. */
export const upgradeAction = (versions: Versions): RecipeAction =>
  nodeAction({
    info: {
      id: upgradeId,
      title: `Upgrade ${versions.product} on NODE`,
      help: versions.help,
      group: 'Upgrade',
      forAll: 'Without a node, all are upgraded in the documented order, while a client on each writes.',
      parameters: [
        ...(versions.parameters ?? []),
        { ...forceParameter, help: 'Continue even if other members do not respond, or writes would be lost.' },
      ],
      loses: 'The option to downgrade: the older version may not read the upgraded data.',
      ...(usualOf(versions) === 'current' ? { where: { setting: versionKey, is: 'previous' } } : {}),
    },
    check: ({ request }) => refuseCurrent(versions, request),
    caution: (asked) => versions.caution?.(asked, olderNodes(versions, asked)) ?? null,
    plan: (asked) => {
      const { node, again } = asked;
      const older = olderNodes(versions, asked);
      if (again !== true && !older.includes(node) && versions.isUnfinished?.(asked) !== true)
        throw new LabError('input/invalid', `${node} already has ${versions.product} ${versions.current}.`, {
          field: 'node',
        });
      return versions.steps(asked, older);
    },
  });

/**
 * For an upgrade in a running node, whose servers restart.
 * @throws LabError 'input/invalid' if it does not run; without `force`, also if the others could not go on meanwhile
 */
export function refuseRestart({ view, node, settings, again }: NodeActionRequest): void {
  if (view?.nodes.find(({ name }) => name === node)?.state !== 'running')
    throw new LabError('input/invalid', `${node} is not running.`, { field: 'node', fix: 'Start it first.' });
  if (again === true || settings[forceParameter.key] === true) return;
  const copies = view.databases
    .filter((one) => (replicaOn(one, node)?.kind ?? 'none') !== 'none')
    .flatMap(({ replicas }) => replicas);
  const away = [
    ...new Set(copies.filter((one) => one.node !== node && one.kind !== 'none' && !one.answers).map((one) => one.node)),
  ];
  if (away.length === 0) return;
  throw new LabError(
    'input/invalid',
    `${listed(away)} ${plural(away.length, 'does', 'do')} not respond, so writes could stop while ${node} restarts.`,
    {
      field: 'settings.force',
      fix: `Repair ${listed(away)} first. To upgrade ${node} anyway, turn on Force (\`--set force=true\`).`,
    },
  );
}

/**
 * Waits until programs of a node report the current version, and its servers work as they did.
 * @param programs by default all
 */
export function upgradedStep(
  { view: before, node }: NodeActionRequest,
  current: string,
  programs?: readonly string[],
): Step {
  const unmet = (view: LabView): string | null => {
    const seen = view.nodes.find(({ name }) => name === node)?.versions ?? {};
    const names = programs ?? Object.keys(seen);
    if (names.length === 0) return `${node} has not told its version yet`;
    const old = names.find((name) => !isRelease(seen[name], current));
    if (old !== undefined)
      return `${old} ${seen[old] === undefined ? 'does not respond yet' : `still has ${seen[old]}`}`;
    for (const database of view.databases) {
      const was = before?.databases.find(({ id }) => id === database.id);
      if (was === undefined || tallyOf(was).state !== 'quorum' || replicaOn(was, node)?.answers !== true) continue;
      const own = replicaOn(database, node);
      const works = own?.answers === true && own.connected !== false && !['candidate', 'joining'].includes(own.kind);
      if (!works) return `${database.short} does not work on ${node} yet`;
      if (tallyOf(database).state !== 'quorum') return `${database.short} takes no writes yet`;
    }
    return null;
  };
  return {
    kind: 'wait',
    id: 'upgraded',
    title: `Wait until ${node} works with ${current}`,
    node,
    timeout: 120_000,
    unmet,
    script: [],
  };
}
