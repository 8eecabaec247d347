import { request as send, type OutgoingHttpHeaders } from 'node:http';
import { text } from 'node:stream/consumers';

/** The port on which the agent of each host serves the REST API. */
export const agentPort = 8080;

/** A request to create or delete an object. */
export interface AgentRequest {
  readonly host: string;
  readonly port: number;
  readonly method: string;
  readonly path: string;
  readonly body: string;
  readonly token: string;
  readonly headers?: OutgoingHttpHeaders;
  /** How long the agent may be silent. Default: no limit. */
  readonly timeoutMs?: number;
}

/** The outcome of a change: the hosts that have handled it, or why it was refused. */
export type ChangeOutcome =
  | { readonly by: readonly string[] }
  | { readonly error: string; readonly hint?: string | null };

/**
 * Sends a request to the agent of a host.
 * @throws Error if no agent responds. Its message is a clause about that host, e.g. `its agent does not respond: …`
 */
export async function callAgent(request: AgentRequest): Promise<{ status: number; body: ChangeOutcome }> {
  const { status, body } = await exchange(request).catch((cause: Error) => {
    throw new Error(`its agent does not respond: ${cause.message}`, { cause });
  });
  const outcome = parseOutcome(body);
  if (outcome === null) throw new Error(`the program on its port ${request.port} is not openATTIC's agent.`);
  return { status, body: outcome };
}

function exchange({ body, token, headers, timeoutMs = 0, ...target }: AgentRequest) {
  const allHeaders = { ...headers, authorization: `Token ${token}`, 'content-length': Buffer.byteLength(body) };
  return new Promise<{ status: number; body: string }>((resolve, reject) => {
    const outgoing = send({ ...target, headers: allHeaders, timeout: timeoutMs, agent: false }, (response) => {
      text(response).then((received) => resolve({ status: response.statusCode ?? 500, body: received }), reject);
    });
    outgoing.on('timeout', () => outgoing.destroy(new Error(`no answer within ${timeoutMs / 1000} s`)));
    outgoing.on('error', reject).end(body);
  });
}

function parseOutcome(body: string): ChangeOutcome | null {
  try {
    const parsed = JSON.parse(body) as { readonly by?: unknown; readonly error?: unknown } | null;
    return Array.isArray(parsed?.by) || typeof parsed?.error === 'string' ? (parsed as ChangeOutcome) : null;
  } catch {
    return null;
  }
}
