import * as v from 'valibot';
import { LabError } from '../../../shared/errors.ts';
import type { RecipeNeed } from '../../../shared/model/recipe-need.ts';
import { tryParseJson, type StateFile } from '../../lib/state/state-file.ts';

/** Keys that a later version adds are kept. */
const fileSchema = v.looseObject({ allowed: v.array(v.looseObject({ recipe: v.string(), need: v.string() })) });

const isSameNeed = (a: RecipeNeed, b: RecipeNeed): boolean => a.recipe === b.recipe && a.need === b.need;

/** How long the consent for one lab waits for its run, which the app requests right after the answer. */
const labConsentMs = 60_000;

/** What a run needs of {@link NeedConsents}. */
export interface ConsentSource {
  isAllowed(need: RecipeNeed): Promise<boolean>;
  /** Uses up the consents for one lab, so that no later lab of that name has them. Only the result still does. */
  takeForRun?(lab: string): ConsentSource;
}

/** The privileges beyond a lab that the user has allowed. */
export class NeedConsents implements ConsentSource {
  #labConsents: readonly (RecipeNeed & { readonly expiresAt: number })[] = [];
  #allowedInMemory: readonly RecipeNeed[] = [];

  /**
   * @param file where the app remembers the answers. A command has none, so its consent ends with it, and what a script
   *   may do never depends on a click in the app
   */
  constructor(private readonly file: StateFile | null) {}

  /** Whether the user has allowed a need. A file that cannot be read allows nothing. */
  async isAllowed(need: RecipeNeed): Promise<boolean> {
    if (this.#listLabConsents(need.lab).some((one) => isSameNeed(one, need))) return true;
    const content =
      this.file === null ? { allowed: this.#allowedInMemory } : await this.file.readJson().catch(() => undefined);
    return v.is(fileSchema, content) && content.allowed.some((one) => isSameNeed(one, need));
  }

  takeForRun(lab: string): ConsentSource {
    const taken = this.#listLabConsents(lab);
    this.#labConsents = this.#labConsents.filter((one) => one.lab !== lab && one.expiresAt > Date.now());
    return { isAllowed: async (need) => taken.some((one) => isSameNeed(one, need)) || this.isAllowed(need) };
  }

  #listLabConsents(lab: string | undefined): readonly RecipeNeed[] {
    return this.#labConsents.filter((one) => one.lab === lab && one.expiresAt > Date.now());
  }

  /** Allows a need, or withdraws that. @throws LabError 'input/invalid' if the file cannot be written */
  async setAllowed(need: RecipeNeed, isAllowed: boolean): Promise<void> {
    if (need.lab !== undefined && isAllowed) {
      this.#labConsents = [...this.#labConsents, { ...need, expiresAt: Date.now() + labConsentMs }];
      return;
    }
    const { file } = this;
    const change = (allowed: readonly RecipeNeed[]): readonly RecipeNeed[] => [
      ...allowed.filter((one) => !isSameNeed(one, need)),
      ...(isAllowed ? [need] : []),
    ];
    if (file === null) {
      this.#allowedInMemory = change(this.#allowedInMemory);
      return;
    }
    await file
      .update((text) => {
        const stored = v.safeParse(fileSchema, text === null ? { allowed: [] } : tryParseJson(text));
        const content = stored.success ? stored.output : { allowed: [] };
        return { text: JSON.stringify({ ...content, allowed: change(content.allowed) }), isDamaged: !stored.success };
      })
      .catch((cause: Error) => {
        throw new LabError('input/invalid', `Your answer cannot be stored in ${file.path}: ${cause.message}.`, {
          cause,
        });
      });
  }

  /** Calls back after any process has changed the file. @returns a function that unsubscribes */
  onChange(listener: () => void): () => void {
    return this.file?.watch(listener) ?? (() => undefined);
  }
}

/** Stands in for the user's consents where they are not to be checked. */
export const everyNeedAllowed: ConsentSource = { isAllowed: () => Promise.resolve(true) };
