import { MessageChannelMain, utilityProcess, type UtilityProcess, type WebContents } from 'electron';
import { withFallback } from '../lib/with-timeout.ts';

/** How long the backend has to exit by itself before it is killed. */
const exitTimeoutMs = 5000;

/**
 * Runs the desktop app's backend in its own process, so that it cannot freeze or crash the window. The process is
 * started when a page connects. If it exits, the pages are notified and reconnect.
 */
export class BackendProcess {
  #child: UtilityProcess | null = null;
  readonly #pages = new Set<WebContents>();

  constructor(private readonly script: string) {}

  /** Connects a page to the backend with a message channel. The preload script passes the port on to the page. */
  connect(page: WebContents): void {
    const { port1, port2 } = new MessageChannelMain();
    this.#ensureStarted().postMessage({ connect: true }, [port1]);
    page.postMessage('quorate:port', null, [port2]);
    this.#pages.add(page);
    page.once('destroyed', () => this.#pages.delete(page));
  }

  /** Tells the backend to exit, and kills it if it hangs. This closes all terminals, but labs keep running. */
  async end(): Promise<void> {
    const child = this.#child;
    if (child === null) return;
    const exited = new Promise<true>((resolve) => child.once('exit', () => resolve(true)));
    child.postMessage({ end: true });
    const hasExited = await withFallback(exited, exitTimeoutMs, false);
    if (hasExited) return;
    // `child.kill()` is not enough: it sends SIGTERM, which a hanging process may never handle.
    if (child.pid !== undefined) process.kill(child.pid, 'SIGKILL');
  }

  #ensureStarted(): UtilityProcess {
    if (this.#child !== null) return this.#child;
    const child = utilityProcess.fork(this.script, [], { serviceName: 'Quorate backend' });
    this.#child = child;
    child.once('exit', () => {
      this.#child = null;
      for (const page of this.#pages) page.postMessage('quorate:gone', null);
      this.#pages.clear();
    });
    return child;
  }
}
