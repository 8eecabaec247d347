import { realpathSync } from 'node:fs';
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import * as v from 'valibot';
import { LabError } from '../../../../shared/errors.ts';
import { recipeHash, recipeTestResult } from '../../../../shared/model/recipe-folder.ts';
import type { TarFile } from '../../../lib/tar.ts';
import { withProcessLock } from '../../../lib/state/process-lock.mjs';
import { parsed, StateFile, textAt } from '../../../lib/state/state-file.ts';
import { writeFolder } from '../../../lib/state/write-folder.ts';
import { recipeFileNames } from '../format/recipe-file.ts';
import { readFolder } from './folder-files.ts';
import { carriedOf, digests, hashOf, type Carried } from './version.ts';

const approval = v.looseObject({
  hash: recipeHash,
  name: v.string(),
  ...digests.entries,
  /** Where it was read last. */
  folder: v.optional(v.string()),
  /** Its needs that reach the host, as far as the user has named them. */
  allowed: v.array(v.string()),
  /** It is listed under its name. */
  added: v.optional(v.literal(true)),
  /** The user has only seen the recipe.yaml that a lab carries, and there is no copy. */
  partial: v.optional(v.literal(true)),
});
export type Approval = v.InferOutput<typeof approval>;

const trust = v.looseObject({
  folder: v.string(),
  name: v.string(),
  needs: v.array(v.string()),
  allowed: v.array(v.string()),
});
export type Trust = v.InferOutput<typeof trust>;

const test = v.object({ hash: recipeHash, result: recipeTestResult });

/** The content of `recipes.json`. Each list has its oldest entry first. */
export interface Records {
  readonly approvals: readonly Approval[];
  readonly trusted: readonly Trust[];
  /** Results of `recipe test` from released versions. */
  readonly tests: readonly v.InferOutput<typeof test>[];
}

const format = 1;
/** Milliseconds to wait for another process, which can be writing the largest copy. */
const lockLimit = 60_000;

/**
 * What the user has approved, in the state folder: `recipes.json`, and the files of each version in a folder named by
 * its hash.
 */
export class ApprovalStore {
  readonly #file: StateFile;
  #last: { readonly text: string | null; readonly records: Records } | undefined;

  constructor(private readonly folder: string) {
    this.#file = new StateFile(join(folder, 'recipes.json'));
  }

  /** As they are now, whichever process has written them. What cannot be read approves nothing. */
  records(): Records {
    const text = textAt(this.#file.path);
    if (this.#last?.text !== text) this.#last = { text, records: readRecords(text).records };
    return this.#last.records;
  }

  /** Calls back after each change by any process. @returns a function that stops this */
  watch(onChange: () => void): () => void {
    return this.#file.watch(onChange);
  }

  /** Reads only recipe.yaml of a copy. Null if it is missing or changed. */
  carried({ hash, build, other }: Approval): Carried | null {
    const all = recipeFileNames.map((name) => ({ build, other, text: textAt(join(this.folder, hash, name)) ?? '' }));
    return all.find((one) => hashOf(one) === hash) ?? null;
  }

  /** Null if the copy is missing or changed. */
  files(hash: string): readonly TarFile[] | null {
    if (recipeFileNames.every((name) => textAt(join(this.folder, hash, name)) === null)) return null;
    const { files, problems } = readFolder(realpathSync.native(join(this.folder, hash)));
    return problems.length === 0 && hashOf(carriedOf(files)) === hash ? files : null;
  }

  /**
   * Changes the records, and removes the copies that they no longer name. After a kill, a record never lacks its copy.
   * @param copy is kept first
   * @throws LabError 'input/invalid' if the state folder cannot be written, or that of `change`
   */
  async change(
    change: (records: Records) => Records,
    copy?: { readonly hash: string; readonly files: readonly TarFile[] },
  ): Promise<void> {
    const work = async () => {
      if (copy !== undefined && this.files(copy.hash) === null)
        await writeFolder(join(this.folder, copy.hash), join(this.folder, 'next'), copy.files);
      let named: readonly string[] | null = null;
      await this.#file.change((text) => {
        const { records, state } = readRecords(text);
        if (state === 'newer') throw new Error('a newer version of Quorate has written recipes.json');
        const next = change(records);
        named = next.approvals.map(({ hash }) => hash);
        return { text: `${JSON.stringify({ format, ...next }, null, 2)}\n`, isDamaged: state === 'damaged' };
      });
      await this.#removeOthers(named ?? []);
    };
    const tooLong = () => new Error(`another process has been writing there for ${lockLimit / 1000} s`);
    await withProcessLock(this.folder, work, { limit: lockLimit, tooLong }).catch((cause: Error) => {
      if (cause instanceof LabError) throw cause;
      throw new LabError('input/invalid', `Recipes cannot be kept in ${this.folder}: ${cause.message}.`, { cause });
    });
  }

  async #removeOthers(hashes: readonly string[]): Promise<void> {
    for (const name of await readdir(this.folder))
      if (name === 'next' || (v.is(recipeHash, name) && !hashes.includes(name)))
        await rm(join(this.folder, name), { recursive: true, force: true });
  }
}

/** Keeps the entries that can be read. */
function readRecords(text: string | null): { readonly records: Records; readonly state: 'good' | 'damaged' | 'newer' } {
  const none = { approvals: [], trusted: [], tests: [] };
  if (text === null) return { records: none, state: 'good' };
  const value = parsed(text.replace(/^\ufeff/, ''));
  if (v.is(v.object({ format: v.pipe(v.number(), v.gtValue(format)) }), value))
    return { records: none, state: 'newer' };
  const list = v.array(v.unknown());
  if (!v.is(v.object({ approvals: list, trusted: list, tests: list }), value))
    return { records: none, state: 'damaged' };
  const records = {
    approvals: value.approvals.filter((one) => v.is(approval, one)),
    trusted: value.trusted.filter((one) => v.is(trust, one)),
    tests: value.tests.filter((one) => v.is(test, one)),
  };
  const isWhole = (['approvals', 'trusted', 'tests'] as const).every(
    (key) => records[key].length === value[key].length,
  );
  return { records, state: isWhole ? 'good' : 'damaged' };
}
