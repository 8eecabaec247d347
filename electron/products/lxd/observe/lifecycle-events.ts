import { WebSocket } from 'ws';
import type { NodeSockets } from '../../../engines/nodes/node-sockets.ts';
import { nodeTimers } from '../../../lib/node-timers.ts';

const connectTimeoutMs = 5000;
const reconnectDelayMs = 2000;

export interface LifecycleOptions {
  readonly sockets: NodeSockets;
  /** The path of the daemon's Unix socket. */
  readonly socketPath: string;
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
 * cluster members. It reconnects until it is stopped with `setFollowing(false)`.
 */
export class LifecycleEvents {
  #webSocket: WebSocket | null = null;
  #isFollowing = false;
  #cancelReconnect: () => void = () => {};

  constructor(private readonly options: LifecycleOptions) {}

  setFollowing(shouldFollow: boolean): void {
    if (shouldFollow === this.#isFollowing) return;
    this.#isFollowing = shouldFollow;
    this.#cancelReconnect();
    if (shouldFollow) this.#open();
    else this.#disconnect();
  }

  #open(): void {
    const { sockets, socketPath, onEvent } = this.options;
    const webSocket = new WebSocket('ws://unix/1.0/events?type=lifecycle&all-projects=true', {
      createConnection: () => sockets.stream(socketPath) as never,
      handshakeTimeout: connectTimeoutMs,
      perMessageDeflate: false,
    });
    this.#webSocket = webSocket;
    webSocket.on('open', () => onEvent(null));
    webSocket.on('message', (data: Buffer) => {
      const action = parseLifecycleAction(data.toString());
      if (action !== null) onEvent(action);
    });
    // Errors are ignored, because a `close` event follows each one.
    webSocket.on('error', () => undefined);
    webSocket.on('close', () => {
      const wasDisconnectedOnPurpose = this.#webSocket !== webSocket;
      if (wasDisconnectedOnPurpose) return;
      this.#webSocket = null;
      this.#cancelReconnect = nodeTimers.after(reconnectDelayMs, () => this.#open());
      this.options.onEnd();
    });
  }

  #disconnect(): void {
    const webSocket = this.#webSocket;
    this.#webSocket = null;
    webSocket?.terminate();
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
