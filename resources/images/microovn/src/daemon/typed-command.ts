import type { IncomingMessage, ServerResponse } from 'node:http';
import { dispatch } from '../cli/dispatch.ts';
import { microOvnRootCommand } from '../cli/program.ts';
import { createProcessEnvironment } from '../cli/process-environment.ts';
import { describeThrownValue } from './refusal.ts';

/** The path to which `bin/microovn` sends its command line. */
export const TYPED_COMMAND_PATH = '/command';

/**
 * Runs a command that was typed on this node, like `src/cli/main.ts`. The request contains its arguments, each
 * followed by a null byte. The response is a line `CODE LENGTH` with the exit code and the number of bytes on
 * stdout, then the contents of stdout and stderr.
 */
export async function runTypedCommand(request: IncomingMessage, response: ServerResponse): Promise<void> {
  let [exitCode, stdout, stderr] = [1, '', ''];
  try {
    const argv = (await readText(request)).split('\0').slice(0, -1);
    const out = (text: string) => void (stdout += text);
    const err = (text: string) => void (stderr += text);
    exitCode = await dispatch(microOvnRootCommand, argv, { ...createProcessEnvironment(), out, err });
  } catch (error) {
    stderr += `Error: ${describeThrownValue(error)}\n`;
  }
  const body = Buffer.from(`${exitCode} ${Buffer.byteLength(stdout)}\n${stdout}${stderr}`);
  response.writeHead(200, { 'content-length': body.length, connection: 'close' }).end(body);
}

async function readText(request: IncomingMessage): Promise<string> {
  request.setEncoding('utf8');
  let text = '';
  for await (const piece of request) text += String(piece);
  return text;
}
