import { maskPasswords } from '../../lib/secrets/mask-passwords.ts';
import { tokenPattern } from '../../lib/secrets/is-secret.ts';
import { formatCommandParts, formatMainCommand, toShellVariableName } from '../steps/command-line.ts';
import { SecretMasker } from '../steps/secrets.ts';
import type { NodeCommand } from '../steps/step.ts';
import { listCommands, type GuidedCommands, type PausedPlan } from './paused-plan.ts';
import { listNeededValues } from './progress.ts';

type Values = ReadonlyMap<string, string>;

/**
 * Formats commands as one input for Bash, which stops at the first failure. A value that one of them captures for
 * another becomes a shell variable.
 */
export function formatTypedText(commands: readonly NodeCommand[], knownValues: Values): string {
  const needed = listNeededValues(commands);
  const values = new Map([...knownValues].filter(([name]) => needed.includes(name)));
  const lines = commands.map((planned, index) => {
    const command = planned.byHand?.(values) ?? planned;
    const { commandLine, hereDocument } =
      typeof command === 'string' ? { commandLine: command, hereDocument: null } : formatCommandParts(command, values);
    const { name = '' } = planned.capture ?? {};
    const isUsedLater = listNeededValues(commands.slice(index + 1)).includes(name);
    const line = isUsedLater ? `${toShellVariableName(name)}=$(${commandLine})` : commandLine;
    return `${line}${index === commands.length - 1 ? '' : ' &&'}${hereDocument === null ? '' : `\n${hereDocument}`}`;
  });
  return lines.join('\n');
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
