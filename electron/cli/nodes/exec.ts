import { constants } from 'node:os';
import { LabError } from '../../../shared/errors.ts';
import { assertEngineReady, type EngineCliContext } from '../cli.ts';
import { explainLostCommand } from '../../engines/nodes/running-node.ts';
import { pipeToStdin } from '../../engines/nodes/pipe-to-stdin.ts';
import { pipeCommandOutput } from './pass-output.ts';
import { resolveRunningNode } from './find-node.ts';
import { findMissingCommand, missingCommandExitCodes, readMissingCommandAdvice } from './missing-command.ts';
import { formatShellLine } from '../../../shared/text/shell-line.ts';
import { recordChallengeCommand } from '../../features/challenges/record.ts';
import { thisHost } from '../../lib/host.ts';
import { getStateFolder } from '../../lib/user-folders.ts';
import { redactCommand } from '../../features/terminals/command-event.ts';
import { buildNodeNameVariables } from '../../features/terminals/node-names.ts';
import { recordTypedCommand } from '../../core/forming/typed-commands.ts';

/** The exit code that shells use for a command that was interrupted by Ctrl-C. */
const interruptedExitCode = 128 + constants.signals.SIGINT;

/** Enough of the output for a join token, and for the line that names an error or a missing command. */
const tailBytes = 2048;

/**
 * Runs `quorate exec`: runs a command in a node, connected to the standard streams of this process. Ctrl-C kills the
 * command in the node. If the node lacks the command, it says on stderr what to use instead.
 * @param options with `input: false`, this process's stdin is left unread, e.g. inside a `while read` loop of a script
 * @returns the command's exit code
 * @throws LabError 'input/*' | 'engine/*', or 'node/not-running' if the node is not running or stops meanwhile
 */
export async function runExecCommand(
  cli: EngineCliContext,
  lab: string,
  nodeName: string,
  command: readonly string[],
  { input: forwardsStdin = true } = {},
): Promise<number> {
  if (nodeName === '--')
    throw new LabError('input/invalid', 'The node is missing.', {
      field: 'node',
      fix: `Name it before the command: \`quorate exec ${lab} NODE -- COMMAND\``,
    });
  // Commander passes on everything after the node, including an optional `--`.
  const argv = command[0] === '--' ? command.slice(1) : command;
  if (argv.length === 0) throw new LabError('input/invalid', 'The command to run is missing.', { field: 'command' });
  assertEngineReady(await cli.detectEngine());
  const node = await resolveRunningNode(cli, lab, nodeName);
  // If the lab has a challenge, its summary lists the commands that the user has typed.
  await recordChallengeCommand(getStateFolder(thisHost()), lab, {
    at: Date.now(),
    node: node.node,
    text: redactCommand(formatShellLine(argv)),
  });
  const environment = buildNodeNameVariables(lab, node.node);
  const remoteProcess = await cli.engine.attach(node.id, argv, { tty: false, environment });
  const killRemoteProcess = () => void remoteProcess.kill();
  cli.signal.addEventListener('abort', killRemoteProcess);
  if (forwardsStdin) pipeToStdin(cli.stdin, remoteProcess);
  else remoteProcess.endInput();
  const tails = { stdout: Buffer.alloc(0), stderr: Buffer.alloc(0) };
  pipeCommandOutput(remoteProcess, cli.stdout, cli.stderr, (bytes, stream) => {
    tails[stream] = Buffer.concat([tails[stream], bytes.subarray(-tailBytes)]).subarray(-tailBytes);
  });
  const exitCode = await new Promise<number | null>((resolve) => remoteProcess.onEnd(resolve));
  cli.signal.removeEventListener('abort', killRemoteProcess);
  if (forwardsStdin) cli.stdin.destroy();
  await recordTypedCommand(cli.engine, lab, {
    node: node.node,
    text: formatShellLine(argv),
    exitCode: cli.signal.aborted ? interruptedExitCode : (exitCode ?? 0),
    output: `${tails.stdout.toString()}${tails.stderr.toString()}`,
    at: Date.now(),
  });
  if (cli.signal.aborted) return interruptedExitCode;
  if (exitCode === null) throw await explainLostCommand(cli.engine, node, 'while the command ran');
  if (missingCommandExitCodes.includes(exitCode)) {
    const name = findMissingCommand(argv, tails.stderr.toString());
    cli.stderr.write(await readMissingCommandAdvice(cli.engine, node.id, name, { environment, signal: cli.signal }));
  }
  return exitCode;
}
