import { maskPasswords } from '../../lib/secrets/mask-passwords.ts';
import { tokenPattern } from '../../lib/secrets/is-secret.ts';
import { formatCommandParts, formatMainCommand, toShellVariableName } from '../steps/command-line.ts';
import { SecretMasker } from '../steps/secrets.ts';
import type { CommandArgument, NodeCommand } from '../steps/step.ts';
import { listCommands, type GuidedCommands, type PausedPlan } from './paused-plan.ts';
import { listNeededValues } from './progress.ts';
import { listSecretNames, secretMarkerPattern } from '../../../shared/model/secret-markers.ts';
import { secretsFilePath } from '../steps/lab-secrets.ts';

type Values = ReadonlyMap<string, string>;

/**
 * Formats commands as one input for Bash, which stops at the first failure. A value that one of them captures for
 * another becomes a shell variable. So does a secret of the lab in a command's stdin, which is read from the node.
 */
export function formatTypedText(commands: readonly NodeCommand[], knownValues: Values): string {
  const needed = listNeededValues(commands);
  const values = new Map([...knownValues].filter(([name]) => needed.includes(name)));
  const lines = commands.map((planned, index) => {
    const command = planned.byHand?.(values) ?? planned;
    const { commandLine, hereDocument } =
      typeof command === 'string'
        ? { commandLine: command, hereDocument: null }
        : formatCommandParts(withSecretVariables(command), values);
    const { name = '' } = planned.capture ?? {};
    const isUsedLater = listNeededValues(commands.slice(index + 1)).includes(name);
    const line = isUsedLater ? `${toShellVariableName(name)}=$(${commandLine})` : commandLine;
    return `${line}${index === commands.length - 1 ? '' : ' &&'}${hereDocument === null ? '' : `\n${hereDocument}`}`;
  });
  const reads = listSecretNames(commands.map(({ stdin }) => stdin)).map(
    (name) => `${toShellVariableName(`secret:${name}`)}=$(jq -er '.values["${name}"]' ${secretsFilePath}) &&`,
  );
  return [...reads, ...lines].join('\n');
}

function withSecretVariables(command: NodeCommand): NodeCommand {
  // `split` puts the name of each marker between the texts around it.
  const stdin = command.stdin?.flatMap((part): readonly CommandArgument[] =>
    typeof part === 'string'
      ? part.split(secretMarkerPattern).map((text, index) => (index % 2 === 0 ? text : { captured: `secret:${text}` }))
      : [part],
  );
  return { ...command, ...(stdin && { stdin }) };
}

/** Formats the product's command of a guided step. Its secrets are not masked. */
export function formatShownCommand({ commands }: GuidedCommands, values: Values): string {
  const main = commands.find(({ isMain }) => isMain === true);
  return main === undefined ? '' : formatMainCommand(main, values);
}

/** Returns a function that masks the plan's secrets, and whatever else looks like a token or a password. */
export function createMask(plan: PausedPlan, values: Values): (text: string) => string {
  const secrets = new SecretMasker();
  for (const { capture } of listCommands(plan.steps))
    if (capture?.secret === true) secrets.add(values.get(capture.name) ?? '', capture.hasUnknownFormat);
  return (text) => maskPasswords(secrets.mask(text).replaceAll(tokenPattern, '••••'));
}
