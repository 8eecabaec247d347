import { isNumbered } from '../../../shared/model/role-words.ts';
import { nodesMeant } from '../../../shared/rpc/nodes-meant.ts';
import type { FoundNode } from '../../engines/found.ts';
import { nodesOfLab, runningNodeOf } from '../../engines/nodes/running-node.ts';
import { needEngine, note, type Cli, type EngineCli } from '../cli.ts';

/**
 * Resolves node arguments, which are names or roles such as `leader`, to node names. Prints to stderr which node each
 * role resolved to.
 * @param port if a database has this port, the roles refer to that database
 * @throws LabError 'input/*' | 'engine/*'
 */
export async function namedNodes(
  cli: Cli,
  lab: string,
  nodeArgs: readonly string[],
  port?: number,
): Promise<readonly string[]> {
  if (nodeArgs.every(isNumbered)) return nodeArgs;
  await needEngine(cli);
  return nodesMeant(cli.client, { lab, words: [...nodeArgs], port }, (sentence) => note(cli, sentence), cli.signal);
}

/** Resolves one node argument, a name or a role, to a node name. Returns undefined if the argument is missing. */
export async function namedNode<Arg extends string | undefined>(
  cli: Cli,
  lab: string,
  nodeArg: Arg,
): Promise<string | Arg> {
  return nodeArg === undefined ? nodeArg : ((await namedNodes(cli, lab, [nodeArg]))[0] ?? nodeArg);
}

/**
 * Resolves a node argument to a running node, for commands that attach to a node's streams and have only the engine. A
 * backend is started only if the argument is a role.
 * @throws LabError 'input/*' | 'node/not-running' | 'engine/*'
 */
export async function runningNode(
  { engine, withBackend }: Pick<EngineCli, 'engine' | 'withBackend'>,
  lab: string,
  nodeArg: string,
): Promise<FoundNode> {
  const isName = isNumbered(nodeArg) || (await nodesOfLab(engine, lab)).some(({ node }) => node === nodeArg);
  return runningNodeOf(engine, lab, isName ? nodeArg : await withBackend((cli) => namedNode(cli, lab, nodeArg)));
}
