import { X509Certificate } from 'node:crypto';
import { LabError } from '../../../../shared/errors.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { LogLine } from '../../../../shared/model/logs.ts';
import { readFile } from '../../../engines/nodes/read-file.ts';
import { readFolder, type Folder } from '../../../engines/nodes/read-folder.ts';
import type { SourceOptions } from '../../../core/observers/observed-lab.ts';
import { PolledSource } from '../../../core/observers/polled-source.ts';
import { lastLines } from '../../../core/recipes/causes.ts';
import { recentErrors } from './log-errors.ts';
import type { LxdSources } from './sources.ts';

/** Milliseconds: between two looks, the same while something is wrong, and for a file. */
const pace = { look: 5000, troubled: 2000, file: 3000 };

export interface Certificate {
  /** SHA-256 in hexadecimal digits, as the trust store has it. */
  readonly fingerprint: string;
  readonly validFrom: Millis;
  readonly validTo: Millis;
}

/**
 * Bytes. dqlite appends to files `open-N` of this size, which it allocates up to three at a time (src/uv.h and
 * uv_prepare.c of raft).
 */
const segment = 8 * 1024 * 1024;

/** Why dqlite cannot add a file to its folder. It logs nothing about that. */
interface DiskProblem {
  /** E.g. `its disk has no free inodes`. */
  readonly why: string;
  /** What helps, for the folder to follow, e.g. `Delete files on the disk with`. */
  readonly help: string;
  /**
   * It has no segment left to append to. Otherwise it goes on until those are full, or until its daemon starts again.
   */
  readonly isStopped: boolean;
}

/** What the files of a node say about its member. The daemon reports none of it. */
export interface FileFacts {
  /** With which it logs in to other members. Null if there is none. */
  readonly certificate: Certificate | null;
  /** The fingerprint of the certificate that it shows to others. Null if there is none. */
  readonly clusterCertificate: string | null;
  readonly disk: DiskProblem | null;
  /** The recent errors in its log, the newest first. Only read while something is wrong. */
  readonly errors: readonly LogLine[];
  /** The kernel's error if the node does not have its cluster address. Only tried while something is wrong. */
  readonly addressError: string | null;
}

export interface FilesOptions extends SourceOptions {
  readonly sources: LxdSources;
  /** Its cluster address; null while unknown. */
  readonly address: () => string | null;
}

/** Reads the certificates and the database folder of a node, and its log while the lab has a problem. */
export class MemberFiles extends PolledSource {
  #facts: FileFacts | null = null;
  #isTroubled = false;
  /** The facts include the log. */
  #hasLog = false;
  /** A look is due that begins after now. */
  #isStale = false;
  /** By path, since parsing costs more than reading. */
  readonly #parsed = new Map<string, { readonly text: string; readonly certificate: Certificate | null }>();

  constructor(private readonly options: FilesOptions) {
    super(options.now);
    void this.poll();
  }

  /** Null while unknown. */
  get facts(): FileFacts | null {
    return this.open ? this.#facts : null;
  }

  /** The log is needed, and is about to be read. */
  get isReading(): boolean {
    return this.#isTroubled && !this.#hasLog && this.open;
  }

  setTroubled(isTroubled: boolean): void {
    if (isTroubled === this.#isTroubled) return;
    this.#isTroubled = isTroubled;
    this.#hasLog = false;
    this.look();
  }

  /** Something has changed that the files may show. */
  look(): void {
    this.#isStale = true;
    void this.poll();
  }

  protected async ask(): Promise<void> {
    const { sockets, sources, node, now } = this.options;
    const isTroubled = this.#isTroubled;
    this.#isStale = false;
    try {
      const [certificate, cluster, folder, lines, addressError] = await Promise.all([
        this.#certificate(sources.certificate),
        this.#certificate(sources.clusterCertificate),
        this.#folder(),
        isTroubled ? lastLines(sockets, node, sources.log) : null,
        isTroubled ? this.#addressError() : null,
      ]);
      this.#facts = {
        certificate,
        clusterCertificate: cluster?.fingerprint ?? null,
        disk: folder === null ? null : diskProblem(folder),
        errors: recentErrors(lines ?? [], now()),
        addressError,
      };
    } catch (error) {
      // The node does not respond, which its daemon's source reports.
      if (!(error instanceof LabError)) throw error;
    }
    this.#hasLog = isTroubled && this.#isTroubled;
  }

  protected asked(): void {
    if (this.isNews(this.#facts, this.isReading)) this.options.onChange();
  }

  protected pause(): number {
    return this.isReading || this.#isStale ? 0 : this.#isTroubled ? pace.troubled : pace.look;
  }

  #folder(): Promise<Folder | null> {
    const { sockets, sources } = this.options;
    return readFolder(sockets, sources.globalDatabase, pace.file * sockets.timeoutFactor);
  }

  async #certificate(path: string): Promise<Certificate | null> {
    const { sockets } = this.options;
    const text = (await readFile(sockets, `file:${path}`, pace.file * sockets.timeoutFactor))?.toString() ?? '';
    if (this.#parsed.get(path)?.text !== text) this.#parsed.set(path, { text, certificate: readCertificate(text) });
    return this.#parsed.get(path)?.certificate ?? null;
  }

  /**
   * Connects to a port on which nothing listens: a refusal shows that the node has the address, and the daemon logs
   * nothing.
   */
  async #addressError(): Promise<string | null> {
    const host = /^[\d.]+(?=:)/.exec(this.options.address() ?? '')?.[0];
    if (host === undefined) return null;
    try {
      await readFile(this.options.sockets, `tcp:${host}:1`, pace.file);
      return null;
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      // oxlint-disable-next-line quorate/own-words -- the words of the C library
      return /Cannot assign requested address/.exec(error.message)?.[0] ?? null;
    }
  }
}

/** Null if the text is no certificate in PEM. */
export function readCertificate(text: string): Certificate | null {
  try {
    const { fingerprint256, validFrom, validTo } = new X509Certificate(text);
    const fingerprint = fingerprint256.replaceAll(':', '').toLowerCase();
    return { fingerprint, validFrom: Date.parse(validFrom), validTo: Date.parse(validTo) };
  } catch {
    return null;
  }
}

/** Null if there is none. */
export function diskProblem({ names, freeBytes, freeInodes, refusal }: Folder): DiskProblem | null {
  const isStopped = !names.some((name) => name.startsWith('open-'));
  if (refusal !== null)
    return { why: `its database folder is not writable (${refusal})`, help: 'Allow writes to', isStopped };
  if (freeInodes === 0) return { why: 'its disk has no free inodes', help: 'Delete files on the disk with', isStopped };
  if (freeBytes >= segment) return null;
  const why = 'its disk is full (less than 8 MiB free)';
  return { why, help: 'Free at least 32 MiB on the disk with', isStopped };
}
