import type * as Json from '../../../shared/public/index.ts';
import type { JsonKeys } from '../../core/public-json/keys.ts';

const countKeys: JsonKeys<Json.DataCount, Json.DataCount> = { kind: 'text', count: 'number', text: 'text' };

/** The keys that `quorate data save --json` prints about the saved file, with the type of each. */
export const dataFileKeys: JsonKeys<Json.DataFile, Json.DataFile> = {
  lab: 'text',
  file: 'text',
  database: 'text',
  format: 'text',
  has: [countKeys], // The objects in the file, counted by kind.
  leftOut: [{ what: 'text', why: 'text' }],
  notes: ['text'],
};

/** The keys that `quorate data load --json` prints about the loaded file, with the type of each. */
export const loadedDataKeys: JsonKeys<Json.LoadedData, Json.LoadedData> = {
  ...dataFileKeys,
  replaces: [countKeys], // The objects that the lab had before the load.
  errors: [{ file: 'text', line: 'number', message: 'text', losesData: 'boolean' }],
  files: ['text'],
  earlierData: 'text',
  memoryMiB: 'number',
};
