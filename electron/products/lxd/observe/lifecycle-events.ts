import { WebSocket } from 'ws';
import type { NodeSockets } from '../../../engines/nodes/node-sockets.ts';
import { nodeTimers } from '../../../lib/node-timers.ts';

/** The timeout for opening the connection, and the delay before reconnecting. */
const timingMs = { connect: 5000, retry: 2000 };

export interface LifecycleOptions {
  readonly sockets: NodeSockets;
  /** Path of the daemon's unix socket. */
  readonly socket: string;
  /**
   * Called with the action of each event, e.g. `instance-created`, and with null when the stream opens, because events
   * may have been missed until then.
   */
  readonly onEvent: (action: string | null) => void;
  /** Called when the stream ends, which may mean that the daemon has stopped. */
  readonly onEnd: () => void;
}

/**
 * Subscribes to the lifecycle events of one LXD or Incus daemon over a WebSocket. They include the events of the other
 * members. It reconnects until it is stopped with `follow(false)`.
 */
export class LifecycleEvents {
  #socket: WebSocket | null = null;
  #isFollowing = false;
  #stopTimer: () => void = () => {};

  constructor(private readonly options: LifecycleOptions) {}

  follow(shouldFollow: boolean): void {
    if (shouldFollow === this.#isFollowing) return;
    this.#isFollowing = shouldFollow;
    this.#stopTimer();
    if (shouldFollow) this.#open();
    else this.#disconnect();
  }

  #open(): void {
    const { sockets, socket: path, onEvent } = this.options;
    const socket = new WebSocket('ws://unix/1.0/events?type=lifecycle&all-projects=true', {
      createConnection: () => sockets.stream(path) as never,
      handshakeTimeout: timingMs.connect,
      perMessageDeflate: false,
    });
    this.#socket = socket;
    socket.on('open', () => onEvent(null));
    socket.on('message', (data: Buffer) => {
      const action = parseLifecycleAction(data.toString());
      if (action !== null) onEvent(action);
    });
    // Errors are ignored, because a `close` event follows each one.
    socket.on('error', () => undefined);
    socket.on('close', () => {
      if (this.#socket !== socket) return;
      this.#socket = null;
      this.#stopTimer = nodeTimers.after(timingMs.retry, () => this.#open());
      this.options.onEnd();
    });
  }

  #disconnect(): void {
    const socket = this.#socket;
    this.#socket = null;
    socket?.terminate();
  }
}

/**
 * Extracts the action, e.g. `cluster-member-removed`, from `{"metadata": {"action": …}, "type": "lifecycle"}`. Returns
 * null for any other message.
 */
export function parseLifecycleAction(message: string): string | null {
  try {
    const value = JSON.parse(message) as { type?: unknown; metadata?: { action?: unknown } | null } | null;
    const action = value?.type === 'lifecycle' ? value.metadata?.action : null;
    return typeof action === 'string' ? action : null;
  } catch {
    return null;
  }
}
