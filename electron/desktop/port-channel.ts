import { EventEmitter } from 'node:events';
import type { PortLike } from '../lib/rpc/port-transport.ts';

/** What a {@link PortChannel} sends over the IPC channel of a Node.js child process. */
export type Envelope =
  | { readonly kind: 'message'; readonly data: unknown; readonly newPortId?: number }
  | { readonly kind: 'frame'; readonly portId: number; readonly data: unknown }
  | { readonly kind: 'close'; readonly portId: number };

/** A message of the other process, with the ports that it has opened for it. */
export interface PortMessage<T> {
  readonly data: T;
  readonly ports: readonly PortLike[];
}

/**
 * Carries messages and any number of message ports over one IPC channel, which cannot transfer ports itself. It has the
 * methods of Electron's `parentPort`. Only one of the two sides may open ports.
 */
export class PortChannel<Sent, Received> {
  readonly #events = new EventEmitter();
  readonly #ports = new Map<number, EventEmitter>();
  #lastPortId = 0;

  constructor(private readonly send: (envelope: Envelope) => void) {}

  on(event: 'message', listener: (message: PortMessage<Received>) => void): void {
    this.#events.on(event, listener);
  }

  postMessage(data: Sent): void {
    this.send({ kind: 'message', data });
  }

  /** Opens a port, whose other end arrives with this message. Frames are not queued, so listen on the port at once. */
  openPort(data: Sent): PortLike {
    const newPortId = ++this.#lastPortId;
    const port = this.#createPort(newPortId);
    this.send({ kind: 'message', data, newPortId });
    return port;
  }

  /** Delivers an envelope that has arrived from the other process. */
  receive(envelope: Envelope): void {
    if (envelope.kind === 'message') {
      const ports = envelope.newPortId === undefined ? [] : [this.#createPort(envelope.newPortId)];
      this.#events.emit('message', { data: envelope.data, ports });
    } else if (envelope.kind === 'close') {
      this.#closePort(envelope.portId);
    } else {
      // Node.js deserialises bytes as a view of a larger buffer, all of which another message port would copy.
      const data = envelope.data instanceof Uint8Array ? new Uint8Array(envelope.data) : envelope.data;
      this.#ports.get(envelope.portId)?.emit('message', { data });
    }
  }

  /** Closes all ports, because the other process is gone. */
  closePorts(): void {
    for (const portId of [...this.#ports.keys()]) this.#closePort(portId);
  }

  #createPort(portId: number): PortLike {
    const events = new EventEmitter();
    this.#ports.set(portId, events);
    return Object.assign(events, {
      start: () => undefined,
      postMessage: (data: unknown) => {
        if (this.#ports.has(portId)) this.send({ kind: 'frame', portId, data });
      },
      close: () => {
        if (this.#ports.delete(portId)) this.send({ kind: 'close', portId });
      },
    });
  }

  #closePort(portId: number): void {
    const port = this.#ports.get(portId);
    this.#ports.delete(portId);
    port?.emit('close');
  }
}
