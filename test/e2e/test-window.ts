const windows = ['electron', 'stand-in'] as const;
const requested = process.env['TEST_WINDOW'] ?? '';

/**
 * The desktop window in which the specs run, from the variable `TEST_WINDOW`, or null for a browser. Electron is never
 * chosen just because its binary is present, since it also needs a display and its libraries.
 */
export const testWindow = windows.find((name) => name === requested) ?? null;
if (testWindow === null && requested !== '')
  throw new Error(`TEST_WINDOW is "${requested}". Use ${windows.join(' or ')}, or leave it out.`);
