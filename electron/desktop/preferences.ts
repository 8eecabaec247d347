import { join } from 'node:path';
import * as v from 'valibot';
import { StateFile } from '../lib/state/state-file.ts';

const coordinate = v.pipe(v.number(), v.integer(), v.minValue(-1e6), v.maxValue(1e6));
const length = v.pipe(coordinate, v.minValue(1));

/** The format of `desktop.json`. An invalid value is replaced by its default, and keys of later versions are kept. */
const preferencesSchema = v.looseObject({
  window: v.fallback(
    v.nullable(v.object({ x: coordinate, y: coordinate, width: length, height: length, isMaximized: v.boolean() })),
    null,
  ),
  labsOnQuit: v.fallback(v.picklist(['ask', 'keep', 'stop']), 'ask'),
});

type PreferenceValues = Pick<v.InferOutput<typeof preferencesSchema>, 'window' | 'labsOnQuit'>;
/** What happens to running labs when the user quits the desktop app. */
export type LabsOnQuit = PreferenceValues['labsOnQuit'];

/** What the desktop app remembers between its starts, in `desktop.json` of the state folder. */
export class Preferences {
  readonly #file: StateFile;
  #values = v.parse(preferencesSchema, {});
  #pendingWrite = Promise.resolve();

  /** @param onError called if the file cannot be read or written, which must not keep the app from running */
  constructor(
    stateFolder: string,
    private readonly onError: (error: unknown) => void,
  ) {
    this.#file = new StateFile(join(stateFolder, 'desktop.json'));
  }

  get values(): PreferenceValues {
    return this.#values;
  }

  async load(): Promise<void> {
    const stored = v.safeParse(preferencesSchema, await this.#file.readJson().catch(this.onError));
    if (stored.success) this.#values = stored.output;
  }

  /** Changes values at once, and stores them in the background. */
  update(changes: Partial<PreferenceValues>): void {
    this.#values = { ...this.#values, ...changes };
    const write = () => this.#file.write(`${JSON.stringify(this.#values, null, 2)}\n`);
    this.#pendingWrite = this.#pendingWrite.then(write).catch(this.onError);
  }

  /** Resolves when all changes are stored. */
  flush(): Promise<void> {
    return this.#pendingWrite;
  }
}
