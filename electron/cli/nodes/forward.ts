import { fromWireError, LabError } from '../../../shared/errors.ts';
import type { LabSummary } from '../../../shared/model/lab.ts';
import { isNumbered, roleOf } from '../../../shared/model/role-words.ts';
import { nodesOfLab, runningNodeOf } from '../../engines/nodes/running-node.ts';
import { needEngine, note, table, type Cli } from '../cli.ts';
import { followLeader, type LeaderRoute } from './forward-leader.ts';
import { allWord, mapPorts, readPorts, type Mapping } from './forward-target.ts';
import { LocalPort } from './local-port.ts';
import { NodePipes } from './node-pipes.ts';
import { jsonOf } from '../json/outputs.ts';
import { namedNodes } from './find-node.ts';

/**
 * Milliseconds for which the same message about a connection is not repeated. A pool tries again many times a second.
 */
const quietTime = 5000;

interface Forward extends Mapping {
  readonly listener: LocalPort;
}

/**
 * Makes ports of a node, of the leader or of all nodes reachable on 127.0.0.1 until Ctrl-C. It prints the addresses
 * once it listens.
 * @param words each `PORT[:LOCAL]`
 * @throws LabError 'input/*' | 'node/not-running' before it listens; 'engine/not-found' when the lab is destroyed
 */
export async function forward(cli: Cli, lab: string, word: string, words: readonly string[]): Promise<void> {
  const asked = words.map(readPorts);
  const ports = [...new Set(asked.map(({ port }) => port))];
  await needEngine(cli);
  const follows = await isLeaderWord(cli, lab, word);
  const [target = word] = follows || word === allWord ? [] : await namedNodes(cli, lab, [word], ports[0]);
  const nodes = follows ? [word] : await nodesOf(cli, lab, target);
  const mappings = mapPorts(nodes, asked, target === allWord);
  const refused = withoutRepeats((message) => note(cli, message));
  const pipes = new NodePipes(cli.engine, lab, ports).on('refused', refused);
  const leaders = new Map<number, LeaderRoute>();
  const forwards = mappings.map(({ node, port, local }): Forward => {
    const listener = new LocalPort(
      local,
      (client) => (follows ? leaders.get(port)?.connect(client) : pipes.connect(node, port, client)),
      (message) => note(cli, message),
    );
    return { node, port, local, listener };
  });
  try {
    if (follows)
      for (const port of ports) leaders.set(port, await followLeader(cli, { lab, word, port }, pipes, refused));
    else await Promise.all(nodes.map((node) => pipes.open(node)));
    const obstacle = follows || target === allWord ? null : pipes.obstacle(target);
    if (obstacle !== null) throw new LabError('node/not-running', obstacle);
    for (const { listener, port } of forwards) await listener.open(port);
    if (!follows) {
      // A client with several addresses only tries the next one if it is refused, not if it is accepted and then
      // closed.
      const adjust = () =>
        forwards.forEach(({ node, port, listener }) => listener.refuseFor(pipes.obstacle(node, port)));
      pipes.on('change', adjust);
      adjust();
    }
    announce(cli, lab, follows ? `the ${word}` : target, forwards);
    await untilEnd(cli, lab, (summary) => pipes.follow(summary.nodes));
  } finally {
    pipes.close();
    for (const route of leaders.values()) route.close();
    for (const { listener } of forwards) listener.close();
  }
}

/**
 * Whether a word stands for the leader, which is followed. Any other role stays with the node that has it at the start.
 */
async function isLeaderWord({ client, engine }: Cli, lab: string, word: string): Promise<boolean> {
  if (word === allWord || isNumbered(word)) return false;
  if ((await nodesOfLab(engine, lab)).some(({ node }) => node === word)) return false;
  const { card } = await client.call('lab.recipe', { lab });
  return roleOf(word, card?.databases) === 'leader';
}

/** With `all`, also those that do not run. @throws LabError 'input/unknown' | 'node/not-running' | 'engine/*' */
async function nodesOf({ engine }: Cli, lab: string, target: string): Promise<readonly string[]> {
  const found = target === allWord ? await nodesOfLab(engine, lab) : [await runningNodeOf(engine, lab, target)];
  return found.map(({ node }) => node);
}

function announce(cli: Cli, lab: string, target: string, all: readonly Forward[]): void {
  const forwards = all.map(({ node, port, listener }) => ({ node, port, address: listener.address }));
  const [only] = forwards;
  if (only !== undefined && forwards.length === 1 && target !== allWord) {
    const { address, port } = only;
    cli.write(`${cli.json ? jsonOf('forward', { lab, ...only }) : address}\n`);
    note(cli, `${address} leads to port ${port} of ${target}, until Ctrl-C.`);
    return;
  }
  const lines = table(forwards.map(({ node, port, address }) => [address, node, String(port)]));
  cli.write(`${cli.json ? jsonOf('forwards', { lab, forwards }) : lines.join('\n')}\n`);
  note(cli, 'These addresses lead to the ports of the nodes, until Ctrl-C.');
}

function withoutRepeats(say: (message: string) => void): (message: string) => void {
  const recent = new Set<string>();
  return (message) => {
    if (recent.has(message)) return;
    recent.add(message);
    setTimeout(() => recent.delete(message), quietTime).unref();
    say(message);
  };
}

/** Resolves at Ctrl-C. It follows the list of labs, which starts no observers. */
async function untilEnd({ client, signal }: Cli, lab: string, onLab: (summary: LabSummary) => void): Promise<void> {
  let undo = () => {};
  try {
    await new Promise<void>((resolve, reject) => {
      if (signal.aborted) return resolve();
      signal.addEventListener('abort', () => resolve(), { once: true });
      const onLabs = (labs: readonly LabSummary[]) => {
        const summary = labs.find(({ name }) => name === lab);
        if (summary === undefined) reject(new LabError('engine/not-found', `${lab} was destroyed.`));
        else onLab(summary);
      };
      undo = client.subscribe('labs', {}, onLabs, (error) =>
        error === null ? resolve() : reject(fromWireError(error)),
      );
    });
  } finally {
    undo();
  }
}
