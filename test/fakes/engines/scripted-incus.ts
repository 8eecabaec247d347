import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { createClientCertificate } from '../../../electron/engines/incus/certificate.ts';
import type { IncusRemote } from '../../../electron/engines/incus/remotes.ts';
import { getCertificateFingerprint } from '../../../electron/engines/incus/trust.ts';

/**
 * A test's scripted response to a request: the metadata, an error in Incus's format, or `silence` for no response at
 * all.
 */
export type IncusReply =
  | { readonly metadata: unknown }
  | { readonly error: string; readonly status: number }
  | 'silence';

/** A request that {@link ScriptedIncus} has received. */
export interface IncusRequest {
  /** The method and path, e.g. `GET /1.0/instances`. */
  readonly line: string;
  readonly query: URLSearchParams;
  readonly body: unknown;
}

/**
 * A local HTTPS server that imitates the Incus REST API. It records the requests, and tests script the responses by
 * setting `answer`.
 */
export class ScriptedIncus {
  readonly requests: IncusRequest[] = [];
  answer: (request: IncusRequest) => IncusReply = () => ({ metadata: null });

  private constructor(
    private readonly server: Server,
    /** The remote that points to this server, as `quorate remote add` would store it. */
    readonly remote: IncusRemote,
  ) {}

  static async open(): Promise<ScriptedIncus> {
    const serverCertificate = createClientCertificate('cluster');
    const server = createServer({
      cert: serverCertificate.certificate,
      key: serverCertificate.key,
      requestCert: true,
      rejectUnauthorized: false,
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const addresses = [`127.0.0.1:${(server.address() as AddressInfo).port}`];
    const scripted = new ScriptedIncus(server, {
      name: 'test',
      project: 'anna',
      addresses,
      fingerprint: getCertificateFingerprint(serverCertificate),
      ...createClientCertificate('client'),
    });
    server.on('request', (request, response) => {
      // Like Incus, it ignores a request whose connection breaks before its end.
      const body = text(request).catch(() => null);
      void body.then((sent) => {
        if (sent === null) return;
        const url = new URL(request.url ?? '', 'https://incus');
        const received = {
          line: `${request.method} ${url.pathname}`,
          query: url.searchParams,
          body: parseJsonOrText(sent),
        };
        scripted.requests.push(received);
        const reply = scripted.answer(received);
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

  /** The method and path of every request so far. */
  get lines(): readonly string[] {
    return this.requests.map(({ line }) => line);
  }

  close(): void {
    this.server.closeAllConnections();
    this.server.close();
  }
}

function parseJsonOrText(sent: string): unknown {
  try {
    return JSON.parse(sent);
  } catch {
    return sent;
  }
}
