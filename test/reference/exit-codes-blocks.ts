import { readFileSync } from 'node:fs';
import { formatErrorLines } from '../../electron/cli/cli.ts';
import { createUnknownLabError } from '../../electron/lib/unknown-errors.ts';
import { getExitCodeForError } from '../../electron/cli/process/exit-code.ts';
import { toWireError, type ErrorCode } from '../../shared/errors.ts';
import type { JsonType } from './json-type.ts';
import { code, table, type Regions } from './markdown.ts';

/** An example of an error, and all error codes. @throws if an error code has no comment */
export function errorRegions(wireError: JsonType): Regions {
  const source = readFileSync(new URL('../../shared/errors.ts', import.meta.url), 'utf8');
  const keys = wireError.keys ?? [];
  const codes = keys.find(({ name }) => name === 'code')?.type.plain.map((one) => JSON.parse(one) as ErrorCode) ?? [];
  const meaningOf = (error: ErrorCode) => {
    const meaning = new RegExp(`\\| '${error}';? // (.+)`).exec(source)?.[1];
    if (meaning === undefined) throw new Error(`Users look ${error} up, so it needs a comment in shared/errors.ts.`);
    return meaning;
  };
  const example = toWireError(createUnknownLabError('demo'));
  return {
    error: [['```', ...formatErrorLines(example), '```'].join('\n')],
    'json-error': [
      ['```json', JSON.stringify({ error: example }), '```'].join('\n'),
      table(
        ['key', 'meaning'],
        keys.map(({ name, comment }) => [code(name), name === 'code' ? 'One of the codes below.' : comment]),
      ),
    ],
    codes: [
      table(
        ['code', 'exit code', 'meaning'],
        codes.toSorted().map((error) => [code(error), String(getExitCodeForError(error)), meaningOf(error)]),
      ),
    ],
  };
}
