import type { ChildProcess } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { LabError } from '../../../shared/errors.ts';

/**
 * The folder in which debootstrap and mmdebstrap build the Debian root file system. The default is not /tmp, because
 * that is often mounted `nodev`, which forbids device files.
 */
export const bootstrapFolder = process.env['TMPDIR'] ?? '/var/tmp';

/** What to bootstrap. */
export interface BootstrapSource {
  /** The Debian release, e.g. `trixie`. */
  readonly suite: string;
  /** The only mirror to use, and there only the release's own suite. Without it, the program chooses its sources. */
  readonly mirror?: string | undefined;
  /** The mirror that the program had chosen by itself, which the image keeps as its source. */
  readonly usualMirror?: string | undefined;
}

/** Text files, by their paths without the leading slash. */
export type ConfigFiles = Readonly<Record<string, { readonly text: string; readonly mode: number }>>;

/**
 * Returns the configuration files for the base image. After a bootstrap from one mirror, they include the usual
 * sources, so that the images on top get the security updates that still exist, from the mirrors or from the archive.
 */
export function getBaseConfigFiles({ suite, usualMirror }: BootstrapSource): ConfigFiles {
  if (usualMirror === undefined) return slimConfigFiles;
  const sources = [
    `${usualMirror} ${suite}`,
    `${usualMirror} ${suite}-updates`,
    `${usualMirror}-security ${suite}-security`,
  ];
  const text = sources.map((source) => `deb ${source} main\n`).join('');
  return { ...slimConfigFiles, 'etc/apt/sources.list': { text, mode: 0o644 } };
}

/** As in Debian's own slim images, no documentation is installed, and apt starts no daemons. */
export const slimConfigFiles: ConfigFiles = {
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
  readonly programName: string;
  readonly logStreams: readonly Readable[];
  readonly onLine?: (line: string) => void;
  readonly signal: AbortSignal;
  /** Stops the child when the signal aborts. The default sends SIGTERM. */
  readonly stop?: () => void;
}

/**
 * Waits for a bootstrap program to exit, and passes its output lines to `onLine`.
 * @throws LabError 'image/unavailable' with the last lines of output if the program fails; 'cancelled'
 */
export async function waitForBootstrapProcess(child: ChildProcess, options: WaitOptions): Promise<void> {
  const { programName, logStreams, onLine, signal, stop = () => child.kill('SIGTERM') } = options;
  const lastLines: string[] = [];
  const recordLine = (line: string) => {
    lastLines.push(line);
    if (lastLines.length > 20) lastLines.shift();
    onLine?.(line);
  };
  for (const input of logStreams) createInterface({ input }).on('line', recordLine);
  signal.addEventListener('abort', stop, { once: true });
  if (signal.aborted) stop();
  try {
    await new Promise<void>((resolve, reject) => {
      child.once('error', (cause) =>
        reject(new LabError('image/unavailable', `${programName} is not installed.`, { cause })),
      );
      child.once('close', (code, killedBy) => {
        if (code === 0) resolve();
        else {
          const exitReason = killedBy ?? `exit code ${code}`;
          reject(
            new LabError('image/unavailable', `${programName} failed with ${exitReason}.`, {
              detail: lastLines.join('\n'),
            }),
          );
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
