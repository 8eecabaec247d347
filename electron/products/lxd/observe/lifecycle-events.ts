import { WebSocket } from 'ws';
import type { NodeSockets } from '../../../engines/nodes/node-sockets.ts';
import { nodeTimers } from '../../../lib/node-timers.ts';

/** Milliseconds: for a connection to open, and until the next attempt. */
const limits = { connect: 5000, retry: 2000 };

export interface LifecycleOptions {
  readonly sockets: NodeSockets;
  /** Path of the daemon's unix socket. */
  readonly socket: string;
  /** An action, e.g. `instance-created`; null if events may have been missed, because the stream has just started. */
  readonly onEvent: (action: string | null) => void;
  /** The stream ended, so the daemon may have stopped. */
  readonly onEnd: () => void;
}

/** The lifecycle events that one daemon sends: its own and those of other members. Reconnects until it is stopped. */
export class LifecycleEvents {
  #socket: WebSocket | null = null;
  #wanted = false;
  #stopTimer: () => void = () => {};

  constructor(private readonly options: LifecycleOptions) {}

  follow(wanted: boolean): void {
    if (wanted === this.#wanted) return;
    this.#wanted = wanted;
    this.#stopTimer();
    if (wanted) this.#open();
    else this.#drop();
  }

  #open(): void {
    const { sockets, socket: path, onEvent } = this.options;
    const socket = new WebSocket('ws://unix/1.0/events?type=lifecycle&all-projects=true', {
      createConnection: () => sockets.stream(path) as never,
      handshakeTimeout: limits.connect,
      perMessageDeflate: false,
    });
    this.#socket = socket;
    socket.on('open', () => onEvent(null));
    socket.on('message', (data: Buffer) => {
      const action = readAction(data.toString());
      if (action !== null) onEvent(action);
    });
    // A `close` follows each error.
    socket.on('error', () => undefined);
    socket.on('close', () => {
      if (this.#socket !== socket) return;
      this.#socket = null;
      this.#stopTimer = nodeTimers.after(limits.retry, () => this.#open());
      this.options.onEnd();
    });
  }

  #drop(): void {
    const socket = this.#socket;
    this.#socket = null;
    socket?.terminate();
  }
}

/** E.g. `cluster-member-removed` of `{"metadata": {"action": …}, "type": "lifecycle"}`; null for any other message. */
export function readAction(message: string): string | null {
  try {
    const value = JSON.parse(message) as { type?: unknown; metadata?: { action?: unknown } | null } | null;
    const action = value?.type === 'lifecycle' ? value.metadata?.action : null;
    return typeof action === 'string' ? action : null;
  } catch {
    return null;
  }
}
