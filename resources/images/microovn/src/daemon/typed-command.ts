import type { IncomingMessage, ServerResponse } from 'node:http';
import { dispatch } from '../cli/dispatch.ts';
import { microOvnRootCommand } from '../cli/program.ts';
import { createProcessEnvironment } from '../cli/process-environment.ts';
import { describeThrownValue } from './refusal.ts';

/** The HTTP path to which the script `bin/microovn` sends its arguments. */
export const TYPED_COMMAND_PATH = '/command';

/**
 * Runs a `microovn` command that was typed on this node, inside the daemon.
 * - The request contains the arguments, each followed by a null byte.
 * - The response is a line `EXIT_CODE STDOUT_BYTES`, then the contents of stdout, then those of stderr.
 */
export async function runTypedCommand(request: IncomingMessage, response: ServerResponse): Promise<void> {
  let exitCode = 1;
  let stdout = '';
  let stderr = '';
  try {
    const argv = (await readBody(request)).split('\0').slice(0, -1);
    const out = (text: string) => void (stdout += text);
    const err = (text: string) => void (stderr += text);
    exitCode = await dispatch(microOvnRootCommand, argv, {
      ...createProcessEnvironment(),
      print: out,
      printError: err,
    });
  } catch (error) {
    stderr += `Error: ${describeThrownValue(error)}\n`;
  }
  const body = Buffer.from(`${exitCode} ${Buffer.byteLength(stdout)}\n${stdout}${stderr}`);
  response.writeHead(200, { 'content-length': body.length, connection: 'close' }).end(body);
}

async function readBody(request: IncomingMessage): Promise<string> {
  request.setEncoding('utf8');
  let text = '';
  for await (const chunk of request) text += String(chunk);
  return text;
}
