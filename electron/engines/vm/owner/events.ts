import type { ServerResponse } from 'node:http';

/** An event of a virtual machine or its network, in the terms of the Docker API. */
export interface OwnerEvent {
  readonly type: 'container' | 'network';
  readonly action: string;
  readonly id: string;
  readonly attributes: Readonly<Record<string, string>>;
}

/**
 * Implements the Docker API's `/events` for virtual machines: sends one line of JSON per event to every subscribed
 * client.
 */
export class OwnerEventStream {
  readonly #subscribers = new Set<ServerResponse>();

  streamTo(response: ServerResponse): void {
    response.writeHead(200, { 'content-type': 'application/json' });
    response.flushHeaders();
    this.#subscribers.add(response);
    response.on('close', () => this.#subscribers.delete(response));
  }

  send({ type, action, id, attributes }: OwnerEvent): void {
    const now = Date.now();
    const event = { Type: type, Action: action, Actor: { ID: id, Attributes: attributes } };
    const line = `${JSON.stringify({ ...event, time: Math.floor(now / 1000), timeNano: now * 1e6 })}\n`;
    for (const follower of this.#subscribers) follower.write(line);
  }
}
