import { ShellCommands } from '../../electron/features/terminals/shell-commands.ts';
import type { Client } from '../../shared/rpc/client.ts';
import { keysFor } from '../../shared/walkthrough/terminal-keys.ts';
import { until } from '../engine/until.ts';

/** Milliseconds for one command. */
const commandLimit = 150_000;

/** The terminals of a page: one on each node, used through the same calls as in the app. */
export function learnerTerminals(client: Client, lab: string) {
  const opened = new Map<string, ReturnType<typeof attach>>();
  return {
    /** Types a command with Enter, and resolves at the next prompt with the end of the terminal's text. */
    async type(node: string, command: string): Promise<string> {
      const { terminalId } = await client.call('terminal.open', { lab, node, key: node, cols: 100, rows: 24 });
      const terminal = opened.get(terminalId) ?? attach(client, terminalId);
      opened.set(terminalId, terminal);
      return terminal.type(command);
    },
  };
}

function attach(client: Client, terminalId: string) {
  const seen = { text: '', state: '', isNew: true, prompts: 0, hasRun: false };
  const commands = new ShellCommands(
    () => () => (seen.hasRun = true),
    () => (seen.prompts += 1),
  );
  const onData = (bytes: Uint8Array) => {
    seen.text = `${seen.text}${Buffer.from(bytes).toString()}`.slice(-1500);
    commands.output(bytes);
    stream.ack(bytes.length);
  };
  const stream = client.stream(terminalId, onData, () => undefined);
  client.subscribe('terminal', { terminalId }, ({ state }) => {
    seen.state = state;
    seen.isNew ||= state !== 'open';
  });
  const wait = (isIt: () => boolean) =>
    until(
      () => (isIt() ? true : null),
      () => seen,
      commandLimit,
    );
  return {
    async type(command: string): Promise<string> {
      await wait(() => seen.state === 'open');
      // The first prompt of a shell must not be taken for the end of the command.
      if (seen.isNew) {
        Object.assign(seen, { isNew: false, hasRun: false });
        stream.write(Buffer.from('true\r'));
        await wait(() => seen.hasRun && commands.isIdle);
      }
      const before = seen.prompts;
      stream.write(Buffer.from(keysFor(command, true)));
      await wait(() => seen.prompts > before);
      return seen.text;
    },
  };
}
