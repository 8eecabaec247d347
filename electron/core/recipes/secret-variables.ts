import { fillSecrets, listSecretNames } from '../../../shared/model/secret-markers.ts';
import type { FoundResources } from '../../engines/found-resources.ts';
import type { NodeSpec } from '../../engines/specs.ts';
import { readLabelledSecrets } from '../steps/labelled-request.ts';
import type { NodeCommand, StepOf } from '../steps/step.ts';
import { nodeCommand } from './commands.ts';

/**
 * Sets those variables of a node that have secrets, since the engine lists a container's own environment. Login shells
 * read it by themselves. Scripts run as any user, so all users of the node can read it, as they can its environment.
 */
export const secretVariablesFile = '/etc/profile.d/lab-secrets.sh';

/**
 * Stores its input as that file, and puts a `bash` first on the PATH that reads it. `BASH_ENV` cannot do that, because
 * it belongs to the recipe's image.
 */
const installScript = String.raw`cat >"$0.new"; chmod 644 "$0.new"; mv "$0.new" "$0"
printf '#!/bin/bash -p\n. %s\nexec -a bash /bin/bash "$@"\n' "$0" >"$1.new"; chmod 755 "$1.new"; mv "$1.new" "$1"`;

const escapeInSingleQuotes = (text: string): string => text.replaceAll("'", String.raw`'\''`);

/** Takes the variables with secrets out of a node's environment, and returns the commands that set them in the node. */
export function separateSecretVariables(
  spec: NodeSpec,
  { replacedNodes = [] }: StepOf<'nodes'>,
  { nodes }: Pick<FoundResources, 'nodes'>,
): { readonly spec: NodeSpec; readonly commands: readonly NodeCommand[] } {
  // A container of a release up to 0.6.0 has them in its environment, and a snapshot must restore it like that.
  const ownSecrets = readLabelledSecrets(
    nodes.filter(({ node }) => node === spec.node && !replacedNodes.includes(node)),
  );
  const variables = Object.entries(spec.environment).map(
    ([name, text]) => [name, fillSecrets(text, ownSecrets)] as const,
  );
  const secretVariables = variables.filter(([, text]) => listSecretNames(text).length > 0);
  const environment = Object.fromEntries(variables.filter((variable) => !secretVariables.includes(variable)));
  const command: NodeCommand = {
    ...nodeCommand(spec.node, 'sh', '-ec', installScript, secretVariablesFile, '/usr/local/sbin/bash'),
    // A variable that a step or a calling script has set takes precedence, as it does over the environment.
    stdin: secretVariables.map(
      ([name, text]) => `[ -n "\${${name}+set}" ] || export ${name}='${escapeInSingleQuotes(text)}'\n`,
    ),
    escapeSecret: escapeInSingleQuotes,
  };
  return { spec: { ...spec, environment }, commands: secretVariables.length === 0 ? [] : [command] };
}
