import { LabError } from '../../../../shared/errors.ts';
import { shown } from '../../../../shared/text/printable.ts';
import { isCanaryRow } from '../client/rows.ts';
import type { Contents } from './contents.ts';
import { unmarked } from './loaded-mark.ts';
import { readDatabase } from './read-database.ts';
import { howToBackUp, UnreadableFile } from './records.ts';

/** A file of the user. */
export interface DataFile {
  /** For messages. */
  readonly name: string;
  readonly content: Buffer;
}

/**
 * The rows of a user's Northbound, without what Quorate and its test clients have written.
 * @throws LabError 'input/invalid' for any other file
 */
export function readUserFile({ name, content }: DataFile): Contents {
  try {
    const contents = readDatabase(content);
    refuseOther(contents);
    return withoutOurs(contents);
  } catch (cause) {
    if (!(cause instanceof UnreadableFile)) throw cause;
    const fix = cause.fix === undefined ? {} : { fix: cause.fix };
    throw new LabError('input/invalid', `${name} ${cause.message}. Nothing was changed.`, { field: 'file', ...fix });
  }
}

/** The same for what `ovsdb-client backup` has printed in a node. @throws LabError 'source/unreadable' */
export function readOwnBackup(printed: string): Contents {
  try {
    return withoutOurs(readDatabase(Buffer.from(printed)));
  } catch (cause) {
    if (!(cause instanceof UnreadableFile)) throw cause;
    throw new LabError('source/unreadable', `The output of \`ovsdb-client backup\` ${cause.message}.`, { cause });
  }
}

function withoutOurs(contents: Contents): Contents {
  contents.edit('NB_Global', unmarked);
  for (const table of contents.tables) contents.remove(table, (row) => isCanaryRow(table, row));
  return contents;
}

function refuseOther({ schema: { name }, tables }: Contents): void {
  if (name === 'OVN_Southbound')
    throw new UnreadableFile(
      'is a Southbound database',
      'Load the Northbound, usually `ovnnb_db.db`. ovn-northd makes the Southbound from it.',
    );
  if (name !== 'OVN_Northbound')
    throw new UnreadableFile(`is the database ${shown(name)}, not OVN_Northbound`, howToBackUp);
  // A backup that was cut after its first record looks like this.
  if (tables.length === 0) throw new UnreadableFile('has a schema but no rows, so it may be truncated', howToBackUp);
}
