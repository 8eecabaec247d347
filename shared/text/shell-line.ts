/** Quotes one argument for a POSIX shell, if necessary. */
function quoteArgument(argument: string): string {
  if (/^[A-Za-z0-9_./:=@%+,-]+$/.test(argument)) return argument;
  return `'${argument.replaceAll("'", `'\\''`)}'`;
}

/** Joins arguments into one shell command line, e.g. `ovs-vsctl set open . 'external-ids:a="b"'`. */
export function formatShellLine(argv: readonly string[]): string {
  return argv.map(quoteArgument).join(' ');
}
