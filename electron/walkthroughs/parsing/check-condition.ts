import { whyNoField } from './check-fields.ts';
import { readCondition } from '../checks/conditions.ts';
import { whyAlwaysTrue, whyNeverTrue, whyUnlikely } from './field-values.ts';
import { refuseUnknownWord } from './node-names.ts';
import type { Add } from './problems.ts';
import type { Reading } from './reading.ts';
import { scanShell } from './commands/shell-text.ts';
import { isSql, sqlClientOf } from './commands/sql.ts';
import { whyNotTypable } from './commands/typable.ts';

/** Reports what keeps the condition of a check from working as it is meant. */
export function checkCondition(text: string, reading: Reading, add: Add, warn: Add): void {
  const condition = readCondition(text);
  if (typeof condition === 'string') return add(condition);
  if (condition.kind === 'command') {
    refuseUnknownWord(condition.node, reading, add);
    for (const { why } of whyNotTypable(condition.command)) add(...why);
    const { bare, missing } = scanShell(condition.command);
    if (bare.trim() === '') warn('This command is a comment, so the check is always done.');
    else if (missing !== null) add(`This command lacks ${missing}.`);
    else if (isSql(condition.command, '', reading))
      add(
        'This is SQL, but a shell would run it.',
        `Pass it to ${sqlClientOf(reading)?.program ?? 'the client of a database'}.`,
      );
    return;
  }
  const why = whyNoField(condition, reading) ?? whyNeverTrue(condition, reading);
  if (why !== null) return add(...why);
  const doubt = whyAlwaysTrue(condition, reading) ?? whyUnlikely(condition, reading);
  if (doubt !== null) warn(...doubt);
}
