/**
 * Returns the keystrokes that put a command at the prompt of bash, replacing what is there (Ctrl-E, Ctrl-U). A command
 * with several lines or tabs is sent as a bracketed paste, so that no line runs before Enter, none becomes the input of
 * the one before it, and no tab completes a word.
 */
export function buildKeystrokes(command: string, enter: boolean): string {
  const text = /[\n\t]/.test(command) ? `\x1b[200~${command}\x1b[201~` : command;
  return `\x05\x15${text}${enter ? '\r' : ''}`;
}
