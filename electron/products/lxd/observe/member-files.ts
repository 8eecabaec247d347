import { X509Certificate } from 'node:crypto';
import { LabError } from '../../../../shared/errors.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { LogLine } from '../../../../shared/model/logs.ts';
import { readNodeFile } from '../../../engines/nodes/read-file.ts';
import { readNodeFolder, type NodeFolder } from '../../../engines/nodes/read-folder.ts';
import type { SourceOptions } from '../../../core/observers/observed-lab.ts';
import { PolledSource } from '../../../core/observers/polled-source.ts';
import { readLastLogLines } from '../../../core/recipes/causes.ts';
import { selectRecentErrors } from './log-errors.ts';
import type { LxdSources } from './sources.ts';

/** The interval between two polls, the interval while the lab has a problem, and the timeout for reading a file. */
const timingMs = { interval: 5000, troubledInterval: 2000, file: 3000 };

export interface CertificateSummary {
  /** The SHA-256 fingerprint in hexadecimal digits, as the trust store has it. */
  readonly fingerprint: string;
  readonly validFrom: Millis;
  readonly validTo: Millis;
}

/**
 * The size of dqlite's open segments, the files `open-N` to which it appends. It allocates up to three at a time
 * (src/uv.h and uv_prepare.c of raft).
 */
const segmentBytes = 8 * 1024 * 1024;

/** The reason why dqlite cannot create a file in its data directory. dqlite itself logs nothing about that. */
interface DiskProblem {
  /** The reason, e.g. `its disk has no free inodes`. */
  readonly why: string;
  /** The start of the fix, to which the directory is appended, e.g. `Delete files on the disk with`. */
  readonly help: string;
  /**
   * Whether dqlite has stopped writing, because it has no open segment left. Otherwise it continues until its open
   * segments are full, or until its daemon restarts.
   */
  readonly isStopped: boolean;
}

/** What the files of a node show about its member. The daemon's API reports none of it. */
export interface MemberFileFacts {
  /** The server certificate, with which the member authenticates to the others. Null if there is none. */
  readonly certificate: CertificateSummary | null;
  /** The fingerprint of the cluster certificate, which the member presents to others. Null if there is none. */
  readonly clusterCertificate: string | null;
  readonly disk: DiskProblem | null;
  /** The recent errors in the daemon's log, the newest first. Only read while the lab has a problem. */
  readonly errors: readonly LogLine[];
  /** The kernel's error if the node does not have its cluster address. Only tested while the lab has a problem. */
  readonly addressError: string | null;
}

export interface MemberFilesOptions extends SourceOptions {
  readonly sources: LxdSources;
  /** Returns the member's cluster address, or null while it is unknown. */
  readonly address: () => string | null;
}

/**
 * Polls the certificates and the database directory of an LXD node. While the lab is troubled, i.e. has a problem that
 * needs an explanation, it polls more often, and also reads the daemon's log and tests the node's cluster address. The
 * inherited `open` is true while the source is neither paused nor closed.
 */
export class MemberFiles extends PolledSource {
  #facts: MemberFileFacts | null = null;
  #isTroubled = false;
  /** Whether the current facts include the log. */
  #hasLog = false;
  /** Whether a new poll is due, because one that is in flight may have missed a change. */
  #isStale = false;
  /** The parsed certificates by path. They are cached because parsing costs more than reading. */
  readonly #parsed = new Map<string, { readonly text: string; readonly certificate: CertificateSummary | null }>();

  constructor(private readonly options: MemberFilesOptions) {
    super(options.now);
    void this.poll();
  }

  /** The latest facts, or null while they are unknown. */
  get facts(): MemberFileFacts | null {
    return this.open ? this.#facts : null;
  }

  /** Whether the log is needed but has not been read yet. */
  get isReading(): boolean {
    return this.#isTroubled && !this.#hasLog && this.open;
  }

  setTroubled(isTroubled: boolean): void {
    if (isTroubled === this.#isTroubled) return;
    this.#isTroubled = isTroubled;
    this.#hasLog = false;
    this.refresh();
  }

  /** Polls again at once, after a change that the files may show. */
  refresh(): void {
    this.#isStale = true;
    void this.poll();
  }

  protected async pollOnce(): Promise<void> {
    const { sockets, sources, node, now } = this.options;
    const wasTroubledAtStart = this.#isTroubled;
    this.#isStale = false;
    try {
      const [certificate, clusterCertificate, folder, lines, addressError] = await Promise.all([
        this.#loadCertificate(sources.certificate),
        this.#loadCertificate(sources.clusterCertificate),
        this.#readDatabaseFolder(),
        wasTroubledAtStart ? readLastLogLines(sockets, node, sources.log) : null,
        wasTroubledAtStart ? this.#testAddress() : null,
      ]);
      this.#facts = {
        certificate,
        clusterCertificate: clusterCertificate?.fingerprint ?? null,
        disk: folder === null ? null : findDqliteDiskProblem(folder),
        errors: selectRecentErrors(lines ?? [], now()),
        addressError,
      };
    } catch (error) {
      // The node does not respond. Its `DaemonSource` reports that, so the error is ignored here.
      if (!(error instanceof LabError)) throw error;
    }
    // `setTroubled` may have been called during the poll.
    this.#hasLog = wasTroubledAtStart && this.#isTroubled;
  }

  protected afterPoll(): void {
    if (this.hasResultChanged(this.#facts, this.isReading)) this.options.onChange();
  }

  protected getPollIntervalMs(): number {
    if (this.isReading || this.#isStale) return 0;
    return this.#isTroubled ? timingMs.troubledInterval : timingMs.interval;
  }

  #readDatabaseFolder(): Promise<NodeFolder | null> {
    const { sockets, sources } = this.options;
    return readNodeFolder(sockets, sources.globalDatabase, timingMs.file * sockets.timeoutFactor);
  }

  /** Reads a certificate, and parses it if its text has changed. Returns null if the file is missing or invalid. */
  async #loadCertificate(path: string): Promise<CertificateSummary | null> {
    const { sockets } = this.options;
    const text = (await readNodeFile(sockets, `file:${path}`, timingMs.file * sockets.timeoutFactor))?.toString() ?? '';
    if (this.#parsed.get(path)?.text !== text) this.#parsed.set(path, { text, certificate: parseCertificate(text) });
    return this.#parsed.get(path)?.certificate ?? null;
  }

  /**
   * Tests whether the node has its cluster address, and returns the kernel's error if it does not. It connects to a
   * port on which nothing listens, so that the daemon logs nothing: a refusal shows that the address exists.
   */
  async #testAddress(): Promise<string | null> {
    // Extracts `172.28.31.12` from `172.28.31.12:8443`. A host name is not tested.
    const host = /^[\d.]+(?=:)/.exec(this.options.address() ?? '')?.[0];
    if (host === undefined) return null;
    try {
      await readNodeFile(this.options.sockets, `tcp:${host}:1`, timingMs.file);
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

/**
 * Returns why dqlite cannot create a segment (a file of its Raft log) in this directory, or null if it can. `refusal`
 * is the system's error if the directory is not writable.
 */
export function findDqliteDiskProblem({ names, freeBytes, freeInodes, refusal }: NodeFolder): DiskProblem | null {
  const isStopped = !names.some((name) => name.startsWith('open-'));
  if (refusal !== null)
    return { why: `its database folder is not writable (${refusal})`, help: 'Allow writes to', isStopped };
  if (freeInodes === 0) return { why: 'its disk has no free inodes', help: 'Delete files on the disk with', isStopped };
  if (freeBytes >= segmentBytes) return null;
  const why = 'its disk is full (less than 8 MiB free)';
  return { why, help: 'Free at least 32 MiB on the disk with', isStopped };
}
