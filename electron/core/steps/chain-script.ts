/**
 * A shell script that runs a chain (several commands on one node) in a single exec, because an exec takes far longer
 * than most commands.
 *
 * The script is constant, and the commands are its arguments. Each command is preceded by its argument count, e.g.
 * `2 mkdir /a 1< cat`. A `<` after the count passes the exec's stdin to that command. For each command, the script does
 * this:
 * 1. It reads the count into `n`, and the `<`, if there is one, into `reads`.
 * 2. It builds the text `"${1}" "${2}" …` in `words`, so that `eval` never interprets an argument.
 * 3. It prints the marker `␞INDEX␞`, runs the command, and prints `␞INDEX EXIT_CODE␞`. ␞ is the ASCII record separator
 *    (octal 036).
 * 4. If the command has failed, it exits with that command's exit code.
 */
const script = `i=0
while [ $# -gt 0 ]; do
  n=\${1%<}; reads=\${1#$n}; shift; words=; k=1
  while [ $k -le $n ]; do words="$words \\"\\\${$k}\\""; k=$((k + 1)); done
  printf '\\036%s\\036' $i
  if [ "$reads" ]; then eval "$words" 2>&1; code=$?; else eval "$words" </dev/null 2>&1; code=$?; fi
  printf '\\036%s %s\\036' $i $code
  [ $code -eq 0 ] || exit $code
  shift $n; i=$((i + 1))
done`;

/**
 * Builds the argv that runs these commands one after the other in a single exec.
 * @param stdinIndex the index of the command that reads the exec's stdin; the others read `/dev/null`
 */
export function buildChainArgv(commands: readonly (readonly string[])[], stdinIndex?: number): readonly string[] {
  const countPrefixedArgs = commands.flatMap((argv, index) => [
    `${argv.length}${index === stdinIndex ? '<' : ''}`,
    ...argv,
  ]);
  return ['sh', '-c', script, 'chain', ...countPrefixedArgs];
}

/** Receives the start, output and exit code of each command of a chain, identified by its index. */
export interface ChainListener {
  readonly onStart: (index: number) => void;
  readonly onOutput: (index: number, text: string) => void;
  readonly onExit: (index: number, exitCode: number) => void;
}

/**
 * Splits the streamed output of the chain script into the output of each command. A chunk can end anywhere, even within
 * a marker.
 */
export class ChainOutputParser {
  #buffer = '';
  /** The index of the command whose output is being read, or -1 before the first marker. */
  #commandIndex = -1;

  constructor(private readonly listener: ChainListener) {}

  /** Parses the next chunk, and reports its markers and output to the listener. */
  feed(text: string): void {
    this.#buffer += text;
    // Matches `␞2␞` (command 2 begins) and `␞2 0␞` (command 2 has exited with code 0).
    const markerPattern = /\u001e(\d+)(?: (\d+))?\u001e/;
    let marker = markerPattern.exec(this.#buffer);
    while (marker !== null) {
      const [markerText, commandIndex, exitCode] = marker;
      this.#emitOutput(this.#buffer.slice(0, marker.index));
      this.#buffer = this.#buffer.slice(marker.index + markerText.length);
      this.#commandIndex = Number(commandIndex);
      if (exitCode === undefined) this.listener.onStart(this.#commandIndex);
      else this.listener.onExit(this.#commandIndex, Number(exitCode));
      marker = markerPattern.exec(this.#buffer);
    }
    // Hold back what could be the start of a marker.
    const markerStart = this.#buffer.lastIndexOf('\u001e');
    const safeLength = markerStart === -1 ? this.#buffer.length : markerStart;
    this.#emitOutput(this.#buffer.slice(0, safeLength));
    this.#buffer = this.#buffer.slice(safeLength);
  }

  #emitOutput(text: string): void {
    if (text !== '' && this.#commandIndex >= 0) this.listener.onOutput(this.#commandIndex, text);
  }
}
