import type { NodeCommand, Operator, Step } from '../../core/steps/step.ts';
import { formatList } from '../../../shared/text/sentences.ts';
import { nodeCommand } from '../../core/recipes/commands.ts';
import type { DataLoss } from '../../core/recipes/guard/replica-comparer.ts';
import { buildGuardSteps, fallbackComparer } from '../../core/recipes/guard/guard.ts';
import { guardNodeLocalEntities } from '../../core/recipes/guard/node-local-entities.ts';
import { tryRead } from '../../lib/try-read.ts';
import { getRemovalConsent } from '../../core/recipes/losses.ts';
import type { LabContext } from '../../core/recipes/lab.ts';
import type { LxdDialect } from './dialect.ts';
import { resetWouldEraseMessage } from './explain.ts';
import type { RemovalRequest } from '../../core/recipes/lab.ts';

/** The kinds of entities whose data is not replicated, and so exists only on one member. */
export const memberLocalKinds = ['instance', 'custom volume'] as const;

/** Returns a shell command that prints the directory of each instance and custom volume of a node. */
const buildListLocalDataScript = ({ dataFolder }: LxdDialect) =>
  `ls -d ${dataFolder}/containers/* ${dataFolder}/virtual-machines/* ${dataFolder}/storage-pools/*/custom/* 2>/dev/null`;

/**
 * Builds a command that fails if the node has instances or volumes, because a reset would erase them. A join creates
 * none, so such a node was a member before, or was used on its own.
 */
export const failIfNodeHasLocalData = (dialect: LxdDialect, node: string): NodeCommand =>
  nodeCommand(
    node,
    'sh',
    '-c',
    `if ${buildListLocalDataScript(dialect)} | grep .; then echo '${resetWouldEraseMessage}'; exit 1; fi`,
  );

/**
 * Returns the guard steps that protect a node's instances and custom volumes before the node is removed or wiped.
 * Quorate removes a stopped member with the product's own `--force`, which would silently drop its instances.
 * @param inventory `known` if the cluster's database lists what the node has. With `unknown`, the node's files are
 *   inspected
 * @throws LabError 'input/invalid' if something would or may be lost and `force` is not set
 */
export function guardLocalData(
  dialect: LxdDialect,
  removal: LabContext & RemovalRequest,
  inventory: 'known' | 'unknown',
  consent = getRemovalConsent(removal),
): readonly Step[] {
  const { node, resources } = removal;
  if (inventory === 'known')
    return guardNodeLocalEntities(removal, memberLocalKinds, consent, 'Move them to another member, or delete them.');
  const isRunning = resources.nodes.some((container) => container.node === node && container.state === 'running');
  const findLoss = async (operator: Operator): Promise<DataLoss | null> => {
    const listLocalData = isRunning ? listOnRunningNode : listOnStoppedNode;
    const names = await tryRead(listLocalData(operator, dialect, node));
    const areFilesUnreadable = names === undefined;
    if (areFilesUnreadable)
      return {
        description: `The files of ${node} cannot be read, so it is unknown whether it has instances`,
        advice: `Bring ${node} back first.`,
      };
    if (names.length === 0) return null;
    return { description: `${node} has the only copy of ${formatList(names)}`, advice: 'Copy what you need first.' };
  };
  return buildGuardSteps('stored', {
    changes: [{ kind: 'remove', node }],
    // The guard compares no replicas here. It only looks for data that exists on this node alone.
    comparer: { ...fallbackComparer, findNodeLocalData: findLoss },
    consent,
  });
}

async function listOnRunningNode(operator: Operator, dialect: LxdDialect, node: string): Promise<readonly string[]> {
  const { stdout } = await operator.attempt(nodeCommand(node, 'sh', '-c', buildListLocalDataScript(dialect)));
  // The last part of each path is the name.
  return stdout.split('\n').flatMap((path) => /[^/]+$/.exec(path) ?? []);
}

/**
 * Lists the instances and volumes of a node that is not running, by reading its files through the engine. This is
 * slower than running a command, because an engine may transfer whole pools to list them.
 */
async function listOnStoppedNode(
  operator: Operator,
  { dataFolder }: LxdDialect,
  node: string,
): Promise<readonly string[]> {
  const listDirectory = async (path: string) => (await operator.listFolder(node, `${dataFolder}/${path}`)) ?? [];
  const names = [...(await listDirectory('containers')), ...(await listDirectory('virtual-machines'))];
  for (const pool of await listDirectory('storage-pools'))
    names.push(...(await listDirectory(`storage-pools/${pool}/custom`)));
  return names;
}
