import type { NodeCommand, Operator, Step } from '../../core/steps/step.ts';
import { listed } from '../../../shared/text/sentences.ts';
import { on } from '../../core/recipes/commands.ts';
import type { Loss } from '../../core/recipes/guard/copies.ts';
import { guardSteps, uncompared } from '../../core/recipes/guard/guard.ts';
import { giveUpStored } from '../../core/recipes/guard/stored.ts';
import { consentToRemove, ifReadable } from '../../core/recipes/losses.ts';
import type { Lab } from '../../core/recipes/lab.ts';
import type { Dialect } from './dialect.ts';
import { wouldErase } from './explain.ts';
import type { Leaving } from '../../core/recipes/lab.ts';

/** The kinds of entities whose data is not replicated, and so exists only on one member. */
export const storedKinds = ['instance', 'custom volume'] as const;

/** Returns a shell command that prints the directory of each instance and custom volume of a node. */
const listLocalDataScript = ({ folder }: Dialect) =>
  `ls -d ${folder}/containers/* ${folder}/virtual-machines/* ${folder}/storage-pools/*/custom/* 2>/dev/null`;

/**
 * Builds a command that fails if the node has instances or volumes and so must not be reset. A join creates none: a
 * node that has some was a member before, or was used on its own.
 */
export const refuseWithStored = (dialect: Dialect, node: string): NodeCommand =>
  on(node, 'sh', '-c', `if ${listLocalDataScript(dialect)} | grep .; then echo '${wouldErase}'; exit 1; fi`);

/**
 * Returns the guard steps that protect a node's instances and custom volumes before the node is removed or wiped. A
 * member that is not running is removed with the product's own `--force`, which silently drops its instances.
 * @param inventory 'known' if the cluster's database lists what the node has; with 'unknown', the node's files are
 *   inspected
 * @throws LabError 'input/invalid' if something would or may be lost and `force` is not set
 */
export function keepStored(
  dialect: Dialect,
  lab: Lab & Leaving,
  inventory: 'known' | 'unknown',
  consent = consentToRemove(lab),
): readonly Step[] {
  const { node, found } = lab;
  if (inventory === 'known')
    return giveUpStored(lab, storedKinds, consent, 'Move them to another member, or delete them.');
  const isRunning = found.nodes.some((one) => one.node === node && one.state === 'running');
  const findLoss = async (operator: Operator): Promise<Loss | null> => {
    const names = await ifReadable((isRunning ? listOnRunningNode : listOnStoppedNode)(operator, dialect, node));
    if (names === undefined)
      return {
        what: `The files of ${node} cannot be read, so it is unknown whether it has instances`,
        instead: `Bring ${node} back first.`,
      };
    if (names.length === 0) return null;
    return { what: `${node} has the only copy of ${listed(names)}`, instead: 'Copy what you need first.' };
  };
  return guardSteps('stored', {
    changes: [{ does: 'remove', node }],
    copies: { ...uncompared, stored: findLoss },
    consent,
  });
}

async function listOnRunningNode(operator: Operator, dialect: Dialect, node: string): Promise<readonly string[]> {
  const { stdout } = await operator.attempt(on(node, 'sh', '-c', listLocalDataScript(dialect)));
  return stdout.split('\n').flatMap((path) => /[^/]+$/.exec(path) ?? []);
}

/**
 * Lists the instances and volumes of a node that is not running, by reading its files through the engine. This is
 * slower than running a command, because an engine may transfer whole pools to list them.
 */
async function listOnStoppedNode(operator: Operator, { folder }: Dialect, node: string): Promise<readonly string[]> {
  const listDirectory = async (path: string) => (await operator.names(node, `${folder}/${path}`)) ?? [];
  const names = [...(await listDirectory('containers')), ...(await listDirectory('virtual-machines'))];
  for (const pool of await listDirectory('storage-pools'))
    names.push(...(await listDirectory(`storage-pools/${pool}/custom`)));
  return names;
}
