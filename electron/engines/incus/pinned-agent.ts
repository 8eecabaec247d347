import { Agent, type RequestOptions } from 'node:https';
import type { Duplex } from 'node:stream';
import { connect, createSecureContext, type ConnectionOptions } from 'node:tls';
import { LabError } from '../../../shared/errors.ts';

/** Milliseconds for a connection with its TLS handshake. */
const connectTimeout = 5000;

/**
 * Connects only to servers with a certain certificate. Its fingerprint replaces all other checks: the certificate of an
 * Incus cluster is self-signed. Nothing is sent before the check.
 */
export class PinnedAgent extends Agent {
  readonly #fingerprint: string;

  /**
   * @param server SHA-256 of its certificate, as 64 hexadecimal digits
   * @param client certificate and key, in PEM format
   */
  constructor(server: string, client: { readonly certificate: string; readonly key: string }, keepAlive: boolean) {
    // Each command opens four connections, which would each load the key again.
    const secureContext = createSecureContext({ cert: client.certificate, key: client.key, ca: [] });
    super({ secureContext, keepAlive, maxFreeSockets: 8, scheduling: 'lifo' });
    this.#fingerprint = server;
  }

  override createConnection(
    options: RequestOptions,
    callback?: (error: Error | null, stream: Duplex) => void,
  ): undefined {
    const socket = connect({ ...(options as ConnectionOptions), rejectUnauthorized: false });
    socket.setNoDelay(true);
    const finish = (error: Error | null) => {
      clearTimeout(timer);
      socket.off('error', finish);
      if (error !== null) socket.on('error', () => undefined).destroy();
      callback?.(error, socket);
    };
    const timer = setTimeout(() => finish(timedOut(options.host)), connectTimeout);
    socket.once('error', finish);
    socket.once('secureConnect', () => {
      const found = socket.getPeerX509Certificate()?.fingerprint256.replaceAll(':', '').toLowerCase();
      finish(found === this.#fingerprint ? null : wrongServer(options.host));
    });
  }
}

function timedOut(host: string | null | undefined): Error {
  return Object.assign(new Error(`${host} did not respond within ${connectTimeout / 1000} s`), { code: 'ETIMEDOUT' });
}

function wrongServer(host: string | null | undefined): LabError {
  return new LabError('engine/denied', `${host} has another certificate than the cluster. Nothing was sent to it.`, {
    fix: 'If the certificate of the cluster was replaced, remove the remote and add it again with a new token.',
  });
}
