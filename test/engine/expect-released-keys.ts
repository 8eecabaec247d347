import { expect } from 'vitest';
import { formatJsonOutput } from '../../electron/cli/json/outputs.ts';
import { buildLabInspection } from '../../electron/cli/labs/inspection.ts';
import { missingKeys } from '../released/missing-keys.ts';
import { listReleasedOutputs } from '../released/recordings.ts';
import type { OpenLab } from './recipe-suite-lab.ts';

/**
 * Matches the keys that may be absent. Usage is only measured while a lab is watched, and the other keys depend on
 * timing or on the engines in use.
 */
const optionalKeyPattern = /^(nodes\[]\.usage[.:]|warnings\[]|place|cli|unsettled)|\.(asking|lag\.seconds:)/;

/**
 * Checks that `inspect --json` of a lab that was just deployed has every key that the releases printed for its recipe.
 */
export async function expectReleasedKeys({ labs, name }: OpenLab): Promise<void> {
  const missing = async () => {
    const view = await labs.inspect(name, { timeoutMs: 60_000 });
    const released = listReleasedOutputs('inspect', view.request.recipe);
    expect(released).not.toEqual([]);
    return missingKeys(released, JSON.parse(formatJsonOutput('inspect', buildLabInspection(view)))).filter(
      (line) => !optionalKeyPattern.test(line),
    );
  };
  await expect.poll(missing, { timeout: 60_000, interval: 1000 }).toEqual([]);
}
