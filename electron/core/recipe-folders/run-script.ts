import type { Subnets } from '../../engines/subnets.ts';
import { on } from '../recipes/commands.ts';
import { placeOf } from '../recipes/lab-objects.ts';
import type { NetworkRole } from '../recipes/recipe.ts';
import type { NodeCommand } from '../steps/step.ts';
import type { Script } from './format/recipe-file.ts';

/** The only network of a lab. */
export const network: NetworkRole = { role: 'mgmt', title: 'Management', internal: true };

export const addressOf = (node: string, subnets: Subnets): string => placeOf(node, subnets).address[network.role] ?? '';

/**
 * The words that run a script in a node. Steps use the node's `run-script` instead, which does the same.
 * @param timeout milliseconds. The caller has this limit, too, but root in a node may not be able to end the processes
 *   of another user
 */
export function scriptWords(script: Script, user: string | null, timeout: number): readonly string[] {
  const asUser = user === null ? [] : ['as-user', user, 'timeout', '-s', 'KILL', String(timeout / 1000 + 0.5)];
  return [...asUser, 'bash', '-eu', '-o', 'pipefail', '-c', script];
}

/** A script as a command of a plan. */
export const scriptOn = (node: string, script: Script, user: string | null): NodeCommand => ({
  ...on(node, 'run-script', ...(user === null ? [] : ['--user', user])),
  stdin: [script],
});

/** The variables that name all members. @param members with their addresses */
export function memberValues(members: readonly (readonly [node: string, address: string])[]): Record<string, string> {
  return {
    addresses: members.map(([, address]) => address).join(' '),
    members: members.map((member) => member.join('=')).join(' '),
  };
}

/** The same for nodes by their names. */
export const valuesOfNodes = (nodes: readonly string[], subnets: Subnets): Record<string, string> =>
  memberValues(nodes.map((node) => [node, addressOf(node, subnets)]));

/** Whether a script may use a variable. Its name is letters and digits. */
export const mentions = (script: Script, name: string): boolean => new RegExp(`\\b${name}\\b`).test(script);
