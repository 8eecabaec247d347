/** Public keys that have another name in the model. */
const renamed: Readonly<Record<string, string>> = { aside: 'auxiliary', asideConsole: 'auxiliaryConsole' };

/** Public JSON in the words of the model. The releases printed their model as it was, so this makes a value of today's from their output. */
export function asModel(json: unknown): unknown {
  if (Array.isArray(json)) return json.map(asModel);
  if (typeof json !== 'object' || json === null) return json;
  return Object.fromEntries(Object.entries(json).map(([key, value]) => [renamed[key] ?? key, asModel(value)]));
}
