import { LabError } from '../../shared/errors.ts';
import type { DesktopAction, DesktopNotice } from '../../shared/model/desktop-notice.ts';
import type { DesktopSaving } from '../../shared/model/desktop-save.ts';
import type { RpcFrame, Transport } from '../../shared/rpc/transport.ts';
import type { BackendDialer } from './connection.svelte.ts';
import { words } from './words.ts';

/**
 * The API that the desktop window's preload script exposes as `window.quorate`. It responds to `connect` by posting a
 * message port to the window.
 */
export interface DesktopBridge {
  connect(): void;
  /** Tells the app that the page is shown and hears the backend. Otherwise the app soon offers the browser. */
  reportConnected(): void;
  /** The absolute path of a file that the user chose or dropped; `''` if it has none. */
  pathOf(file: File): string;
  /** Calls the listener with the notices of the desktop app, soon and after each change. */
  watchNotices(listener: (notices: readonly DesktopNotice[]) => void): void;
  /** Calls the listener when the user chooses the manual in the Help menu. */
  onManualRequested(listener: () => void): void;
  /** Performs the action of a notice's button. */
  act(action: DesktopAction): void;
  readonly saving: DesktopSaving;
}

declare global {
  interface Window {
    readonly quorate?: DesktopBridge;
  }
}

const storageKey = 'quorate.token';

/**
 * Moves the access token from the URL fragment `#token=…` to this tab's session storage, so that it does not get into
 * the history, bookmarks or screenshots. Returns the token of this tab, or `''`.
 */
export function moveTokenToStorage(
  location: Pick<Location, 'hash' | 'pathname' | 'search'>,
  history: Pick<History, 'replaceState'>,
  storage: Pick<Storage, 'getItem' | 'setItem'>,
): string {
  // Matches `#token=TOKEN` and `#token=TOKEN&/lab/demo`. The part after the token is the route, which is kept.
  const match = /^#(?:.*&)?token=([\w-]+)(?:&(.*))?$/.exec(location.hash);
  if (match !== null) {
    storage.setItem(storageKey, match[1] ?? '');
    history.replaceState(null, '', `${location.pathname}${location.search}#${match[2] ?? '/'}`);
  }
  return storage.getItem(storageKey) ?? '';
}

/**
 * The delay before each retry of a WebSocket. Retries are needed because a browser cancels a connection attempt
 * whenever a network interface of this machine appears or disappears. To the page, that looks like a refusal.
 */
const retryDelaysMs = [50, 100, 200, 400];

/**
 * Returns a dialer that connects with a WebSocket to the same origin, with a few retries. The token is sent as a
 * sub-protocol, so that it is not in the address or in logs. The dialer throws `door/closed` if the backend is
 * unreachable, and `auth/refused` if it rejects the token.
 */
export function dialSocket(origin: string, token: string): BackendDialer {
  const tryOpenSocket = () =>
    new Promise<Transport | null>((resolve) => {
      const socket = new WebSocket(origin.replace(/^http/, 'ws') + '/rpc', ['quorate', `token.${token}`]);
      socket.binaryType = 'arraybuffer';
      socket.onopen = () => resolve(createSocketTransport(socket));
      socket.onclose = () => resolve(null);
    });
  return async () => {
    let transport = await tryOpenSocket();
    for (const delayMs of retryDelaysMs) {
      if (transport !== null) break;
      const delay = new Promise((resolve) => setTimeout(resolve, delayMs));
      transport = await delay.then(tryOpenSocket);
    }
    if (transport !== null) return transport;
    // Browsers do not say why a socket was refused. If the page itself can still be loaded, the backend is running, so
    // it must have rejected the token.
    await fetch(origin, { cache: 'no-store' }).catch(() => {
      throw new LabError('door/closed', 'The Quorate backend is not responding.');
    });
    const hasToken = token !== '';
    throw new LabError('auth/refused', words.connection[hasToken ? 'oldToken' : 'noToken']);
  };
}

function createSocketTransport(socket: WebSocket): Transport {
  return {
    send: (frame) => {
      if (socket.readyState !== WebSocket.OPEN) return;
      // A binary frame can be a view of a larger buffer. `slice` copies only the frame's bytes.
      socket.send(typeof frame === 'string' ? frame : frame.slice());
    },
    onFrame: (listener) => {
      socket.onmessage = (event: MessageEvent<string | ArrayBuffer>) => listener(asFrame(event.data));
    },
    onClose: (listener) => {
      socket.onclose = (event) =>
        listener(event.reason === '' ? 'The connection to the Quorate backend was closed.' : event.reason);
    },
    close: () => socket.close(),
  };
}

/** Returns a dialer that connects with a message port from the preload script of the desktop window. */
export function dialBridge(bridge: DesktopBridge): BackendDialer {
  return () =>
    new Promise((resolve) => {
      const onMessage = (event: MessageEvent<unknown>) => {
        const [port] = event.ports;
        if (event.source !== window || event.data !== 'quorate:port' || port === undefined) return;
        window.removeEventListener('message', onMessage);
        resolve(createPortTransport(port));
      };
      window.addEventListener('message', onMessage);
      bridge.connect();
    });
}

function createPortTransport(port: MessagePort): Transport {
  return {
    send: (frame) => port.postMessage(frame),
    onFrame: (listener) => {
      // Setting onmessage starts the port.
      port.onmessage = (event: MessageEvent<string | Uint8Array | ArrayBuffer>) => listener(asFrame(event.data));
    },
    onClose: (listener) => {
      // A port has no event for a closed connection, so the preload script sends a message.
      const onMessage = (event: MessageEvent<unknown>) => {
        if (event.source !== window || event.data !== 'quorate:gone') return;
        window.removeEventListener('message', onMessage);
        listener('The connection to the Quorate backend was closed.');
      };
      window.addEventListener('message', onMessage);
    },
    close: () => port.close(),
  };
}

function asFrame(data: string | Uint8Array | ArrayBuffer): RpcFrame {
  return data instanceof ArrayBuffer ? new Uint8Array(data) : data;
}
