import { LabError } from '../../../shared/errors.ts';
import type { CallInput, CallOutput } from '../../../shared/rpc/rpc.ts';
import type { WalkthroughView } from '../../../shared/walkthrough/view.ts';
import type { WalkthroughCard, WalkthroughFile } from '../../../shared/walkthrough/walkthrough.ts';
import type { WalkthroughsDeps } from './deps.ts';
import { WalkthroughRecorders } from './record/recorders.ts';
import { jumpToStep } from './session/jump-to-step.ts';
import { solveStep } from './session/solve-step.ts';
import { WalkthroughSessions } from './sessions.ts';
import { startWalkthrough } from './start-walkthrough.ts';
import { watchWalkthroughCards } from './watch-cards.ts';

/**
 * The walkthrough service, which implements the `walkthrough.*` calls. A walkthrough is a guided tutorial with commands
 * and checks; each lab can have one open at a time.
 */
export class Walkthroughs {
  readonly #sessions: WalkthroughSessions;
  readonly #shutdown = new AbortController();
  readonly recorders: WalkthroughRecorders;

  constructor(private readonly deps: WalkthroughsDeps) {
    this.#sessions = new WalkthroughSessions(deps);
    this.recorders = new WalkthroughRecorders(deps, deps.fileStore);
  }

  /** See {@link startWalkthrough}. */
  start(input: CallInput<'walkthrough.start'>): Promise<CallOutput<'walkthrough.start'>> {
    return startWalkthrough(input, { deps: this.deps, sessions: this.#sessions, signal: this.#shutdown.signal });
  }

  /** Shows another step, without changing the lab. */
  async showStep({ lab, step }: CallInput<'walkthrough.show'>): Promise<void> {
    (await this.#sessions.require(lab)).showStep(step);
  }

  /**
   * Brings the lab to the start of another step. The user cannot cancel this, because half a jump leaves a lab that
   * matches no step. Only Quorate's exit aborts it.
   */
  async jumpToStep({ lab, step }: CallInput<'walkthrough.jump'>): Promise<void> {
    const session = await this.#sessions.require(lab);
    await jumpToStep(session, step, session.client, this.#shutdown.signal);
  }

  /** Runs the remaining commands of the current step for the user. {@link stopSolving} interrupts that. */
  async solveStep(lab: string): Promise<void> {
    await solveStep(await this.#sessions.require(lab), this.deps.client);
  }

  async stopSolving(lab: string): Promise<void> {
    (await this.#sessions.require(lab)).stopSolving();
  }

  /**
   * Returns a terminal command of the walkthrough with its variables filled in, and its node.
   * @throws LabError 'input/invalid' if it needs the output of a command that has not run
   */
  async fillInCommand({ lab, command: id }: CallInput<'walkthrough.fill'>): Promise<CallOutput<'walkthrough.fill'>> {
    const session = await this.#sessions.require(lab);
    await session.waitUntilReady(this.#shutdown.signal);
    const command = session.commands.getById(id);
    if (command.node === null)
      throw new LabError('input/invalid', 'This is a command of Quorate.', { field: 'command' });
    session.commands.assertValuesKnown(command);
    // Set the walkthrough's variables in the lab's terminals, where the command will run.
    await session.commands.shareVariables();
    const busyTerminals = this.deps.terminals.listBusyTerminalKeys(lab, command.node);
    return {
      node: command.node,
      text: session.shell.substituteVariables(command),
      ...(busyTerminals.length === 0 ? {} : { busy: busyTerminals }),
    };
  }

  /**
   * Runs a Quorate command of the walkthrough; the view reports the result. Does nothing if the command is running or
   * done, because e.g. a second drill would break a second node.
   */
  async runQuorateCommand({ lab, command: id }: CallInput<'walkthrough.run'>): Promise<void> {
    const { signal } = this.#shutdown;
    const session = await this.#sessions.require(lab);
    await session.waitUntilReady(signal);
    const { commands } = session;
    const command = commands.getById(id);
    if (command.action === null)
      throw new LabError('input/invalid', 'This command belongs in a terminal.', { field: 'command' });
    const hasAlreadyStarted = ['running', 'done'].includes(commands.states.get(command).state);
    if (hasAlreadyStarted) return;
    // A deployment replaces the lab, so mark the session as busy, which keeps it open while its lab is gone.
    if (command.action.verb === 'deploy')
      await session.runOperation('deploy', async (onRun) => void (await commands.run(command, signal, { onRun })));
    else await commands.run(command, signal);
  }

  async finish(lab: string): Promise<void> {
    (await this.#sessions.require(lab)).finish();
  }

  /** Records the user's choice for a question in the walkthrough. */
  async answerQuestion({ lab, question, choice }: CallInput<'walkthrough.answer'>): Promise<void> {
    (await this.#sessions.require(lab)).answer(question, choice);
  }

  /** Closes the lab's walkthrough. Its progress stays stored, but is detached from the lab. */
  async leave(lab: string): Promise<void> {
    const session = await this.#sessions.require(lab);
    const { [session.name]: progress } = await this.deps.progress.readAll();
    this.#sessions.close(lab);
    // Only detach the progress if it belongs to this lab. A finished walkthrough may have been restarted in another
    // one.
    if (progress?.lab === lab) await this.deps.progress.save(session.name, { ...progress, lab: null });
  }

  /** See {@link WalkthroughSessions.watch}. */
  watch(lab: string, onView: (view: WalkthroughView | null) => void): () => void {
    return this.#sessions.watch(lab, onView);
  }

  /**
   * Stores a copy of a walkthrough file that a browser has uploaded, and returns its name.
   * @throws LabError 'input/invalid' if it is not Markdown
   */
  async storeUploadedFile({
    fileName,
    base64,
  }: CallInput<'walkthrough.keepFile'>): Promise<CallOutput<'walkthrough.keepFile'>> {
    return { name: await this.deps.fileStore.store(fileName, Buffer.from(base64, 'base64')) };
  }

  watchFile(name: string, onFile: (file: WalkthroughFile) => void): () => void {
    return this.deps.fileReader.watch(name, onFile);
  }

  /**
   * Calls `onCards` with the walkthroughs' entries for the Home screen, and again after each change of their progress
   * or of the labs. Returns a function that unsubscribes.
   */
  watchCards(onCards: (cards: readonly WalkthroughCard[]) => void): () => void {
    return watchWalkthroughCards(this.deps, onCards);
  }

  /** Closes all sessions, and resolves when all progress is stored. */
  async close(): Promise<void> {
    this.#shutdown.abort();
    this.recorders.close();
    this.#sessions.closeAll();
    await this.deps.progress.flush();
  }
}
