/**
 * Whether data from xterm was typed or pasted by the user, as opposed to being the terminal's automatic response to a
 * program: device attributes, cursor position and status reports (ECMA-48 DA, CPR, DSR), focus reports, mouse reports,
 * and responses to OSC and DCS queries. Only user input is broadcast to all terminals.
 * @see https://invisible-island.net/xterm/ctlseqs/ctlseqs.html
 */
export function isUserInput(data: string): boolean {
  return !/^\x1b(\[[?>=]?[\d;]*[cRny]|\[\?[\d;]*\$y|\[[IO]$|\[<[\d;]*[Mm]|\[M|P|\])/.test(data);
}
