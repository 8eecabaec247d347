import { ShellCommands } from '../../electron/features/terminals/shell-commands.ts';
import type { BackendClient } from '../../shared/rpc/client.ts';
import { buildKeystrokes } from '../../shared/walkthrough/terminal-keys.ts';
import { until } from '../engine/until.ts';

/** The timeout for one command. */
const commandTimeoutMs = 150_000;

/**
 * Simulates a learner who types into a lab's terminals. Opens one terminal per node, with the same RPC calls as the
 * app.
 */
export function createLearnerTerminals(client: BackendClient, lab: string) {
  const opened = new Map<string, ReturnType<typeof attach>>();
  return {
    /** Types a command and presses Enter. Resolves at the next prompt with the last part of the terminal's output. */
    async type(node: string, command: string): Promise<string> {
      const { terminalId } = await client.call('terminal.open', { lab, node, key: node, cols: 100, rows: 24 });
      const terminal = opened.get(terminalId) ?? attach(client, terminalId);
      opened.set(terminalId, terminal);
      return terminal.type(command);
    },
  };
}

/** Attaches to a terminal's stream, and counts shell prompts to detect when a typed command has finished. */
function attach(client: BackendClient, terminalId: string) {
  const observed = { text: '', state: '', isNew: true, prompts: 0, hasRun: false };
  const commands = new ShellCommands(
    () => () => (observed.hasRun = true),
    () => (observed.prompts += 1),
  );
  const onData = (bytes: Uint8Array) => {
    observed.text = `${observed.text}${Buffer.from(bytes).toString()}`.slice(-1500);
    commands.handleOutput(bytes);
    stream.ack(bytes.length);
  };
  const stream = client.stream(terminalId, onData, () => undefined);
  client.subscribe('terminal', { terminalId }, ({ state }) => {
    observed.state = state;
    observed.isNew ||= state !== 'open';
  });
  const wait = (condition: () => boolean) =>
    until(
      () => (condition() ? true : null),
      () => observed,
      commandTimeoutMs,
    );
  return {
    async type(command: string): Promise<string> {
      await wait(() => observed.state === 'open');
      // The first prompt of a shell must not be taken for the end of the command.
      if (observed.isNew) {
        Object.assign(observed, { isNew: false, hasRun: false });
        stream.write(Buffer.from('true\r'));
        await wait(() => observed.hasRun && commands.isIdle);
      }
      const before = observed.prompts;
      stream.write(Buffer.from(buildKeystrokes(command, true)));
      await wait(() => observed.prompts > before);
      return observed.text;
    },
  };
}
