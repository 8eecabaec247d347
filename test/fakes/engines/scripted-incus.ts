import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { makeCertificate } from '../../../electron/engines/incus/certificate.ts';
import type { Remote } from '../../../electron/engines/incus/remotes.ts';
import { fingerprintOf } from '../../../electron/engines/incus/trust.ts';

/** What a test answers a request with: the metadata, an error as Incus writes it, or nothing at all. */
export type IncusReply =
  | { readonly metadata: unknown }
  | { readonly error: string; readonly status: number }
  | 'silence';

export interface IncusRequest {
  /** E.g. `GET /1.0/instances`. */
  readonly line: string;
  readonly query: URLSearchParams;
  readonly body: unknown;
}

/** A server that speaks TLS and answers as Incus does. Tests script the answers. */
export class ScriptedIncus {
  readonly requests: IncusRequest[] = [];
  answer: (request: IncusRequest) => IncusReply = () => ({ metadata: null });

  private constructor(
    private readonly server: Server,
    /** As `quorate remote add` stores it. */
    readonly remote: Remote,
  ) {}

  static async open(): Promise<ScriptedIncus> {
    const own = makeCertificate('cluster');
    const server = createServer({ cert: own.certificate, key: own.key, requestCert: true, rejectUnauthorized: false });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const addresses = [`127.0.0.1:${(server.address() as AddressInfo).port}`];
    const scripted = new ScriptedIncus(server, {
      name: 'test',
      project: 'anna',
      addresses,
      fingerprint: fingerprintOf(own),
      ...makeCertificate('client'),
    });
    server.on('request', (request, response) => {
      void text(request).then((sent) => {
        const url = new URL(request.url ?? '', 'https://incus');
        const asked = { line: `${request.method} ${url.pathname}`, query: url.searchParams, body: parse(sent) };
        scripted.requests.push(asked);
        const reply = scripted.answer(asked);
        if (reply === 'silence') return;
        const isError = 'error' in reply;
        response.statusCode = isError ? reply.status : 200;
        const { status: code = 200 } = isError ? reply : {};
        response.end(
          JSON.stringify(
            isError ? { type: 'error', error: reply.error, error_code: code } : { type: 'sync', ...reply },
          ),
        );
      });
    });
    return scripted;
  }

  /** Lines of all requests so far. */
  get lines(): readonly string[] {
    return this.requests.map(({ line }) => line);
  }

  close(): void {
    this.server.closeAllConnections();
    this.server.close();
  }
}

function parse(sent: string): unknown {
  try {
    return JSON.parse(sent);
  } catch {
    return sent;
  }
}
