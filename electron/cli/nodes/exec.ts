import { constants } from 'node:os';
import { LabError } from '../../../shared/errors.ts';
import { needReady, type EngineCli } from '../cli.ts';
import { lostCommand } from '../../engines/nodes/running-node.ts';
import { passInput } from '../../engines/nodes/pass-input.ts';
import { passOutput } from './pass-output.ts';
import { runningNode } from './find-node.ts';
import { shellLine } from '../../../shared/text/shell-line.ts';
import { noteCommand } from '../../features/challenges/record.ts';
import { thisHost } from '../../lib/host.ts';
import { stateFolder } from '../../lib/user-folders.ts';
import { keptCommand } from '../../features/terminals/command-event.ts';

/** The exit code that shells use for a command that was interrupted by Ctrl-C. */
const interruptedCode = 128 + constants.signals.SIGINT;

/**
 * Runs `quorate exec`: runs a command in a node, connected to the standard streams of this process. Ctrl-C kills the
 * command in the node. Returns its exit code.
 * @param options with `input: false`, this process's stdin is left unread, e.g. inside a `while read` loop of a script
 * @throws LabError 'input/unknown' | 'node/not-running' if the node stopped while the command ran
 */
export async function exec(
  cli: EngineCli,
  lab: string,
  nodeName: string,
  command: readonly string[],
  { input = true } = {},
): Promise<number> {
  if (nodeName === '--')
    throw new LabError('input/invalid', 'The node is missing.', {
      field: 'node',
      fix: `Name it before the command: \`quorate exec ${lab} NODE -- COMMAND\``,
    });
  // Commander passes on everything after the node, including an optional `--`.
  const argv = command[0] === '--' ? command.slice(1) : command;
  if (argv.length === 0) throw new LabError('input/invalid', 'The command to run is missing.', { field: 'command' });
  needReady(await cli.look());
  const node = await runningNode(cli, lab, nodeName);
  await noteCommand(stateFolder(thisHost()), lab, {
    at: Date.now(),
    node: node.node,
    text: keptCommand(shellLine(argv)),
  });
  const attached = await cli.engine.attach(node.id, argv, { tty: false });
  const stop = () => void attached.kill();
  cli.signal.addEventListener('abort', stop);
  if (input) passInput(cli.stdin, attached);
  else attached.endInput();
  passOutput(attached, cli.stdout, cli.stderr);
  const code = await new Promise<number | null>((resolve) => attached.onEnd(resolve));
  cli.signal.removeEventListener('abort', stop);
  if (input) cli.stdin.destroy();
  if (cli.signal.aborted) return interruptedCode;
  if (code === null) throw await lostCommand(cli.engine, node, 'while the command ran');
  return code;
}
