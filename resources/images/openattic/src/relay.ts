import { callAgent } from './agent-client.ts';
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
  readonly ownerPort: number;
  readonly thisHostName: string;
}

/**
 * Forwards a request to the openATTIC host that owns the object. A successful response lists the hosts that handled it
 * in `by`, to which this host adds itself.
 * @throws OpenAtticError if the owner's agent does not respond
 */
export async function forwardToOwner(
  forwarded: ForwardedRequest,
): Promise<{ readonly status: number; readonly body: unknown }> {
  const { ownerName, ownerAddress: host, ownerPort: port, thisHostName, ...request } = forwarded;
  const headers = { [forwardedByHeader]: thisHostName };
  const { status, body } = await callAgent({ ...request, host, port, headers, timeoutMs: 10_000 }).catch(
    ({ message }: Error) => {
      throw new OpenAtticError(
        502,
        `${ownerName} owns this object, but ${message}`,
        `Start ${ownerName} and its agent.`,
      );
    },
  );
  return { status, body: 'by' in body ? { ...body, by: [thisHostName, ...body.by] } : body };
}
