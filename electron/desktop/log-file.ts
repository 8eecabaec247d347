import { appendFileSync, mkdirSync, renameSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { maskSecrets } from '../lib/secrets/mask-secrets.ts';

/** Longer entries are cut off, so that one of them cannot displace the whole log. */
const maxEntryLength = 8000;

/**
 * The log of the desktop app, `logs/desktop.log` in the state folder. Secrets are masked before they are written. A
 * full log replaces `desktop.1.log`, so the two files together never hold much more than twice `maxBytes`.
 */
export class LogFile {
  readonly path: string;
  readonly previousPath: string;

  constructor(
    stateFolder: string,
    private readonly maxBytes = 2 ** 20,
  ) {
    this.path = join(stateFolder, 'logs', 'desktop.log');
    this.previousPath = join(stateFolder, 'logs', 'desktop.1.log');
  }

  /**
   * Appends an entry. It writes synchronously, so that the last entries before a crash are stored. If the file cannot
   * be written, the entry goes to stderr.
   */
  write(source: 'app' | 'backend' | 'page', text: string): void {
    const entry = `${new Date().toISOString()} ${source}: ${maskSecrets(text).slice(0, maxEntryLength)}\n`;
    try {
      mkdirSync(dirname(this.path), { recursive: true, mode: 0o700 });
      const size = statSync(this.path, { throwIfNoEntry: false })?.size ?? 0;
      if (size >= this.maxBytes) renameSync(this.path, this.previousPath);
      appendFileSync(this.path, entry, { mode: 0o600 });
    } catch (error) {
      console.error(`${entry}(not logged: ${String(error)})`);
    }
  }
}
