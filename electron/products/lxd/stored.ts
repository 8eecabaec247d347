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

/** The kinds of entities that exist only on their member. */
export const storedKinds = ['instance', 'custom volume'] as const;

/** Prints the folder of each instance and custom volume of a node. */
const listStored = ({ folder }: Dialect) =>
  `ls -d ${folder}/containers/* ${folder}/virtual-machines/* ${folder}/storage-pools/*/custom/* 2>/dev/null`;

/**
 * Fails for a node that must not be reset. A join creates no instances or volumes: a node that has some was a member
 * before, or was used on its own.
 */
export const refuseWithStored = (dialect: Dialect, node: string): NodeCommand =>
  on(node, 'sh', '-c', `if ${listStored(dialect)} | grep .; then echo '${wouldErase}'; exit 1; fi`);

/**
 * Before a node is removed. A member that is not running is removed with the product's own `--force`, which drops its
 * instances without a word.
 * @param inventory whether the cluster's database says what the node has
 * @throws LabError 'input/invalid' if something would be lost, or may be, without `force`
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
  const runs = found.nodes.some((one) => one.node === node && one.state === 'running');
  const stored = async (operator: Operator): Promise<Loss | null> => {
    const names = await ifReadable((runs ? askStored : readStored)(operator, dialect, node));
    if (names === undefined)
      return {
        what: `The files of ${node} cannot be read, so it is unknown whether it has instances`,
        instead: `Bring ${node} back first.`,
      };
    if (names.length === 0) return null;
    return { what: `${node} has the only copy of ${listed(names)}`, instead: 'Copy what you need first.' };
  };
  return guardSteps('stored', { changes: [{ does: 'remove', node }], copies: { ...uncompared, stored }, consent });
}

async function askStored(operator: Operator, dialect: Dialect, node: string): Promise<readonly string[]> {
  const { stdout } = await operator.attempt(on(node, 'sh', '-c', listStored(dialect)));
  return stdout.split('\n').flatMap((path) => /[^/]+$/.exec(path) ?? []);
}

/** Slower, since an engine may send whole pools to list them. */
async function readStored(operator: Operator, { folder }: Dialect, node: string): Promise<readonly string[]> {
  const namesIn = async (path: string) => (await operator.names(node, `${folder}/${path}`)) ?? [];
  const names = [...(await namesIn('containers')), ...(await namesIn('virtual-machines'))];
  for (const pool of await namesIn('storage-pools')) names.push(...(await namesIn(`storage-pools/${pool}/custom`)));
  return names;
}
