import { isNumbered } from '../../../shared/model/role-words.ts';
import { nodesMeant } from '../../../shared/rpc/nodes-meant.ts';
import type { FoundNode } from '../../engines/found.ts';
import { nodesOfLab, runningNodeOf } from '../../engines/nodes/running-node.ts';
import { needEngine, note, type Cli, type EngineCli } from '../cli.ts';

/**
 * The nodes that the arguments of a command mean: names, or roles such as `leader`. Says on stderr which node each role
 * is.
 * @param port the roles are those of the database with this port, if there is one
 * @throws LabError 'input/*' | 'engine/*'
 */
export async function namedNodes(
  cli: Cli,
  lab: string,
  words: readonly string[],
  port?: number,
): Promise<readonly string[]> {
  if (words.every(isNumbered)) return words;
  await needEngine(cli);
  return nodesMeant(cli.client, { lab, words: [...words], port }, (sentence) => note(cli, sentence), cli.signal);
}

/** The same for one argument, which may be missing. */
export async function namedNode<Word extends string | undefined>(
  cli: Cli,
  lab: string,
  word: Word,
): Promise<string | Word> {
  return word === undefined ? word : ((await namedNodes(cli, lab, [word]))[0] ?? word);
}

/**
 * The same for commands that only have the engine and connect to the streams of a node. They only start a backend for a
 * role.
 * @throws LabError 'input/*' | 'node/not-running' | 'engine/*'
 */
export async function runningNode(
  { engine, withBackend }: Pick<EngineCli, 'engine' | 'withBackend'>,
  lab: string,
  word: string,
): Promise<FoundNode> {
  const isName = isNumbered(word) || (await nodesOfLab(engine, lab)).some(({ node }) => node === word);
  return runningNodeOf(engine, lab, isName ? word : await withBackend((cli) => namedNode(cli, lab, word)));
}
