import { formatShellLine } from '../../../../shared/text/shell-line.ts';
import { getReplacedDataPath } from '../../../core/recipes/data/data.ts';
import { formatLoadedMarker } from './loaded-marker.ts';

/** One restore of the Northbound. */
interface Restore {
  /** The command that reads the new contents from its standard input. */
  readonly argv: readonly string[];
  readonly expectedBytes: number;
  readonly databaseFile: string;
  /** The value of the loaded marker in the new contents. */
  readonly loadId: string;
}

/**
 * Builds a shell script that copies its standard input to a temporary file, and runs `argv` with that file as input,
 * because `ovsdb-client restore` cannot read a pipe.
 * - The file is opened for writing (descriptor 3) and reading (4) and then unlinked, so it disappears however the
 *   command exits.
 * - Its size must be `expectedBytes`. If Quorate is killed, the input ends early, and a truncated backup would empty
 *   the database.
 * - The command comes first in the script, since screens truncate long lines.
 *
 * Nothing can hold back an OVSDB client. But the database file is a log with two lines for each transaction, so all
 * lines before the restore are the data that it has replaced. The script leaves them in {@link getReplacedDataPath}. It
 * opens that file first (descriptor 5), because a large restore makes the server compact it into a new one.
 */
export function buildRestoreScript({ argv, expectedBytes, databaseFile, loadId }: Restore): string {
  const replaced = getReplacedDataPath(loadId);
  const findRestore = formatShellLine(['grep', '-anoFm1', formatLoadedMarker(loadId)]);
  return [
    `load() { ${formatShellLine(argv)} 5<&-; }`,
    `keep() { n=$(${findRestore} /dev/fd/5) && head -n $((\${n%%:*} - 2)) /dev/fd/5 >${replaced} || rm -f ${replaced}; }`,
    `f=$(mktemp) && exec 3>"$f" 4<"$f" && rm "$f" && cat >&3 && test "$(stat -Lc %s /dev/fd/4)" = ${expectedBytes} || exit`,
    `rm -f ${getReplacedDataPath('*')}`,
    `{ command exec 5<${databaseFile}; } 2>/dev/null`,
    'load <&4; code=$?; keep 2>/dev/null; exit $code',
  ].join('; ');
}
