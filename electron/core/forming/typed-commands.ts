import * as v from 'valibot';
import type { Millis } from '../../../shared/model/observed.ts';
import { tryParseJson } from '../../lib/state/state-file.ts';
import type { NodeAccess } from '../../engines/node-access.ts';
import type { FoundNode } from '../../engines/found-resources.ts';
import { labelKeys } from '../../engines/labels.ts';
import { tokenPattern } from '../../lib/secrets/is-secret.ts';
import { shouldFormCluster } from '../recipes/by-hand.ts';
import { LabError } from '../../../shared/errors.ts';

/**
 * A refusal, and a token that the cluster only stores as a hash, exist nowhere but in a command's output. The node
 * keeps that output, so that every Quorate process finds it. The file is in memory, so that no snapshot has the tokens.
 */
const recordFile = '/dev/shm/quorate-typed';
const maxRecords = 20;
const maxChars = 4000;

const recordSchema = v.object({ text: v.string(), exitCode: v.number(), output: v.string(), at: v.number() });

/** A command that the user has run in a node, through a terminal or `quorate exec`. Its secrets are not masked. */
export interface TypedCommand {
  readonly node: string;
  readonly text: string;
  readonly exitCode: number;
  /** The end of its stdout and stderr. */
  readonly output: string;
  /** When it ended. */
  readonly at: Millis;
}

/** Whether the user, and not a run, makes this node a member. */
export function isJoinedByHand({ labels }: Pick<FoundNode, 'labels'>): boolean {
  const request = v.safeParse(
    v.object({ settings: v.record(v.string(), v.union([v.string(), v.number(), v.boolean()])) }),
    tryParseJson(labels[labelKeys.request] ?? ''),
  );
  return labels[labelKeys.isJoinedByHand] !== undefined || (request.success && !shouldFormCluster(request.output));
}

/**
 * Stores a command in its node, if it has failed or printed a token, and the user forms the lab's cluster by hand. It
 * never fails, because the command itself has ended: without its record, the node's log is all that shows a mistake.
 */
export async function recordTypedCommand(
  engine: Pick<NodeAccess, 'exec'> & { list(lab: string): Promise<{ readonly nodes: readonly FoundNode[] }> },
  lab: string,
  { node, text, exitCode: lastExitCode, output, at }: TypedCommand,
): Promise<void> {
  // A pipe or a later command in the same line hides the exit code.
  const exitCode = lastExitCode === 0 && /^(?:\S+: )?error: /im.test(output) ? 1 : lastExitCode;
  if (exitCode === 0 && output.search(tokenPattern) === -1) return;
  const record = { text: text.slice(0, maxChars), exitCode, output: output.slice(-maxChars), at };
  const script = `umask 077; { tail -n ${maxRecords - 1} "$0" 2>/dev/null; cat; } >"$0.$$" && mv "$0.$$" "$0"`;
  try {
    const { nodes } = await engine.list(lab);
    const container = nodes.find((one) => one.node === node && one.state === 'running');
    if (container === undefined || !nodes.some(isJoinedByHand)) return;
    const stdin = `${JSON.stringify(record)}\n`;
    await engine.exec(container.id, ['sh', '-c', script, recordFile], { timeoutMs: 10_000, stdin });
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
  }
}

/**
 * Returns a command's program and subcommands, e.g. `microovn cluster join`, without what a user may type otherwise.
 */
export function listLeadingWords(line: string): readonly string[] {
  const [program = '', ...args] = line
    .replace(/^(?:… )?(?:runuser .*? -- )?/, '')
    .split(' ')
    .filter((word) => !word.startsWith('-'));
  const subcommandCount = args.findIndex((word) => !/^[a-z][a-z_-]*$/.test(word));
  const subcommands = args.slice(0, subcommandCount === -1 ? undefined : subcommandCount).slice(0, 2);
  return program === '' ? [] : [program.replace(/.*\//, ''), ...subcommands];
}

/** The shell line that prints a node's records for {@link parseTypedCommands}. */
export const printTypedCommandsLine = `cat ${recordFile}`;

/** Parses a node's records, oldest first. */
export const parseTypedCommands = (node: string, text: string): readonly TypedCommand[] =>
  text.split('\n').flatMap((line) => {
    const record = v.safeParse(recordSchema, tryParseJson(line));
    return record.success ? [{ node, ...record.output }] : [];
  });
