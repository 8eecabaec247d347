import { randomUUID } from 'node:crypto';
import { LabError, toWireError } from '../../../shared/errors.ts';
import type { TerminalInfo } from '../../../shared/model/terminal.ts';
import type { Engine } from '../../engines/engine.ts';
import type { EngineEvent, FoundNode } from '../../engines/found-resources.ts';
import type { AttachedProcess } from '../../engines/node-access.ts';
import type { TerminalSink, TerminalSource } from '../../lib/rpc/handlers.ts';
import { createUnknownLabError, createNoSuchNodeError } from '../../lib/unknown-errors.ts';
import { getForegroundCommand, terminalVariable } from './foreground-command.ts';
import { LabShells } from './lab-shells.ts';
import { buildNodeNameVariables } from './node-names.ts';
import type { ScreenSize } from './screen.ts';
import { hookEnvironment } from './shell-hooks.ts';
import { Terminal } from './terminal.ts';
import { recordTypedCommand } from '../../core/forming/typed-commands.ts';

/** A login shell, so that it reads the profile of the node. */
const shellArgv = ['bash', '-l'];

/** The argument of `Terminal.close` when there is no error to report. */
const noError = null;

/**
 * The exit codes of a shell whose node has stopped: null for a broken connection, or 128 + SIGHUP, SIGKILL or SIGTERM.
 * The engine may still report the node as running.
 */
const deadNodeExitCodes: readonly (number | null)[] = [null, 129, 137, 143];

/** How often a waiting terminal that is shown checks its node, because a slow engine can lose its start event. */
const recheckMs = 3000;

const environment = { TERM: 'xterm-256color', COLORTERM: 'truecolor', LANG: 'C.UTF-8', ...hookEnvironment };

/** Keeps the profile of a node from printing its greeting. */
const greetedEnvironment = { QUORATE_GREETED: '1' };

export interface OpenTerminalRequest extends ScreenSize {
  readonly lab: string;
  readonly node: string;
  /** An identifier chosen by the page. The same lab, node and key lead to the same shell again. */
  readonly key: string;
}

/** Called when a command starts in a terminal. */
type OnCommandEntered = (lab: string, node: string, text: string) => void;

type TerminalEngine = Pick<Engine, 'list' | 'attach' | 'exec' | 'events'>;

/**
 * The registry of the terminals in all labs. A terminal is `waiting` while it has no shell, `open` while it has one,
 * and finally `closed`. It survives when a page of the user interface is closed. It also survives a restart of its
 * node: the terminal waits until the engine's start event gives it a new shell. It is closed on request, when the user
 * exits its shell, or when its node is removed.
 */
export class Terminals {
  readonly shells: LabShells;
  readonly #engine: TerminalEngine;
  readonly #onCommandEntered: OnCommandEntered | undefined;
  readonly #byId = new Map<string, Terminal>();
  readonly #openingByKey = new Map<string, Promise<Terminal>>();
  /** Labs whose nodes are being replaced by new ones with the same names. */
  readonly #labsBeingReplaced = new Set<string>();
  #eventSubscription: AbortController | null = null;

  constructor(deps: { readonly engine: TerminalEngine; readonly onCommandEntered?: OnCommandEntered }) {
    this.#onCommandEntered = deps.onCommandEntered;
    this.#engine = deps.engine;
    this.shells = new LabShells(deps.engine, (lab) => this.#listByLab(lab));
  }

  /**
   * Opens a terminal, or returns the existing one with the same lab, node and key.
   * @throws LabError 'input/unknown' if there is no such node, 'engine/unreachable'
   */
  async open(request: OpenTerminalRequest): Promise<TerminalInfo> {
    const registryKey = JSON.stringify([request.lab, request.node, request.key]);
    let opening = this.#openingByKey.get(registryKey);
    if (!opening) {
      opening = this.#create(request);
      this.#openingByKey.set(registryKey, opening);
      const forget = () => this.#openingByKey.delete(registryKey);
      opening.then((terminal) => this.#onceClosed(terminal, forget), forget);
    }
    const terminal = await opening;
    // The page gets its screen without waiting for the engine.
    void terminal.resize({ cols: request.cols, rows: request.rows });
    return terminal.info;
  }

  list(lab: string): readonly TerminalInfo[] {
    return this.#listByLab(lab).map((terminal) => terminal.info);
  }

  /** Subscribes to a terminal's state and title. @throws LabError 'input/unknown' */
  watch(terminalId: string, onInfo: (info: TerminalInfo) => void): () => void {
    return this.#requireTerminal(terminalId).watch(onInfo);
  }

  /** Attaches a page to a terminal's input and output. @throws LabError 'input/unknown' */
  attach(terminalId: string, sink: TerminalSink): TerminalSource {
    return this.#requireTerminal(terminalId).attach(sink);
  }

  async resize(terminalId: string, size: ScreenSize): Promise<void> {
    await this.#requireTerminal(terminalId).resize(size);
  }

  /** Returns whether a command is running in the foreground of a terminal, and which. */
  async getForegroundCommand(terminalId: string): Promise<{ busy: boolean; command: string }> {
    const terminal = this.#requireTerminal(terminalId);
    if (terminal.state !== 'open' || terminal.typist.isIdle) return { busy: false, command: '' };
    const node = await this.#requireNode(terminal.lab, terminal.node);
    const command = await getForegroundCommand(this.#engine, node.id, terminalId);
    return { busy: command !== '', command };
  }

  /** Kills the shell and everything in it. Succeeds if the terminal is already closed. */
  async close(terminalId: string): Promise<void> {
    await this.#byId.get(terminalId)?.close(noError);
  }

  /**
   * Closes all terminals of a lab or of one node, without waiting until they have ended. Returns how many there were.
   */
  closeAll(lab: string, node?: string): number {
    const terminals = this.#listByLab(lab).filter((terminal) => node === undefined || terminal.node === node);
    for (const terminal of terminals) void terminal.close(noError).catch(() => undefined);
    return terminals.length;
  }

  /**
   * Keeps the terminals of a lab open while its nodes are replaced by new ones with the same names. Returns a function
   * that releases the hold.
   */
  keepOpenDuringReplacement(lab: string): () => void {
    this.#labsBeingReplaced.add(lab);
    return () => {
      this.#labsBeingReplaced.delete(lab);
      for (const terminal of this.#listByLab(lab)) if (terminal.state === 'waiting') void this.#restartShell(terminal);
    };
  }

  /**
   * Call this when an engine was found. It subscribes to the engine's events, and starts shells in the waiting
   * terminals.
   */
  handleEngineReady(): void {
    if (this.#byId.size === 0) return;
    // The previous engine is gone, so its events have ended or are about to.
    this.#eventSubscription?.abort();
    this.#subscribeToEvents();
    for (const terminal of this.#byId.values()) if (terminal.state === 'waiting') void this.#restartShell(terminal);
  }

  /** Kills all shells when the backend shuts down. */
  async dispose(): Promise<void> {
    this.#eventSubscription?.abort();
    await Promise.allSettled([...this.#byId.values()].map((terminal) => terminal.close(noError)));
  }

  /** Registers a new terminal, and starts its shell if the node is running. */
  async #create({ lab, node, key, cols, rows }: OpenTerminalRequest): Promise<Terminal> {
    await this.#requireNode(lab, node);
    const terminal: Terminal = new Terminal({
      terminalId: randomUUID(),
      key,
      lab,
      node,
      size: { cols, rows },
      onCommand: (text) => {
        this.#onCommandEntered?.(lab, node, text);
        return this.shells.onCommandStarted(terminal, text);
      },
      onCommandEnded: (text, { exitCode, output }) => {
        if (exitCode !== null)
          void recordTypedCommand(this.#engine, lab, { node, text, exitCode, output: output ?? '', at: Date.now() });
      },
      onIdle: () => this.shells.onShellIdle(),
    });
    this.#byId.set(terminal.terminalId, terminal);
    this.#onceClosed(terminal, () => {
      this.#byId.delete(terminal.terminalId);
      if (this.#byId.size === 0) this.#eventSubscription?.abort();
    });
    this.#subscribeToEvents();
    try {
      await this.#startShell(terminal);
    } catch (thrown) {
      await terminal.close(toWireError(thrown));
      throw thrown;
    }
    if (terminal.state === 'waiting') terminal.printNotice(`${node} is not running. The shell opens when it starts.`);
    this.#recheckWhileWaiting(terminal);
    return terminal;
  }

  /** Looks after a terminal until it is closed, so that its shell does not depend on a single event. */
  #recheckWhileWaiting(terminal: Terminal): void {
    const recheck = async () => {
      if (terminal.state === 'waiting' && terminal.isShown && (await this.#isNodeResponding(terminal)))
        await this.#restartShell(terminal);
      this.#recheckWhileWaiting(terminal);
    };
    if (terminal.state !== 'closed') setTimeout(() => void recheck(), recheckMs).unref();
  }

  /** Starts a shell if the node is running. Otherwise the terminal keeps waiting. Returns whether it did. */
  async #startShell(terminal: Terminal): Promise<boolean> {
    const node = await this.#requireNode(terminal.lab, terminal.node);
    if (node.state !== 'running' || terminal.state !== 'waiting') return false;
    const size = terminal.size;
    let attached: AttachedProcess;
    try {
      attached = await this.#engine.attach(node.id, shellArgv, {
        tty: true,
        ...size,
        environment: {
          ...environment,
          ...buildNodeNameVariables(terminal.lab, terminal.node),
          ...(terminal.hasHadShell && greetedEnvironment),
          [terminalVariable]: terminal.terminalId,
        },
      });
    } catch (thrown) {
      if (toWireError(thrown).code === 'node/not-running') return false;
      throw thrown;
    }
    // In the meantime the terminal was closed, or another event has started a shell.
    if (terminal.state !== 'waiting') return await attached.kill().then(() => false);
    terminal.connectShell(attached, (exitCode) => void this.#onShellExit(terminal, node.since, exitCode));
    this.shells.onShellOpened(terminal, node.id);
    // The page may have resized the terminal while the shell was starting.
    if (terminal.size !== size) void terminal.resizeShell();
    return true;
  }

  /**
   * Handles the exit of a shell: closes the terminal if the user ended the shell or the node is gone, and otherwise
   * waits for the node to start again.
   * @param nodeStartedAt the start time of the node when the shell was started
   */
  async #onShellExit(terminal: Terminal, nodeStartedAt: number | null, exitCode: number | null): Promise<void> {
    const { nodes, listingErrors } = await this.#engine.list(terminal.lab);
    const node = nodes.find((candidate) => candidate.node === terminal.node);
    const isGone = node === undefined && listingErrors.length === 0 && !this.#labsBeingReplaced.has(terminal.lab);
    // `since` is when the node last changed its state, so it differs after a restart. The listing can be out of date:
    // an engine lists a dead node as running until it has cleaned up.
    const seemsToHaveKeptRunning = node?.state === 'running' && node.since === nodeStartedAt;
    const wasExitedByUser = seemsToHaveKeptRunning && !deadNodeExitCodes.includes(exitCode);
    if (isGone || wasExitedByUser) return terminal.close(noError);
    terminal.waitForNode();
    terminal.printNotice(`The shell ended because ${terminal.node} stopped. A new one opens when it starts.`);
    // The node may have restarted already, so try a new shell at once. But if it only seems to have kept running, check
    // first that it responds, because the engine would otherwise print its own error in place of a shell.
    if (seemsToHaveKeptRunning && !(await this.#isNodeResponding(terminal))) return;
    await this.#restartShell(terminal);
  }

  async #isNodeResponding({ lab, node }: Terminal): Promise<boolean> {
    return await this.#requireNode(lab, node)
      .then(({ id, state }) => (state === 'running' ? this.#engine.exec(id, ['true'], { timeoutMs: 10_000 }) : null))
      .then(
        (result) => result?.exitCode === 0,
        () => false,
      );
  }

  /**
   * Tries to start a new shell in a waiting terminal. An error closes the terminal, unless a later event will retry.
   */
  async #restartShell(terminal: Terminal): Promise<void> {
    if (terminal.state !== 'waiting') return;
    try {
      // This is printed before the prompt, since output of the shell arrives in a later turn of the event loop.
      if (await this.#startShell(terminal)) terminal.printNotice(`${terminal.node} is running. This is a new shell.`);
    } catch (thrown) {
      const error = toWireError(thrown);
      // Keep waiting if there is no engine (`handleEngineReady` tries again), or if the node is being replaced (the new
      // node's start event tries again).
      if (error.code !== 'engine/unreachable' && !this.#labsBeingReplaced.has(terminal.lab))
        await terminal.close(error);
    }
  }

  /** Subscribes to the engine's events, unless a subscription is active. */
  #subscribeToEvents(): void {
    if (this.#eventSubscription && !this.#eventSubscription.signal.aborted) return;
    const subscription = new AbortController();
    this.#eventSubscription = subscription;
    const onEnd = () => {
      if (this.#eventSubscription === subscription) this.#eventSubscription = null;
    };
    this.#engine.events((event) => this.#onEvent(event), onEnd, subscription.signal).catch(onEnd);
  }

  /** Closes the terminals of a node that was removed, and gives new shells to those of a node that is back. */
  #onEvent(event: EngineEvent): void {
    if (event.kind !== 'node') return;
    const terminals = this.#listByLab(event.lab).filter((terminal) => terminal.node === event.name);
    if (event.action === 'destroy' && !this.#labsBeingReplaced.has(event.lab))
      for (const terminal of terminals) void terminal.close(noError).catch(() => undefined);
    if (['start', 'unpause', 'reachable'].includes(event.action))
      for (const terminal of terminals) void this.#restartShell(terminal);
  }

  #onceClosed(terminal: Terminal, callback: () => void): void {
    terminal.watch((info) => {
      if (info.state === 'closed') callback();
    });
  }

  #listByLab(lab: string): Terminal[] {
    return [...this.#byId.values()].filter((terminal) => terminal.lab === lab);
  }

  #requireTerminal(terminalId: string): Terminal {
    const terminal = this.#byId.get(terminalId);
    if (!terminal) throw new LabError('input/unknown', 'This terminal is closed.', { field: 'terminalId' });
    return terminal;
  }

  async #requireNode(lab: string, node: string): Promise<FoundNode> {
    const { nodes, listingErrors } = await this.#engine.list(lab);
    const found = nodes.find((candidate) => candidate.node === node);
    if (found) return found;
    if (listingErrors.length > 0) throw new LabError('engine/unreachable', listingErrors.join('\n'));
    throw nodes.length === 0 ? createUnknownLabError(lab) : createNoSuchNodeError(lab, node, nodes);
  }
}
