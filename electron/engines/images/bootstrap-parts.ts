import type { ChildProcess } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { LabError } from '../../../shared/errors.ts';

/** Folder for the trees. Not /tmp, which is often a tmpfs with `nodev`, where no devices can be created. */
export const parentFolder = process.env['TMPDIR'] ?? '/var/tmp';

/** Configuration as in Debian's own slim images: no documentation, and apt starts no daemons. */
export const slimFiles: Readonly<Record<string, { readonly text: string; readonly mode: number }>> = {
  'usr/sbin/policy-rc.d': { text: '#!/bin/sh\nexit 101\n', mode: 0o755 },
  'etc/dpkg/dpkg.cfg.d/quorate': {
    text: [
      'path-exclude /usr/share/doc/*',
      'path-include /usr/share/doc/*/copyright',
      'path-exclude /usr/share/man/*',
      'path-exclude /usr/share/info/*',
      'path-exclude /usr/share/locale/*',
      'force-unsafe-io',
      '',
    ].join('\n'),
    mode: 0o644,
  },
  'etc/apt/apt.conf.d/quorate': {
    text: 'Acquire::Languages "none";\nAPT::Install-Recommends "false";\n',
    mode: 0o644,
  },
};

interface WaitOptions {
  readonly name: string;
  /** Its streams that have text. */
  readonly output: readonly Readable[];
  readonly onLine?: (line: string) => void;
  readonly signal: AbortSignal;
  /** Ends it when the signal fires. By default with SIGTERM. */
  readonly stop?: () => void;
}

/** Waits for a program to end and passes on its lines. @throws LabError 'image/unavailable' if it fails, 'cancelled' */
export async function waitFor(child: ChildProcess, options: WaitOptions): Promise<void> {
  const { name, output, onLine, signal, stop = () => child.kill('SIGTERM') } = options;
  const last: string[] = [];
  const keep = (line: string) => {
    last.push(line);
    if (last.length > 20) last.shift();
    onLine?.(line);
  };
  for (const input of output) createInterface({ input }).on('line', keep);
  signal.addEventListener('abort', stop, { once: true });
  if (signal.aborted) stop();
  try {
    await new Promise<void>((resolve, reject) => {
      child.once('error', (cause) => reject(new LabError('image/unavailable', `${name} is not installed.`, { cause })));
      child.once('close', (code, killedBy) => {
        if (code === 0) resolve();
        else {
          const how = killedBy ?? `exit code ${code}`;
          reject(new LabError('image/unavailable', `${name} failed with ${how}.`, { detail: last.join('\n') }));
        }
      });
    });
  } catch (error) {
    if (signal.aborted) throw new LabError('cancelled', 'Cancelled.');
    throw error;
  } finally {
    signal.removeEventListener('abort', stop);
  }
}
