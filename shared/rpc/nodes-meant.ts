import { isNumbered } from '../model/role-words.ts';
import type { CancelSignal, Client } from './client.ts';
import type { CallInput } from './rpc.ts';

/**
 * The nodes that the arguments of one command mean now, in their order. Names such as `node-2` take no call, and are
 * not checked.
 * @param say gets a sentence for each role, e.g. `"leader" is node-1.`
 * @throws LabError of `node.resolve`
 */
export async function nodesMeant(
  client: Pick<Client, 'call'>,
  input: CallInput<'node.resolve'>,
  say: (sentence: string) => void,
  signal?: CancelSignal,
): Promise<readonly string[]> {
  if (input.words.every(isNumbered)) return input.words;
  const found = await client.call('node.resolve', input, signal);
  for (const { says } of found) if (says !== null) say(says);
  return found.map(({ node }) => node);
}
