import { LabError, toWireError } from '../../../../shared/errors.ts';
import type { Client } from '../../../../shared/rpc/client.ts';
import type { CommandBlock } from '../../../../shared/walkthrough/walkthrough.ts';
import { nodesMeant } from '../../../../shared/rpc/nodes-meant.ts';
import type { Engine } from '../../../engines/engine.ts';
import type { FoundNode } from '../../../engines/found.ts';
import type { ExecOptions, ExecResult } from '../../../engines/node-access.ts';
import { Secrets } from '../../../core/steps/secrets.ts';
import type { IdleShell } from '../../terminals/lab-shells.ts';
import { brokenPipe, type CommandEnd } from '../../terminals/shell-commands.ts';
import { assignments } from '../../terminals/shell-hooks.ts';
import { unknownNode } from '../../../lib/unknown.ts';
import { whyFailed, type CommandResult } from './command-result.ts';
import { isSecret } from '../../../lib/secrets/is-secret.ts';
import { performAction, withNodesMeant } from './perform-action.ts';
import { fillIn, variablesIn, withVariables } from '../variables.ts';

/** Milliseconds for one command. A join can wait for a slow election. */
const commandTimeout = 120_000;

/**
 * Runs its argument as `bash -e -o pipefail` would, except that a broken pipe is no failure. A terminal judges a
 * command in the same way.
 */
const strictly = [
  'set -o pipefail',
  `trap 'for __status in $? "\${PIPESTATUS[@]}"; do case $__status in 0 | ${brokenPipe}) ;; *) exit $__status ;; esac; done' ERR`,
  `trap '[ $? != ${brokenPipe} ] || exit 0' EXIT`,
  'eval "set --; $1"',
].join('; ');

export interface RunOptions {
  readonly terminal?: IdleShell | null;
  /** Gets the runs that one of Quorate's own commands starts. */
  readonly onRun?: Parameters<typeof performAction>[4];
}

/** Runs the commands of a walkthrough in its lab, and keeps the output that they save. */
export class LabShell {
  readonly #saved = new Map<string, string>();
  readonly #secrets = new Secrets();
  /** Engine ids by the names of nodes. A snapshot replaces the nodes, and so their ids. */
  readonly #ids = new Map<string, string>();

  constructor(
    readonly lab: string,
    private readonly deps: {
      readonly client: Pick<Client, 'call' | 'subscribe'>;
      readonly engine: Pick<Engine, 'exec' | 'list'>;
      /** Gets a sentence about the node that the role of a check is. */
      readonly onRole?: (sentence: string) => void;
    },
    private readonly onSaved: () => void = () => undefined,
  ) {}

  readonly #say = (sentence: string) => this.deps.onRole?.(sentence);

  #save(name: string, output: string): void {
    const value = output.trim();
    this.#saved.set(name, value);
    if (isSecret(name, value)) this.#secrets.add(value);
  }

  has(name: string): boolean {
    return this.#saved.has(name);
  }

  /** The text of a command with the saved values, as Quorate types it. */
  fill({ text }: Pick<CommandBlock, 'text'>): string {
    return fillIn(text, this.variables);
  }

  /** The text of a command with the names of the saved values, as the learner can type it. */
  asShown({ text }: Pick<CommandBlock, 'text'>): string {
    return withVariables(fillIn(text, new Map([['lab', this.lab]])), [...this.#saved.keys()]);
  }

  /** The variables that commands can use. */
  get variables(): ReadonlyMap<string, string> {
    return new Map([...this.#saved, ['lab', this.lab]]);
  }

  mask(text: string): string {
    return this.#secrets.mask(text);
  }

  /** A copy of everything that was saved. It can contain secrets. */
  get saved(): ReadonlyMap<string, string> {
    return new Map(this.#saved);
  }

  /** Returns to what was saved earlier, because the lab returned to that time. */
  replaceSaved(saved: ReadonlyMap<string, string>): void {
    this.#saved.clear();
    for (const [name, value] of saved) this.#save(name, value);
    this.onSaved();
  }

  /**
   * Runs a command on its node, in a terminal if it gets one.
   * @throws LabError 'cancelled', 'engine/*', 'node/not-running'; a command that fails is a result
   */
  async run(
    command: CommandBlock,
    signal: AbortSignal,
    { terminal = null, onRun }: RunOptions = {},
  ): Promise<CommandResult> {
    const line = this.fill(command);
    if (command.node === null) return this.#act(command, line, signal, onRun);
    const options = { timeout: commandTimeout, signal };
    const late = (result: CommandResult) => ({ ...result, why: `It was ended after ${commandTimeout / 1000} s.` });
    if (terminal !== null) {
      const end = await terminal.typist.type(line, options);
      return end.timedOut ? late(this.take(command, end)) : this.take(command, end);
    }
    const words = ['bash', '-c', strictly, 'bash', this.#script(line)];
    const { exitCode, stdout, stderr, timedOut } = await this.#exec(command.node, words, options);
    const result = this.take(command, { exitCode, output: stdout }, `${stdout}${stderr}`);
    return timedOut ? late(result) : result;
  }

  /** Takes the end of a command on a node. Its output is saved only if it succeeded. */
  take(command: CommandBlock, end: CommandEnd, printed = end.output ?? ''): CommandResult {
    const line = this.fill(command);
    const why = whyFailed(command, end);
    if (why === '' && command.save !== null && end.output !== null) {
      this.#save(command.save, end.output);
      this.onSaved();
    }
    const { exitCode } = end;
    return { line: this.mask(line), succeeded: why === '', exitCode, output: this.mask(printed.trim()), why };
  }

  /**
   * Runs the command of a check, in a shell that ends at the first line that fails.
   * @param word a node, or a role, which is looked up each time
   */
  async exec(word: string, line: string, options: ExecOptions): Promise<ExecResult> {
    const [name = word] = await nodesMeant(
      this.deps.client,
      { lab: this.lab, words: [word] },
      this.#say,
      options.signal,
    );
    return this.#exec(name, ['bash', '-ec', this.#script(line)], options);
  }

  /** Begins with the values that were not filled in. */
  #script(line: string): string {
    const used = variablesIn(line);
    return `${assignments(new Map([...this.#saved].filter(([name]) => used.has(name))))}${line}`;
  }

  async #exec(name: string, command: readonly string[], options: ExecOptions): Promise<ExecResult> {
    const known = this.#ids.get(name);
    if (known !== undefined) {
      try {
        return await this.deps.engine.exec(known, command, options);
      } catch (thrown) {
        // Nothing ran yet if the node is gone or stopped. After other errors it may have.
        const isUnstarted = ['engine/not-found', 'node/not-running'].includes(toWireError(thrown).code);
        if (!isUnstarted) throw thrown;
        this.#ids.delete(name);
      }
    }
    const { id } = await this.#node(name);
    const result = await this.deps.engine.exec(id, command, options);
    this.#ids.set(name, id);
    return result;
  }

  async #act(
    command: CommandBlock,
    line: string,
    signal: AbortSignal,
    onRun: RunOptions['onRun'],
  ): Promise<CommandResult> {
    if (command.action === null) throw new LabError('internal', `"${line}" has no action.`);
    const said: string[] = [];
    try {
      const action = await withNodesMeant(this.deps.client, this.lab, command.action, (one) => said.push(one), signal);
      await performAction(this.deps.client, this.lab, action, signal, onRun);
      return { line, succeeded: true, exitCode: null, output: said.join('\n'), why: '' };
    } catch (thrown) {
      const { code, message, fix = '' } = toWireError(thrown);
      if (code === 'cancelled' || code.startsWith('engine/')) throw thrown;
      return { line, succeeded: false, exitCode: null, output: '', why: `${message} ${fix}`.trim() };
    }
  }

  async #node(name: string): Promise<FoundNode> {
    const { nodes, missing } = await this.deps.engine.list(this.lab);
    const found = nodes.find(({ node }) => node === name);
    if (found !== undefined) return found;
    if (missing.length > 0) throw new LabError('engine/unreachable', missing.join('\n'));
    throw unknownNode(this.lab, name, nodes);
  }
}
