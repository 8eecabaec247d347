/** Ctrl-E and Ctrl-U. */
export const clearPromptKeys = '\x05\x15';

/**
 * Returns the keystrokes that put a command at the prompt of bash. They begin with Ctrl-E and Ctrl-U, which clear the
 * prompt. A command with several lines or tabs is sent as a bracketed paste. Otherwise a line could run before Enter or
 * become the input of the previous line, and a tab would complete a word.
 */
export function buildKeystrokes(command: string, shouldPressEnter: boolean): string {
  const [pasteStart, pasteEnd] = ['\x1b[200~', '\x1b[201~'];
  const text = /[\n\t]/.test(command) ? `${pasteStart}${command}${pasteEnd}` : command;
  return `${clearPromptKeys}${text}${shouldPressEnter ? '\r' : ''}`;
}
