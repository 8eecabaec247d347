import { declareWarnings, type WarningCode } from '../../shared/model/warning-codes.ts';

/** Maps keys of the public JSON to their names in the internal model, where the two differ. */
const renamed: Readonly<Record<string, string>> = {
  aside: 'auxiliary',
  asideConsole: 'auxiliaryConsole',
  flow: 'action',
  flows: 'actions',
};

/**
 * Converts recorded public JSON to the internal model, by translating the keys and values whose names differ. The
 * recorded releases printed their model directly, so the result can serve as a model value in compatibility tests.
 */
export function convertPublicJsonToModel(json: unknown): unknown {
  if (Array.isArray(json)) return json.map(convertPublicJsonToModel);
  if (typeof json !== 'object' || json === null) return json;
  const entries = Object.entries(json).map(([key, value]: [string, unknown]) => {
    if (value === 'flow' && (key === 'do' || key === 'kind')) return [key, 'action'];
    if (value === 'restore' && key === 'do') return [key, 'reconnect'];
    // A recipe's warnings are a table of meanings, and not a list.
    if (key === 'warnings' && !Array.isArray(value))
      return [key, declareWarnings(['cause'], value as Record<WarningCode, string>)];
    // An event's attributes have the same keys in both forms.
    return [renamed[key] ?? key, key === 'attributes' ? value : convertPublicJsonToModel(value)];
  });
  return Object.fromEntries(entries);
}
