import { LabError } from '../../../shared/errors.ts';
import { findSetAsideSnapshot } from '../../core/runs/snapshots/record.ts';
import { didYouMean } from '../../lib/did-you-mean.ts';
import type { EngineCliContext } from '../cli.ts';
import { readLabNames } from './lab-names.ts';

/**
 * Adds the most similar name of a lab to an error about an unknown lab, or how to restore a lab that was set aside.
 * Returns any other error unchanged.
 * @param typedNames the labs that the command line names
 */
export async function withLabSuggestion(
  error: unknown,
  engines: EngineCliContext['engine'],
  typedNames: readonly string[],
): Promise<unknown> {
  if (!(error instanceof LabError) || error.code !== 'input/unknown' || error.field !== 'lab') return error;
  const names = await readLabNames(engines);
  const unknownName = typedNames.find((name) => !names.includes(name));
  if (unknownName !== undefined && (await isSetAside(engines, unknownName))) {
    const fix = `It was being replaced. \`quorate finish ${unknownName}\` brings it back.`;
    return new LabError(error.code, error.message, { field: 'lab', fix });
  }
  const suggestion = unknownName === undefined ? null : didYouMean(unknownName, names);
  if (suggestion === null) return error;
  const fix = `Did you mean "${suggestion}"? ${error.fix ?? ''}`.trim();
  return new LabError(error.code, error.message, { field: 'lab', fix, suggestion });
}

async function isSetAside(engines: EngineCliContext['engine'], lab: string): Promise<boolean> {
  const { snapshots } = await engines.getForLab(lab);
  return findSetAsideSnapshot(await snapshots.list(lab, { skipsSavedNodes: true })) !== undefined;
}
