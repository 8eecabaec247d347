import { readFileSync } from 'node:fs';
import { errorLines } from '../../electron/cli/cli.ts';
import { unknownLab } from '../../electron/lib/unknown.ts';
import { exitCodeOf } from '../../electron/cli/process/exit-code.ts';
import { toWireError, type ErrorCode } from '../../shared/errors.ts';
import type { JsonType } from './json-type.ts';
import { code, page, table } from './markdown.ts';

/** The exit codes, the form of errors, and all error codes. @throws if an error code has no comment */
export function exitCodesPage(wireError: JsonType): string {
  const source = readFileSync(new URL('../../shared/errors.ts', import.meta.url), 'utf8');
  const keys = wireError.keys ?? [];
  const codes = keys.find(({ name }) => name === 'code')?.type.plain.map((one) => JSON.parse(one) as ErrorCode) ?? [];
  const meaningOf = (error: ErrorCode) => {
    const meaning = new RegExp(`\\| '${error}';? // (.+)`).exec(source)?.[1];
    if (meaning === undefined) throw new Error(`Users look ${error} up, so it needs a comment in shared/errors.ts.`);
    return meaning;
  };
  const example = toWireError(unknownLab('demo'));
  return page('Exit codes and errors', [
    '## Exit codes',
    table(
      ['exit code', 'meaning'],
      [
        ['0', 'The command did what was asked. `inspect` also returns 0 for a cluster that is broken.'],
        [
          '1',
          'It failed or was cancelled. Also if the lab is busy with another change, or a command needs a node that does not run, as `exec` does.',
        ],
        [
          '2',
          'The command line or a file has a mistake, or a change was refused before it began, e.g. `start` on a paused node, `member remove` without a quorum, or an action that would lose data.',
        ],
        ['3', 'No engine responds, or you have no permission to use it.'],
      ],
    ),
    'Some commands also report their result in the exit code:',
    table(
      ['command', 'exit code'],
      [
        ['`exec`', 'That of the command on the node, or 130 after Ctrl-C.'],
        ['`shell`', 'That of the shell.'],
        [
          '`drill`',
          '0 even if writes were lost or the limit was reached: see [its JSON](../trials.md#drills). 1 if a step failed, e.g. that of `--restore`.',
        ],
        [
          '`experiment`',
          '1 if an acknowledged write was lost, if that is unknown, or if the lab could not be put back. 2 if the file has mistakes.',
        ],
        ['`prove`', '1 if the headline promised too much, or no node could be tried.'],
        ['`recipe test`', '1 if a case fails or the image does not build, 2 if the recipe has mistakes.'],
        ['`wait`', '1 at the time limit, 2 for a condition that this lab can never fulfil.'],
        ['`capture`', '0 at a limit, after Ctrl-C and if the reader closes the pipe. 1 if its last node has stopped.'],
        [
          '`trace`',
          '1 if the packet is not delivered, the answer to a ping or TCP is dropped, or either is not known.',
        ],
        ['`logs`', 'Without `--follow`, 1 if a log could not be read.'],
        ['`validate`, `walkthrough validate`', '2 if the file has mistakes.'],
        ['`walkthrough run`', '1 if a command or check failed, 2 if the file has mistakes.'],
      ],
    ),
    '## Errors',
    'An error goes to stderr, with a fix if Quorate knows one:',
    ['```', ...errorLines(example), '```'].join('\n'),
    'With `--json`, it also goes to stdout, unless something was printed there already or the command line could not be parsed:',
    ['```json', JSON.stringify({ error: example }), '```'].join('\n'),
    table(
      ['key', 'meaning'],
      keys.map(({ name, comment }) => [code(name), name === 'code' ? 'One of the codes below.' : comment]),
    ),
    '## Error codes',
    table(
      ['code', 'exit code', 'meaning'],
      codes.toSorted().map((error) => [code(error), String(exitCodeOf(error)), meaningOf(error)]),
    ),
  ]);
}
