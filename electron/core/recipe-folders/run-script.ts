import type { LabSubnets } from '../../engines/subnets.ts';
import { nodeCommand } from '../recipes/commands.ts';
import { getNodeAddresses, managementNetwork } from '../recipes/lab-objects.ts';
import type { NetworkRole } from '../recipes/recipe.ts';
import type { NodeCommand } from '../steps/step.ts';
import type { BashScript } from './format/recipe-file.ts';

/** The only network of a lab that is deployed from a recipe folder. */
export const folderLabNetwork: NetworkRole = managementNetwork;

/** Returns a node's IP address in the lab's network. */
export const getFolderNodeAddress = (node: string, subnets: LabSubnets): string =>
  getNodeAddresses(node, subnets).addressByRole[folderLabNetwork.role] ?? '';

/**
 * Builds the argv that runs a recipe's Bash script in a node, as `user`, or as root if that is null. Plan steps use
 * {@link scriptCommand} instead.
 * @param timeoutMs the timeout that the caller enforces
 */
export function buildScriptArgv(script: BashScript, user: string | null, timeoutMs: number): readonly string[] {
  // Root in a node may be unable to kill another user's processes, so that user's script gets a `timeout` of its own.
  const killAfterSeconds = timeoutMs / 1000 + 0.5;
  const asUser = user === null ? [] : ['as-user', user, 'timeout', '-s', 'KILL', String(killAfterSeconds)];
  return [...asUser, 'bash', '-eu', '-o', 'pipefail', '-c', script];
}

/** Builds the plan command that runs a recipe's script in a node, as `user`, or as root if that is null. */
export const scriptCommand = (node: string, script: BashScript, user: string | null): NodeCommand => ({
  ...nodeCommand(node, 'run-script', ...(user === null ? [] : ['--user', user])),
  stdin: [script],
});

/** Builds the script variables `addresses` (`ADDRESS …`) and `members` (`NODE=ADDRESS …`). */
export function buildMemberVariables(
  members: readonly (readonly [node: string, address: string])[],
): Record<string, string> {
  return {
    addresses: members.map(([, address]) => address).join(' '),
    members: members.map((member) => member.join('=')).join(' '),
  };
}

/** Like {@link buildMemberVariables}, for nodes that are given by name only. */
export const buildNodeListVariables = (nodes: readonly string[], subnets: LabSubnets): Record<string, string> =>
  buildMemberVariables(nodes.map((node) => [node, getFolderNodeAddress(node, subnets)]));

/**
 * Whether a script contains a variable's name as a whole word, and so may use it. `name` must consist of letters and
 * digits.
 */
export const mentionsVariable = (script: BashScript, name: string): boolean => new RegExp(`\\b${name}\\b`).test(script);
