import type { WireError } from '../../../shared/errors.ts';
import type { RequestInput } from '../../../shared/model/request.ts';
import type { Mistake } from '../../lib/files/mistakes.ts';
import { otherFile } from '../../lib/files/other-files.ts';
import { checkYaml } from '../../lib/files/shape/check-yaml.ts';
import type { Findings } from '../../lib/files/shape/findings.ts';
import { onlyWritten } from '../../lib/files/shape/section.ts';
import { YamlText } from '../../lib/files/yaml-text.ts';
import { AllErrors } from '../../lib/all-errors.ts';
import { labFileShape } from './lab-keys.ts';
import { readRequest, type RequestContext } from './request.ts';

/** A lab file as far as it could be read. */
export interface LabFile {
  /** Without the values that {@link mistakes} refuses. Null if no recipe can be read. */
  readonly input: RequestInput | null;
  readonly mistakes: readonly Mistake[];
  /** The nearest lab, if this is a file of another program. */
  readonly nearest: RequestInput | null;
  /**
   * The errors of a later check, with the place in the file of those that have a field, e.g. `nodes` or `settings.tls`.
   * @param elsewhere fields whose values are not from the file
   */
  locate(errors: readonly WireError[], elsewhere?: readonly string[]): readonly Mistake[];
}

/** Reads a lab file (`*.quorate.yaml`), as far as that is possible without its recipe. */
export function readLabFile(text: string): LabFile {
  const yaml = new YamlText(text);
  const other = yaml.find(['recipe']) === undefined ? otherFile(text, yaml) : null;
  if (other !== null)
    return { input: null, mistakes: [other.mistake], nearest: other.nearest, locate: (errors) => errors };
  const { value, found } = checkYaml(yaml, labFileShape);
  return labFileIn(value, found);
}

/** The lab that these keys of a checked file describe. */
export function labFileIn(values: Partial<typeof labFileShape.blank> | null, found: Findings): LabFile {
  const { recipe, then, ...others } = onlyWritten(values ?? {}, { path: [], found });
  return {
    input: recipe === undefined ? null : { recipe, ...others, ...(then && { then: [...then] }) },
    mistakes: found.mistakes,
    nearest: null,
    locate: (errors, elsewhere = []) => errors.map((one) => locate(found, one, elsewhere)),
  };
}

/**
 * Everything that is wrong with a lab file.
 * @param asked what it asks for, if options have changed that, and the fields that they have changed
 */
export function checkLabFile(
  file: LabFile,
  context: RequestContext,
  asked: { readonly input: RequestInput | null; readonly elsewhere: readonly string[] } = { ...file, elsewhere: [] },
): readonly Mistake[] {
  const errors = new AllErrors();
  if (asked.input !== null) errors.of(() => readRequest(asked.input as RequestInput, context), null);
  return [...file.mistakes, ...laterMistakes(file, errors.all, asked.elsewhere)];
}

/**
 * The errors of `readRequest` with their places. What the file's own check has refused is missing in the input, and not
 * reported again.
 */
export function laterMistakes(
  file: LabFile,
  errors: readonly WireError[],
  elsewhere: readonly string[] = [],
): readonly Mistake[] {
  const refused = new Set(file.mistakes.map(({ field }) => partOf(field)));
  return file.locate(errors, elsewhere).filter(({ field }) => !refused.has(partOf(field)));
}

/** The whole action for the fields of one in `then`. */
const partOf = (field = '') => /^then\.\d+/.exec(field)?.[0] ?? field;

function locate(found: Findings, error: Mistake, elsewhere: readonly string[]): Mistake {
  if (error.field === undefined || elsewhere.includes(error.field)) return error;
  const keys = error.field.split('.');
  const path = [keys, ['settings', ...keys]].find((one) => found.has(one));
  return path === undefined ? error : { ...error, at: found.placeOfValue(path, error.at) };
}
