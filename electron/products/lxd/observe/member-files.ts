import { X509Certificate } from 'node:crypto';
import { LabError } from '../../../../shared/errors.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { LogLine } from '../../../../shared/model/logs.ts';
import { readNodeFile } from '../../../engines/nodes/read-file.ts';
import { readNodeFolder, type NodeFolder } from '../../../engines/nodes/read-folder.ts';
import type { SourceOptions } from '../../../core/observers/observed-lab.ts';
import { PolledSource } from '../../../core/observers/polled-source.ts';
import { readLastLogLines } from '../../../core/recipes/causes.ts';
import { findRepeatedExitLine, selectRecentErrors } from './log-errors.ts';
import type { LxdSources } from './sources.ts';
import { readRunningPrograms, type Listener } from '../../../core/observers/running-programs.ts';
import { tryRead } from '../../../lib/try-read.ts';
import { readRunitWantedState } from '../../../core/observers/runit-state.ts';

const pollIntervalMs = 5000;
const troubledPollIntervalMs = 2000;
const readTimeoutMs = 3000;

export interface CertificateSummary {
  /** The SHA-256 fingerprint in hexadecimal digits, as the trust store has it. */
  readonly fingerprint: string;
  readonly validFrom: Millis;
  readonly validTo: Millis;
}

/**
 * The size of a segment, a file of dqlite's Raft log. dqlite appends to open segments, named `open-N`, and allocates up
 * to three of them at a time (src/uv.h and uv_prepare.c of raft).
 */
const segmentBytes = 8 * 1024 * 1024;

/** The reason why dqlite cannot create a file in its database folder. dqlite itself logs nothing about that. */
interface DiskProblem {
  /** The reason, e.g. `its disk has no free inodes`. */
  readonly why: string;
  /** The start of the fix, to which the folder is appended, e.g. `Delete files on the disk with`. */
  readonly fixPrefix: string;
  /**
   * Whether dqlite has stopped writing, because it has no open segment left. Otherwise it continues until its open
   * segments are full, or until its daemon restarts.
   */
  readonly haveWritesStopped: boolean;
}

/** What the files of a node show about its member. The daemon's API reports none of it. */
export interface MemberFileFacts {
  /** The server certificate, with which the member authenticates to the others. Null if there is none. */
  readonly serverCertificate: CertificateSummary | null;
  /** The fingerprint of the cluster certificate, which the member presents to others. Null if there is none. */
  readonly clusterCertificateFingerprint: string | null;
  readonly diskProblem: DiskProblem | null;
  /** The recent errors in the daemon's log, the newest first. Only read while the lab is troubled. */
  readonly loggedErrors: readonly LogLine[];
  /** What the daemon prints each time that its supervisor starts it in vain. Only read while the lab is troubled. */
  readonly exitLine: LogLine | null;
  /** The kernel's error if the node does not have its cluster address. Only tested while the lab is troubled. */
  readonly addressError: string | null;
  /** The node's listening TCP sockets, or null if they could not be read. */
  readonly listeners: readonly Listener[] | null;
}

export interface MemberFilesOptions extends SourceOptions {
  readonly sources: LxdSources;
  /** Returns the member's cluster address, or null while it is unknown. */
  readonly getClusterAddress: () => string | null;
}

/**
 * Polls the certificates, the database folder and the listening sockets of an LXD node. While the lab is troubled (it
 * has a problem that needs an explanation), it polls more often, and also reads the daemon's log and tests the node's
 * cluster address.
 */
export class MemberFiles extends PolledSource {
  #facts: MemberFileFacts | null = null;
  #isTroubled = false;
  /** Whether the current facts include the log. */
  #factsIncludeLog = false;
  /** Whether another poll is due at once, because the one in flight may have missed a change. */
  #needsRepoll = false;
  /** The parsed certificates by path. They are cached because parsing costs more than reading. */
  readonly #certificateCache = new Map<
    string,
    { readonly text: string; readonly certificate: CertificateSummary | null }
  >();

  constructor(private readonly options: MemberFilesOptions) {
    super(options.now, options.sockets.pace);
    void this.poll();
  }

  /** The latest facts, or null while they are unknown. */
  get facts(): MemberFileFacts | null {
    return this.isActive ? this.#facts : null;
  }

  /** Whether the log is needed but has not been read yet. */
  get isAwaitingLog(): boolean {
    return this.#isTroubled && !this.#factsIncludeLog && this.isActive;
  }

  setTroubled(isTroubled: boolean): void {
    if (isTroubled === this.#isTroubled) return;
    this.#isTroubled = isTroubled;
    this.#factsIncludeLog = false;
    this.refresh();
  }

  /** Polls again at once, after a change that the files may show. */
  refresh(): void {
    this.#needsRepoll = true;
    void this.poll();
  }

  protected async pollOnce(): Promise<void> {
    const { sockets, sources, node, now } = this.options;
    const wasTroubledAtStart = this.#isTroubled;
    this.#needsRepoll = false;
    try {
      const [certificate, clusterCertificate, folder, logLines, addressError, running] = await Promise.all([
        this.#loadCertificate(sources.serverCertificatePath),
        this.#loadCertificate(sources.clusterCertificatePath),
        this.#readDatabaseFolder(),
        wasTroubledAtStart ? readLastLogLines(sockets, node, sources.log) : null,
        wasTroubledAtStart ? this.#findAddressError() : null,
        tryRead(readRunningPrograms(sockets, readTimeoutMs * sockets.timeoutFactor)),
      ]);
      this.#facts = {
        serverCertificate: certificate,
        clusterCertificateFingerprint: clusterCertificate?.fingerprint ?? null,
        diskProblem: folder === null ? null : findDqliteDiskProblem(folder),
        loggedErrors: selectRecentErrors(logLines ?? [], now()),
        exitLine: await this.#findExitLine(logLines ?? []),
        addressError,
        listeners: running?.listeners ?? null,
      };
    } catch (error) {
      // The node does not respond. Its `DaemonSource` reports that, so the error is ignored here.
      if (!(error instanceof LabError)) throw error;
    }
    // `setTroubled` may have been called during the poll.
    this.#factsIncludeLog = wasTroubledAtStart && this.#isTroubled;
  }

  protected afterPoll(): void {
    if (this.hasResultChanged(this.#facts, this.isAwaitingLog)) this.options.onChange();
  }

  protected getPollIntervalMs(): number {
    if (this.isAwaitingLog || this.#needsRepoll) return 0;
    return this.#isTroubled ? troubledPollIntervalMs : pollIntervalMs;
  }

  async #findExitLine(logLines: readonly LogLine[]): Promise<LogLine | null> {
    const { sockets, sources } = this.options;
    const line = findRepeatedExitLine(logLines);
    if (line === null) return null;
    // The line has no time, so only the supervisor can tell that the starts go on.
    const wantedState = await readRunitWantedState(sockets, sources.serviceName, readTimeoutMs * sockets.timeoutFactor);
    return wantedState === 'u' ? line : null;
  }

  #readDatabaseFolder(): Promise<NodeFolder | null> {
    const { sockets, sources } = this.options;
    return readNodeFolder(sockets, sources.globalDatabaseFolder, readTimeoutMs * sockets.timeoutFactor);
  }

  /** Reads a certificate, and parses it if its text has changed. Returns null if the file is missing or invalid. */
  async #loadCertificate(path: string): Promise<CertificateSummary | null> {
    const { sockets } = this.options;
    const text = (await readNodeFile(sockets, `file:${path}`, readTimeoutMs * sockets.timeoutFactor))?.toString() ?? '';
    if (this.#certificateCache.get(path)?.text !== text)
      this.#certificateCache.set(path, { text, certificate: parseCertificate(text) });
    return this.#certificateCache.get(path)?.certificate ?? null;
  }

  /**
   * Tests whether the node has its cluster address, and returns the kernel's error if it does not. It connects to a
   * port on which nothing listens, so that the daemon logs nothing: a refusal shows that the address exists.
   */
  async #findAddressError(): Promise<string | null> {
    // Extracts `172.28.31.12` from `172.28.31.12:8443`. A host name is not tested.
    const host = /^[\d.]+(?=:)/.exec(this.options.getClusterAddress() ?? '')?.[0];
    if (host === undefined) return null;
    try {
      await readNodeFile(this.options.sockets, `tcp:${host}:1`, readTimeoutMs);
      return null;
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      // oxlint-disable-next-line quorate/own-words -- the words of the C library
      return /Cannot assign requested address/.exec(error.message)?.[0] ?? null;
    }
  }
}

/** Parses a certificate in PEM format, or returns null if the text is not one. */
export function parseCertificate(text: string): CertificateSummary | null {
  try {
    const { fingerprint256, validFrom, validTo } = new X509Certificate(text);
    const fingerprint = fingerprint256.replaceAll(':', '').toLowerCase();
    return { fingerprint, validFrom: Date.parse(validFrom), validTo: Date.parse(validTo) };
  } catch {
    return null;
  }
}

/** Returns why dqlite cannot create a segment in this folder, or null if it can. */
export function findDqliteDiskProblem({
  names: fileNames,
  freeBytes,
  freeInodes,
  unwritableReason,
}: NodeFolder): DiskProblem | null {
  const hasOpenSegment = fileNames.some((name) => name.startsWith('open-'));
  const isStopped = !hasOpenSegment;
  if (unwritableReason !== null)
    return {
      why: `its database folder is not writable (${unwritableReason})`,
      fixPrefix: 'Allow writes to',
      haveWritesStopped: isStopped,
    };
  if (freeInodes === 0)
    return {
      why: 'its disk has no free inodes',
      fixPrefix: 'Delete files on the disk with',
      haveWritesStopped: isStopped,
    };
  if (freeBytes >= segmentBytes) return null;
  const why = 'its disk is full (less than 8 MiB free)';
  return { why, fixPrefix: 'Free at least 32 MiB on the disk with', haveWritesStopped: isStopped };
}
