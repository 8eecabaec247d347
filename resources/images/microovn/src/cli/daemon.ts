import type { IncomingMessage } from 'node:http';
import {
  CONTROL_SOCKET,
  DEFAULT_STATE_DIR,
  type MicroOvnApi,
  type ApiError,
  type ApiInput,
  type Endpoint,
} from '../api.ts';
import { CommandError, DaemonError } from './command-error.ts';
import { goQuote } from './go-text.ts';
import { stretchTimeout } from '../load.ts';

/** The input of a call. Parts that the endpoint does not use can be left out. */
export type CallInput<E extends Endpoint> = Partial<ApiInput<E>> & {
  /** Default: 60. */
  readonly timeoutSeconds?: number;
};

/**
 * Returns the path of the control socket. Its directory is the first of these that is not empty: the option
 * `--state-dir`, the variable `STATE_DIR`, and the default.
 */
export function getControlSocketPath(
  stateDirOption: string,
  environment: Readonly<Record<string, string | undefined>>,
): string {
  return `${stateDirOption || environment['STATE_DIR'] || DEFAULT_STATE_DIR}/${CONTROL_SOCKET}`;
}

/** The client with which the `microovn` command calls this node's daemon, over the control socket. */
export class DaemonClient {
  constructor(
    private readonly socketPath: string,
    private readonly trace?: (line: string) => void,
  ) {}

  /**
   * Calls one endpoint.
   * @throws DaemonError if the daemon responds with an error
   * @throws CommandError if it does not respond. The message imitates the real MicroOVN, which is written in Go, e.g.
   *   `Get "http://control.socket/1.0/services": dial unix /var/…/control.socket: connect: no such file or directory`
   */
  async call<E extends Endpoint>(endpoint: E, input: CallInput<E> = {}): Promise<MicroOvnApi[E]['response']> {
    const [method = '', template = ''] = endpoint.split(' ');
    const path = withQuery(withParameters(template, input.params ?? {}), input.query ?? {});
    const startedAt = performance.now();
    const response = await this.sendRequest(
      method,
      path,
      input.body ?? null,
      input.timeoutSeconds ?? DEFAULT_TIMEOUT_SECONDS,
    );
    this.trace?.(`${method} ${path}: ${String(response.status)} in ${(performance.now() - startedAt).toFixed(0)} ms`);
    if (response.status === 200) return JSON.parse(response.body) as MicroOvnApi[E]['response'];
    throw new DaemonError(response.status, parseErrorText(response.status, response.body));
  }

  private async sendRequest(method: string, path: string, body: unknown, timeoutSeconds: number) {
    // Loaded only when needed, so that the help and error messages appear faster.
    const { request } = await import('node:http');
    const payload = body === null ? '' : JSON.stringify(body);
    const options = {
      socketPath: this.socketPath,
      method,
      path,
      agent: false,
      signal: AbortSignal.timeout(stretchTimeout(timeoutSeconds * 1000)),
      headers: {
        host: CONTROL_SOCKET,
        'content-length': Buffer.byteLength(payload),
        ...(payload === '' ? {} : { 'content-type': 'application/json' }),
      },
    };
    try {
      return await new Promise<{ status: number; body: string }>((resolve, reject) => {
        const outgoing = request(options, (incoming) => {
          readBody(incoming).then((text) => {
            resolve({ status: incoming.statusCode ?? 0, body: text });
          }, reject);
        });
        outgoing.on('error', reject);
        outgoing.end(payload);
      });
    } catch (thrown) {
      // Go writes `GET` as `Get`.
      const goMethodName = method.charAt(0) + method.slice(1).toLowerCase();
      const url = goQuote(`http://${CONTROL_SOCKET}${path}`);
      throw new CommandError(`${goMethodName} ${url}: ${this.describeFailure(thrown)}`, { cause: thrown });
    }
  }

  /** Describes a failed request in the words of Go's HTTP client, as MicroOVN would. */
  private describeFailure(thrown: unknown): string {
    if (!(thrown instanceof Error)) return String(thrown);
    if (thrown.name === 'AbortError' || thrown.name === 'TimeoutError') return 'context deadline exceeded';
    const { code = '', syscall } = thrown as NodeJS.ErrnoException;
    const goMessagesByCode = {
      ENOENT: 'no such file or directory',
      ECONNREFUSED: 'connection refused',
      EACCES: 'permission denied',
    };
    if (syscall === 'connect') {
      return `dial unix ${this.socketPath}: connect: ${goMessagesByCode[code as keyof typeof goMessagesByCode] ?? thrown.message}`;
    }
    return code === 'ECONNRESET' ? 'EOF' : thrown.message;
  }
}

const DEFAULT_TIMEOUT_SECONDS = 60;

/** Fills in a path's parameters, such as `:name` in `/1.0/service/:name`. */
function withParameters(template: string, parameters: Readonly<Record<string, string>>): string {
  return template.replace(/:(\w+)/g, (_, name: string) => encodeURIComponent(parameters[name] ?? ''));
}

function withQuery(path: string, query: Readonly<Record<string, string | undefined>>): string {
  const definedEntries = Object.entries(query).filter((pair): pair is [string, string] => pair[1] !== undefined);
  return definedEntries.length === 0 ? path : `${path}?${new URLSearchParams(definedEntries).toString()}`;
}

async function readBody(incoming: IncomingMessage): Promise<string> {
  incoming.setEncoding('utf8');
  let text = '';
  for await (const chunk of incoming) text += String(chunk);
  return text;
}

function parseErrorText(status: number, body: string): string {
  try {
    return (JSON.parse(body) as ApiError).error;
  } catch {
    return `the daemon answered ${String(status)} without a reason`;
  }
}
