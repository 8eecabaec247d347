import { allNodesArgument, parsePortArgument } from '../../features/forwards/forward-target.ts';
import { openForward, type OpenForward } from '../../features/forwards/open-forward.ts';
import { requireEngine, printNote, formatTable, type CliContext } from '../cli.ts';
import { formatJsonOutput } from '../json/outputs.ts';

/**
 * Runs `quorate forward`: makes ports of one node, of the leader or of all nodes reachable on 127.0.0.1 until Ctrl-C.
 * @param portArgs each `PORT[:LOCAL]`
 * @throws LabError 'input/*' | 'node/not-running' before it listens; 'engine/not-found' when the lab is destroyed
 */
export async function runForwardCommand(
  cli: CliContext,
  lab: string,
  nodeArg: string,
  portArgs: readonly string[],
): Promise<void> {
  const requestedPorts = portArgs.map(parsePortArgument);
  await requireEngine(cli);
  const { client, engine, signal } = cli;
  const report = (message: string) => printNote(cli, message);
  const forward = await openForward({ client, engine, signal, report }, lab, nodeArg, requestedPorts);
  try {
    printAddresses(cli, lab, forward);
    if (signal.aborted) return;
    signal.addEventListener('abort', () => forward.close(), { once: true });
    const cause = await forward.ended;
    if (cause !== null) throw cause;
  } finally {
    forward.close();
  }
}

/** Prints the local addresses: only the address for a single port of a single node, otherwise a table. */
function printAddresses(cli: CliContext, lab: string, { target, ports }: OpenForward): void {
  const forwards = ports.map(({ node, port, address }) => ({ node, port, address }));
  const [firstForward] = forwards;
  if (firstForward !== undefined && forwards.length === 1 && target.name !== allNodesArgument) {
    const { address, port } = firstForward;
    const targetText = target.kind === 'leader' ? `the ${target.name}` : target.name;
    cli.write(`${cli.json ? formatJsonOutput('forward', { lab, ...firstForward }) : address}\n`);
    printNote(cli, `${address} leads to port ${port} of ${targetText}, until Ctrl-C.`);
    return;
  }
  const lines = formatTable(forwards.map(({ node, port, address }) => [address, node, String(port)]));
  cli.write(`${cli.json ? formatJsonOutput('forwards', { lab, forwards }) : lines.join('\n')}\n`);
  printNote(cli, 'These addresses lead to the ports of the nodes, until Ctrl-C.');
}
