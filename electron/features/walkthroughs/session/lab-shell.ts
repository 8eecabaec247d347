import { LabError, toWireError } from '../../../../shared/errors.ts';
import type { BackendClient } from '../../../../shared/rpc/client.ts';
import type { CommandBlock } from '../../../../shared/walkthrough/walkthrough.ts';
import { resolveNodesViaBackend } from '../../../../shared/rpc/resolve-nodes.ts';
import type { Engine } from '../../../engines/engine.ts';
import type { FoundNode } from '../../../engines/found-resources.ts';
import type { ExecOptions, ExecResult } from '../../../engines/node-access.ts';
import { SecretMasker } from '../../../core/steps/secrets.ts';
import type { IdleShell } from '../../terminals/lab-shells.ts';
import { brokenPipeExitCode, type CommandEnd } from '../../terminals/shell-commands.ts';
import { formatShellAssignments } from '../../terminals/shell-hooks.ts';
import { createNoSuchNodeError } from '../../../lib/unknown-errors.ts';
import { explainWalkthroughCommandFailure, type WalkthroughCommandResult } from './command-result.ts';
import { isSecret } from '../../../lib/secrets/is-secret.ts';
import { performWalkthroughAction, resolveActionRoles } from './perform-action.ts';
import { substituteVariables, listShellVariables, makeVariablesExpandable } from '../variables.ts';

/** The timeout for one command. A join can wait for a slow election. */
const commandTimeoutMs = 120_000;

/**
 * A script that runs its argument as `bash -e -o pipefail` would, except that a broken pipe is not a failure. The first
 * trap exits if any part of a pipeline has failed in another way, and the second turns a final broken pipe into
 * success. Commands in a terminal are judged in the same way.
 */
const strictShellScript = [
  'set -o pipefail',
  `trap 'for __status in $? "\${PIPESTATUS[@]}"; do case $__status in 0 | ${brokenPipeExitCode}) ;; *) exit $__status ;; esac; done' ERR`,
  `trap '[ $? != ${brokenPipeExitCode} ] || exit 0' EXIT`,
  'eval "set --; $1"',
].join('; ');

export interface LabShellRunOptions {
  readonly terminal?: IdleShell | null;
  /** Receives the runs that a Quorate command starts. */
  readonly onRun?: Parameters<typeof performWalkthroughAction>[4];
}

/**
 * Runs the commands of a walkthrough in its lab. A command either runs in a shell on a node, or is a `quorate` command,
 * which goes to the backend. A command with the option `save=NAME` stores its output, which later commands use as
 * `$NAME`. Saved values that look like secrets are masked in the results of commands on nodes.
 */
export class LabShell {
  readonly #savedValues = new Map<string, string>();
  readonly #secrets = new SecretMasker();
  /**
   * A cache of the engine's IDs by node name. An ID can become stale, because restoring a snapshot replaces the nodes.
   */
  readonly #engineIdByNode = new Map<string, string>();

  constructor(
    readonly lab: string,
    private readonly deps: {
      readonly client: Pick<BackendClient, 'call' | 'subscribe'>;
      readonly engine: Pick<Engine, 'exec' | 'list'>;
      /** If a check names a role such as `leader`, this receives a sentence that says which node has the role. */
      readonly onRoleResolved?: (sentence: string) => void;
    },
    private readonly onSaved: () => void = () => undefined,
  ) {}

  readonly #reportRole = (sentence: string) => this.deps.onRoleResolved?.(sentence);

  #saveOutput(name: string, output: string): void {
    const value = output.trim();
    this.#savedValues.set(name, value);
    if (isSecret(name, value)) this.#secrets.add(value);
  }

  hasSavedValue(name: string): boolean {
    return this.#savedValues.has(name);
  }

  /** Returns the text of a command with the saved values filled in, as Quorate types it. */
  substituteVariables({ text }: Pick<CommandBlock, 'text'>): string {
    return substituteVariables(text, this.variables);
  }

  /** Returns the text of a command with the saved values left as variables, as the learner can type it. */
  formatForDisplay({ text }: Pick<CommandBlock, 'text'>): string {
    return makeVariablesExpandable(substituteVariables(text, new Map([['lab', this.lab]])), [
      ...this.#savedValues.keys(),
    ]);
  }

  /** The variables that commands can use. */
  get variables(): ReadonlyMap<string, string> {
    return new Map([...this.#savedValues, ['lab', this.lab]]);
  }

  maskSecrets(text: string): string {
    return this.#secrets.mask(text);
  }

  /** A copy of all saved values. It can contain secrets. */
  get savedValues(): ReadonlyMap<string, string> {
    return new Map(this.#savedValues);
  }

  /** Replaces the saved values by earlier ones, after the lab was restored to that time. */
  replaceSavedOutputs(saved: ReadonlyMap<string, string>): void {
    this.#savedValues.clear();
    for (const [name, value] of saved) this.#saveOutput(name, value);
    this.onSaved();
  }

  /**
   * Runs a command. A command for a node is typed into `terminal` if one is given, and otherwise runs in a new shell on
   * the node. A command without a node is a `quorate` command. A failure of the command is returned as a result.
   * @throws LabError 'cancelled', 'engine/*', 'node/not-running'
   */
  async run(
    command: CommandBlock,
    signal: AbortSignal,
    { terminal = null, onRun }: LabShellRunOptions = {},
  ): Promise<WalkthroughCommandResult> {
    const line = this.substituteVariables(command);
    if (command.node === null) return this.#runQuorateCommand(command, line, signal, onRun);
    const options = { timeoutMs: commandTimeoutMs, signal };
    const asTimedOut = (result: WalkthroughCommandResult) => ({
      ...result,
      failureReason: `It was ended after ${commandTimeoutMs / 1000} s.`,
    });
    if (terminal !== null) {
      const end = await terminal.typist.type(line, options);
      return end.timedOut ? asTimedOut(this.recordEnd(command, end)) : this.recordEnd(command, end);
    }
    const argv = ['bash', '-c', strictShellScript, 'bash', this.#withAssignments(line)];
    const { exitCode, stdout, stderr, timedOut } = await this.#execOnNode(command.node, argv, options);
    const result = this.recordEnd(command, { exitCode, output: stdout }, `${stdout}${stderr}`);
    return timedOut ? asTimedOut(result) : result;
  }

  /**
   * Builds the result of a command that has exited on a node, and saves its output if it succeeded and has `save`.
   * @param printedOutput the output to show, which can include stderr, unlike the saved output
   */
  recordEnd(command: CommandBlock, end: CommandEnd, printedOutput = end.output ?? ''): WalkthroughCommandResult {
    const line = this.substituteVariables(command);
    const why = explainWalkthroughCommandFailure(command, end);
    const succeeded = why === '';
    if (succeeded && command.save !== null && end.output !== null) {
      this.#saveOutput(command.save, end.output);
      this.onSaved();
    }
    const { exitCode } = end;
    return {
      commandLine: this.maskSecrets(line),
      succeeded,
      exitCode,
      output: this.maskSecrets(printedOutput.trim()),
      failureReason: why,
    };
  }

  /**
   * Runs the command of a check, in a shell that exits at the first failing line.
   * @param nodeOrRole a node, or a role, which is resolved on each call
   */
  async execCheckCommand(nodeOrRole: string, line: string, options: ExecOptions): Promise<ExecResult> {
    const [nodeName = nodeOrRole] = await resolveNodesViaBackend(
      this.deps.client,
      { lab: this.lab, words: [nodeOrRole] },
      this.#reportRole,
      options.signal,
    );
    return this.#execOnNode(nodeName, ['bash', '-ec', this.#withAssignments(line)], options);
  }

  /** Prefixes a command line with a shell assignment for each saved value that the line still uses as a variable. */
  #withAssignments(line: string): string {
    const usedVariables = listShellVariables(line);
    const usedValues = new Map([...this.#savedValues].filter(([name]) => usedVariables.has(name)));
    return `${formatShellAssignments(usedValues)}${line}`;
  }

  /** Runs a program on a node by its cached engine ID. If there is none, or the ID is stale, the node is looked up. */
  async #execOnNode(nodeName: string, argv: readonly string[], options: ExecOptions): Promise<ExecResult> {
    const cachedId = this.#engineIdByNode.get(nodeName);
    if (cachedId !== undefined) {
      try {
        return await this.deps.engine.exec(cachedId, argv, options);
      } catch (thrown) {
        // Retry with a fresh ID only if the node is gone or stopped, because then nothing has run. After other errors,
        // the command may have run.
        const didNotStart = ['engine/not-found', 'node/not-running'].includes(toWireError(thrown).code);
        if (!didNotStart) throw thrown;
        this.#engineIdByNode.delete(nodeName);
      }
    }
    const { id } = await this.#findNode(nodeName);
    const result = await this.deps.engine.exec(id, argv, options);
    this.#engineIdByNode.set(nodeName, id);
    return result;
  }

  /**
   * Runs a `quorate` command, after resolving roles such as `leader` to nodes. A failure becomes a result, except that
   * a cancellation and errors of the engine are thrown.
   */
  async #runQuorateCommand(
    command: CommandBlock,
    line: string,
    signal: AbortSignal,
    onRun: LabShellRunOptions['onRun'],
  ): Promise<WalkthroughCommandResult> {
    if (command.action === null) throw new LabError('internal', `"${line}" has no action.`);
    const messages: string[] = [];
    try {
      const action = await resolveActionRoles(
        this.deps.client,
        this.lab,
        command.action,
        (sentence) => messages.push(sentence),
        signal,
      );
      await performWalkthroughAction(this.deps.client, this.lab, action, signal, onRun);
      return { commandLine: line, succeeded: true, exitCode: null, output: messages.join('\n'), failureReason: '' };
    } catch (thrown) {
      const { code, message, fix = '', needToAllow } = toWireError(thrown);
      // A need that is not allowed must reach the app, which asks for it.
      if (code === 'cancelled' || code.startsWith('engine/') || needToAllow !== undefined) throw thrown;
      return {
        commandLine: line,
        succeeded: false,
        exitCode: null,
        output: '',
        failureReason: `${message} ${fix}`.trim(),
      };
    }
  }

  async #findNode(nodeName: string): Promise<FoundNode> {
    const { nodes, listingErrors } = await this.deps.engine.list(this.lab);
    const container = nodes.find(({ node }) => node === nodeName);
    if (container !== undefined) return container;
    // The node may be on an engine that could not be listed.
    if (listingErrors.length > 0) throw new LabError('engine/unreachable', listingErrors.join('\n'));
    throw createNoSuchNodeError(this.lab, nodeName, nodes);
  }
}
