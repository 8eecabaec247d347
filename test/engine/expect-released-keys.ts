import { expect } from 'vitest';
import { jsonOf } from '../../electron/cli/json/outputs.ts';
import { inspectionOf } from '../../electron/cli/labs/inspection.ts';
import { missingKeys } from '../released/missing-keys.ts';
import { printedFor } from '../released/recordings.ts';
import type { OpenLab } from './recipe-suite-lab.ts';

/** Usage is only measured while a lab is watched, and the others depend on the moment or on the engines in use. */
const passing = /^(nodes\[]\.usage[.:]|warnings\[]|place|cli|unsettled)|\.(asking|lag\.seconds:)/;

/**
 * Checks that `inspect --json` of a lab that was just deployed has every key that the releases printed for its recipe.
 */
export async function expectReleasedKeys({ labs, name }: OpenLab): Promise<void> {
  const missing = async () => {
    const view = await labs.inspect(name, { timeout: 60_000 });
    const released = printedFor('inspect', view.request.recipe);
    expect(released).not.toEqual([]);
    return missingKeys(released, JSON.parse(jsonOf('inspect', inspectionOf(view)))).filter(
      (line) => !passing.test(line),
    );
  };
  await expect.poll(missing, { timeout: 60_000, interval: 1000 }).toEqual([]);
}
