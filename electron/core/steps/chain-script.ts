/**
 * Runs several commands on one node in a single exec, because an exec costs far more time than most commands. The
 * script never changes: the commands are its arguments, each preceded by its number of words, so the shell never
 * interprets a word. A `<` after the number passes the exec's input to that command. The script prints a marker before
 * and after each command, stops at the first one that fails and returns its exit code.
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
 * The argv that runs these commands one after the other.
 * @param reads index of the command that reads the exec's input; the others read nothing
 */
export function chainCommand(commands: readonly (readonly string[])[], reads?: number): readonly string[] {
  const counted = commands.flatMap((words, index) => [`${words.length}${index === reads ? '<' : ''}`, ...words]);
  return ['sh', '-c', script, 'chain', ...counted];
}

export interface ChainListener {
  readonly begin: (index: number) => void;
  readonly output: (index: number, text: string) => void;
  readonly end: (index: number, exitCode: number) => void;
}

/** Parses the output of {@link chainCommand}. A piece of output can end anywhere, even within a marker. */
export class ChainOutput {
  #held = '';
  #index = -1;

  constructor(private readonly listener: ChainListener) {}

  feed(text: string): void {
    this.#held += text;
    for (let mark = /\u001e(\d+)(?: (\d+))?\u001e/.exec(this.#held); mark !== null;) {
      this.#print(this.#held.slice(0, mark.index));
      this.#held = this.#held.slice(mark.index + mark[0].length);
      this.#index = Number(mark[1]);
      if (mark[2] === undefined) this.listener.begin(this.#index);
      else this.listener.end(this.#index, Number(mark[2]));
      mark = /\u001e(\d+)(?: (\d+))?\u001e/.exec(this.#held);
    }
    // Keep back what could be the start of a marker.
    const open = this.#held.lastIndexOf('\u001e');
    const ready = open === -1 ? this.#held.length : open;
    this.#print(this.#held.slice(0, ready));
    this.#held = this.#held.slice(ready);
  }

  #print(text: string): void {
    if (text !== '' && this.#index >= 0) this.listener.output(this.#index, text);
  }
}
