import { MessageChannelMain, utilityProcess, type UtilityProcess, type WebContents } from 'electron';
import { withFallback } from '../lib/with-timeout.ts';

/** Milliseconds that the backend has to end by itself. */
const endTimeout = 5000;

/**
 * Runs the backend in its own process, so that it cannot freeze or crash the window. The process is started when a page
 * connects. When it ends, the pages are notified and connect again.
 */
export class BackendProcess {
  #child: UtilityProcess | null = null;
  readonly #pages = new Set<WebContents>();

  constructor(private readonly script: string) {}

  /** Connects a page with the backend. Its preload script passes the port on to the page. */
  connect(page: WebContents): void {
    const { port1, port2 } = new MessageChannelMain();
    this.#running().postMessage({ connect: true }, [port1]);
    page.postMessage('quorate:port', null, [port2]);
    this.#pages.add(page);
    page.once('destroyed', () => this.#pages.delete(page));
  }

  /**
   * Asks the backend to end, kills it if it hangs, and then resolves. This closes all terminals, but labs keep running.
   */
  async end(): Promise<void> {
    const child = this.#child;
    if (child === null) return;
    const exited = new Promise<true>((resolve) => child.once('exit', () => resolve(true)));
    child.postMessage({ end: true });
    if (await withFallback(exited, endTimeout, false)) return;
    // Not `child.kill()`: it sends SIGTERM, which a hanging process may never act on.
    if (child.pid !== undefined) process.kill(child.pid, 'SIGKILL');
  }

  #running(): UtilityProcess {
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
