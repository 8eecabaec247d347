/**
 * Whether data from xterm was typed or pasted by the user, as opposed to being the terminal's automatic response to a
 * program: device attributes, cursor position and status reports (ECMA-48 DA, CPR, DSR), focus reports, mouse reports,
 * and responses to OSC and DCS queries. Only user input is broadcast to all terminals.
 * @see https://invisible-island.net/xterm/ctlseqs/ctlseqs.html
 */
export function isUserInput(data: string): boolean {
  // After the escape character, the alternatives match in this order:
  // - `[?1;2c`, `[5;10R`, `[0n`: device attributes, cursor position and status reports
  // - `[?2004;1$y`: a mode report
  // - `[I`, `[O`: focus reports
  // - `[<0;5;10M`, `[M`: mouse reports, in the SGR and the X10 encoding
  // - `P`, `]`: the start of a DCS or an OSC response
  return !/^\x1b(\[[?>=]?[\d;]*[cRny]|\[\?[\d;]*\$y|\[[IO]$|\[<[\d;]*[Mm]|\[M|P|\])/.test(data);
}
