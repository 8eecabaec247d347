/**
 * Whether the user typed or pasted this, and it is not an automatic response of the terminal to a program: device
 * attributes, cursor position and status reports (ECMA-48 DA, CPR, DSR), focus reports, mouse reports, responses to OSC
 * and DCS queries. Only what the user typed goes to all terminals.
 * @see https://invisible-island.net/xterm/ctlseqs/ctlseqs.html
 */
export function isTyped(data: string): boolean {
  return !/^\x1b(\[[?>=]?[\d;]*[cRny]|\[\?[\d;]*\$y|\[[IO]$|\[<[\d;]*[Mm]|\[M|P|\])/.test(data);
}
