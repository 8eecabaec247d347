import { request as send } from 'node:http';
import { OpenAtticError } from './refusal.ts';

/** The header that names the host which forwarded a request. Such a request is never forwarded again. */
export const forwardedByHeader = 'x-openattic-proxy-host';

export interface ForwardedRequest {
  readonly method: string;
  readonly path: string;
  readonly body: string;
  /** The caller's API token. It is valid on every host, because all use the same database. */
  readonly token: string;
  /** The host that owns the object. */
  readonly ownerName: string;
  readonly ownerAddress: string;
  readonly thisHostName: string;
}

/**
 * Forwards a request to the openATTIC host that owns the object. A successful response lists the hosts that handled it
 * in `by`, to which this host adds itself.
 * @throws OpenAtticError if the owner does not respond
 */
export function forwardToOwner(
  request: ForwardedRequest,
): Promise<{ readonly status: number; readonly body: unknown }> {
  const { method, path, body, token, ownerName, ownerAddress, thisHostName } = request;
  return new Promise((resolve, reject) => {
    const headers = {
      authorization: `Token ${token}`,
      [forwardedByHeader]: thisHostName,
      'content-length': Buffer.byteLength(body),
    };
    const outgoing = send({ host: ownerAddress, port: 8080, method, path, headers, timeout: 10_000 }, (response) => {
      let text = '';
      response.setEncoding('utf8').on('data', (piece: string) => (text += piece));
      response.on('end', () => {
        const parsed = JSON.parse(text) as { readonly by?: readonly string[] };
        resolve({
          status: response.statusCode ?? 500,
          body: parsed.by === undefined ? parsed : { ...parsed, by: [thisHostName, ...parsed.by] },
        });
      });
    });
    outgoing.on('timeout', () => outgoing.destroy(new Error('no answer within 10 s')));
    outgoing.on('error', ({ message }) =>
      reject(
        new OpenAtticError(
          502,
          `${ownerName} owns this object, but does not respond: ${message}`,
          `Start ${ownerName}.`,
        ),
      ),
    );
    outgoing.end(body);
  });
}
