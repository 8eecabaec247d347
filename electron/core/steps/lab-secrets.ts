import * as v from 'valibot';
import { LabError } from '../../../shared/errors.ts';
import {
  fillSecrets,
  listMissingSecrets,
  listSecretNames,
  secretValuesInput,
  type SecretValues,
} from '../../../shared/model/secret-markers.ts';
import { formatList } from '../../../shared/text/sentences.ts';
import type { Engine } from '../../engines/engine.ts';
import type { FoundResources } from '../../engines/found-resources.ts';
import { readNewestNodeRecord } from '../../engines/nodes/node-records.ts';
import { readLabelledRequest, readLabelledSecrets } from './labelled-request.ts';
import type { CommandArgument, NodeCommand, Step } from './step.ts';

/**
 * The file in each member with the values of the markers in the lab's labels. Plans and labels only have the markers,
 * and a command gets the values when it starts.
 */
export const secretsFilePath = '/var/lib/quorate/secrets.json';

const secretsFileSchema = v.object({ seq: v.number(), values: secretValuesInput });

/** Writes a lab's secrets to one of its nodes, where only root can read them. @throws LabError 'engine/*' */
export const writeLabSecrets = (engine: Pick<Engine, 'copyInto'>, id: string, values: SecretValues): Promise<void> =>
  engine.copyInto(id, [{ path: secretsFilePath, content: JSON.stringify({ seq: 1, values }), mode: 0o600 }]);

/** Reads a lab's secrets, and leaves out those that no readable node has. A lab without secrets costs no request. */
export async function readLabSecrets(
  engine: Pick<Engine, 'copyFrom'>,
  { nodes, networks }: Pick<FoundResources, 'nodes' | 'networks'>,
): Promise<SecretValues> {
  const request = readLabelledRequest([...nodes, ...networks]);
  let secrets = readLabelledSecrets([...nodes, ...networks]);
  // Some engines are slow to read from a node that does not run.
  for (const node of nodes.toSorted((a, b) => Number(b.state === 'running') - Number(a.state === 'running'))) {
    if (listMissingSecrets(request, secrets).length === 0) break;
    const file = await readNewestNodeRecord(engine, { nodes: [node] }, secretsFilePath, secretsFileSchema);
    secrets = { ...file?.values, ...secrets };
  }
  return secrets;
}

/** Returns a command with the values of secrets in place of their markers. It must be neither shown nor stored. */
export function fillCommand(command: NodeCommand, secrets: SecretValues): NodeCommand {
  const fill = (argument: CommandArgument) =>
    typeof argument === 'string' ? fillSecrets(argument, secrets, command.escapeSecret) : argument;
  const { words, stdin, environment } = command;
  return {
    ...command,
    words: words.map(fill),
    ...(stdin && { stdin: stdin.map(fill) }),
    ...(environment && {
      environment: Object.fromEntries(Object.entries(environment).map(([name, value]) => [name, fill(value)])),
    }),
  };
}

/** Lists the names of the markers in the commands of these steps. */
export const listUsedSecrets = (steps: readonly Step[]): readonly string[] =>
  listSecretNames(
    steps.flatMap((step) =>
      step.kind === 'commands' ? step.chains.flat().map((one) => [one.words, one.stdin, one.environment]) : [],
    ),
  );

/** Creates the error for secrets of a lab that a change needs, but that none of its nodes has. */
export const createLostSecretsError = (lab: string, names: readonly string[], hasNodes: boolean): LabError =>
  new LabError('source/unreadable', `No node of ${lab} that can be read has the secret ${formatList(names)}.`, {
    fix: hasNodes
      ? `Start the nodes that are down, or give it again in a shell: \`quorate finish ${lab} ${names.map((name) => `--secret ${name}=VALUE`).join(' ')}\``
      : `Destroy ${lab}, and deploy it again.`,
  });
