/** Whether a key event types a visible character: not a space, a named key, or a combination with Ctrl, Cmd or Alt. */
export function isPrintableKey({ key, ctrlKey, metaKey, altKey }: KeyboardEvent): boolean {
  return [...key].length === 1 && key !== ' ' && !ctrlKey && !metaKey && !altKey;
}
