import { createHash } from 'node:crypto';
import { mkdirSync, watch } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import * as v from 'valibot';
import { nodeAbilities, type PreflightResult } from '../../../../shared/model/engine.ts';
import { kernelAbilities } from '../../../../shared/model/link.ts';
import { StateFile, tryParseJson } from '../../../lib/state/state-file.ts';

/** The engine that a result is about. */
export interface PreflightSubject {
  /** Identifies the engine, whichever socket it is reached through. */
  readonly identity: string;
  /** The versions of the engine, its runtime and its kernel, and its security options. A change voids the result. */
  readonly configuration: string;
}

/** A result, with the image in which it was obtained. */
export interface StoredPreflight extends PreflightResult {
  readonly image: string;
}

const fileSchema = v.object({
  version: v.literal(1),
  configuration: v.string(),
  checkedAt: v.number(),
  image: v.string(),
  checks: v.array(
    v.object({
      ability: v.picklist([...nodeAbilities, ...kernelAbilities]),
      works: v.boolean(),
      why: v.exactOptional(v.string()),
    }),
  ),
  whyNotRun: v.exactOptional(v.string()),
});

const folderName = 'preflight';

/** How long deploys do not repeat a check that could not run, which may have waited for its timeout. */
const retryDelayMs = 24 * 3_600_000;

/** The results of preflight checks, with one file for each engine. A file that cannot be read counts as missing. */
export class PreflightStore {
  /** The texts that could not be written, by path. This process still goes by them. */
  readonly #unwrittenTexts = new Map<string, string>();

  constructor(private readonly stateFolder: string) {}

  /** Returns the engine's result, or null if its check is due. */
  async read(subject: PreflightSubject): Promise<StoredPreflight | null> {
    const file = this.#getFile(subject);
    const text = this.#unwrittenTexts.get(file.path) ?? (await file.read().catch(() => null));
    const { success, output } = v.safeParse(fileSchema, tryParseJson(text ?? ''));
    if (!success || output.configuration !== subject.configuration) return null;
    return output.whyNotRun !== undefined && Date.now() - output.checkedAt > retryDelayMs ? null : output;
  }

  /** Replaces the engine's result. Null makes its check due. */
  async write(subject: PreflightSubject, result: StoredPreflight | null): Promise<void> {
    const file = this.#getFile(subject);
    const { configuration } = subject;
    const text = result === null ? '' : JSON.stringify({ version: 1, configuration, checkedAt: Date.now(), ...result });
    await (result === null ? file.remove() : file.write(text)).then(
      () => this.#unwrittenTexts.delete(file.path),
      () => this.#unwrittenTexts.set(file.path, text),
    );
  }

  /**
   * Calls back after any process has changed a result, or never if the folder cannot be watched.
   * @returns a function that stops watching
   */
  watch(onChange: () => void): () => void {
    const folder = join(this.stateFolder, folderName);
    try {
      mkdirSync(folder, { recursive: true, mode: 0o700 });
      const watcher = watch(folder, { persistent: false }, (_event, name) => name?.endsWith('.next') || onChange());
      watcher.on('error', () => undefined);
      return () => watcher.close();
    } catch {
      return () => {};
    }
  }

  /** Returns a name for the engine's test container that differs between state folders, and so between users. */
  getContainerName(): string {
    return `quorate-preflight-${hash(`${hostname()} ${this.stateFolder}`)}`;
  }

  #getFile({ identity }: PreflightSubject): StateFile {
    return new StateFile(join(this.stateFolder, folderName, `${hash(identity)}.json`));
  }
}

const hash = (text: string) => createHash('sha256').update(text).digest('hex').slice(0, 12);
