/** Public keys that have another name in the model. */
const renamed: Readonly<Record<string, string>> = {
  aside: 'auxiliary',
  asideConsole: 'auxiliaryConsole',
  flow: 'action',
  flows: 'actions',
};

/**
 * Public JSON in the words of the model. The releases printed their model as it was, so this makes a value of today's
 * from their output.
 */
export function asModel(json: unknown): unknown {
  if (Array.isArray(json)) return json.map(asModel);
  if (typeof json !== 'object' || json === null) return json;
  const entries = Object.entries(json).map(([key, value]: [string, unknown]) => {
    if (value === 'flow' && (key === 'do' || key === 'kind')) return [key, 'action'];
    if (value === 'restore' && key === 'do') return [key, 'reconnect'];
    // The attributes of an event are public as they are.
    return [renamed[key] ?? key, key === 'attributes' ? value : asModel(value)];
  });
  return Object.fromEntries(entries);
}
