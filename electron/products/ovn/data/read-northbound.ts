import { LabError } from '../../../../shared/errors.ts';
import { sanitiseInput } from '../../../../shared/text/printable.ts';
import { isCanaryRow } from '../client/canary-rows.ts';
import type { OvsdbContents } from './contents.ts';
import { removeLoadedMarker } from './loaded-marker.ts';
import { parseOvsdbFile } from './read-database.ts';
import { northboundBackupAdvice, UnreadableFile } from './records.ts';

/** A database file that the user wants to load into a lab. */
export interface NorthboundFile {
  /** The file's name, for messages. */
  readonly name: string;
  readonly content: Buffer;
}

/**
 * Parses a user's Northbound file, and removes what Quorate and its test clients have written.
 * @throws LabError 'input/invalid' if the file is damaged or is not a Northbound
 */
export function parseUserNorthbound({ name, content }: NorthboundFile): OvsdbContents {
  try {
    const contents = parseOvsdbFile(content);
    assertIsNorthbound(contents);
    return removeQuorateRows(contents);
  } catch (cause) {
    if (!(cause instanceof UnreadableFile)) throw cause;
    const fix = cause.fix === undefined ? {} : { fix: cause.fix };
    throw new LabError('input/invalid', `${name} ${cause.message}. Nothing was changed.`, { field: 'file', ...fix });
  }
}

/**
 * Parses what `ovsdb-client backup` has printed in a node of the lab, and removes what Quorate and its test clients
 * have written.
 * @throws LabError 'source/unreadable'
 */
export function parseLabBackup(printed: string): OvsdbContents {
  try {
    return removeQuorateRows(parseOvsdbFile(Buffer.from(printed)));
  } catch (cause) {
    if (!(cause instanceof UnreadableFile)) throw cause;
    throw new LabError('source/unreadable', `The output of \`ovsdb-client backup\` ${cause.message}.`, { cause });
  }
}

function removeQuorateRows(contents: OvsdbContents): OvsdbContents {
  contents.editRows('NB_Global', removeLoadedMarker);
  for (const table of contents.tables) contents.removeRows(table, (row) => isCanaryRow(table, row));
  return contents;
}

function assertIsNorthbound({ schema: { name }, tables }: OvsdbContents): void {
  if (name === 'OVN_Southbound')
    throw new UnreadableFile(
      'is a Southbound database',
      'Load the Northbound, usually `ovnnb_db.db`. ovn-northd makes the Southbound from it.',
    );
  if (name !== 'OVN_Northbound')
    throw new UnreadableFile(`is the database ${sanitiseInput(name)}, not OVN_Northbound`, northboundBackupAdvice);
  // A backup that was truncated after its first record has a schema but no rows.
  if (tables.length === 0)
    throw new UnreadableFile('has a schema but no rows, so it may be truncated', northboundBackupAdvice);
}
