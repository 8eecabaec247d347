import { Agent, type RequestOptions } from 'node:https';
import type { Duplex } from 'node:stream';
import { connect, createSecureContext, type ConnectionOptions } from 'node:tls';
import { LabError } from '../../../shared/errors.ts';

/** How long a connection, including its TLS handshake, may take. */
const connectTimeoutMs = 5000;

const connectErrors = new WeakSet<object>();

/** Whether a request has failed before it had a connection, so that nothing of it was sent. */
export const hasFailedToConnect = (error: unknown): boolean => error instanceof Error && connectErrors.has(error);

/**
 * An HTTPS agent that connects only to servers with a pinned certificate. The fingerprint check replaces all other
 * verification, because the certificate of an Incus cluster is self-signed. No request is sent before the check.
 */
export class PinnedAgent extends Agent {
  readonly #fingerprint: string;

  /**
   * @param serverFingerprint the SHA-256 of the server's certificate, as 64 hexadecimal digits
   * @param client the client's certificate and key, in PEM format
   */
  constructor(
    serverFingerprint: string,
    client: { readonly certificate: string; readonly key: string },
    keepAlive: boolean,
  ) {
    // Share one secure context: each command opens four connections, which would otherwise each load the key again.
    const secureContext = createSecureContext({ cert: client.certificate, key: client.key, ca: [] });
    super({ secureContext, keepAlive, maxFreeSockets: 8, scheduling: 'lifo' });
    this.#fingerprint = serverFingerprint;
  }

  /** Opens a TLS connection, and hands it to `callback` only after the fingerprint has been checked. */
  override createConnection(
    options: RequestOptions,
    callback?: (error: Error | null, stream: Duplex) => void,
  ): undefined {
    const socket = connect({ ...(options as ConnectionOptions), rejectUnauthorized: false });
    socket.setNoDelay(true);
    const finish = (error: Error | null) => {
      clearTimeout(timer);
      socket.off('error', finish);
      if (error !== null) {
        connectErrors.add(error);
        socket.on('error', () => undefined).destroy();
      }
      callback?.(error, socket);
    };
    const timer = setTimeout(() => finish(createTimeoutError(options.host)), connectTimeoutMs);
    socket.once('error', finish);
    socket.once('secureConnect', () => {
      const fingerprint = socket.getPeerX509Certificate()?.fingerprint256.replaceAll(':', '').toLowerCase();
      finish(fingerprint === this.#fingerprint ? null : new WrongCertificateError(options.host));
    });
  }
}

function createTimeoutError(host: string | null | undefined): Error {
  return Object.assign(new Error(`${host} did not respond within ${connectTimeoutMs / 1000} s`), { code: 'ETIMEDOUT' });
}

/** A server has presented another certificate than the pinned one. */
export class WrongCertificateError extends LabError {
  constructor(host: string | null | undefined) {
    super('engine/denied', `${host} presented a certificate that is not the cluster's. Nothing was sent to it.`, {
      fix: 'If the certificate of the cluster was replaced, remove the remote and add it again with a new token.',
    });
  }
}
