import type { NodeAccess } from '../../engines/node-access.ts';
import type { FoundNode } from '../../engines/found-resources.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { hasJoined, memberMarkerFile, hasOwnCluster } from '../recipes/by-hand.ts';
import { formatCommandLine, formatMainCommand } from '../steps/command-line.ts';
import type { NodeCommand } from '../steps/step.ts';
import { askNodes, isAskingProcess } from './ask-nodes.ts';
import { listCommands, type GuidedCommands, type PausedPlan, hasBegun } from './paused-plan.ts';
import { refuseSilence } from './silence.ts';
import { listLeadingWords, parseTypedCommands, printTypedCommandsLine, type TypedCommand } from './typed-commands.ts';
import type { IssuedToken } from '../steps/guide-step.ts';

/** What the nodes show of a paused plan, beside the lab's view. */
export interface Progress {
  /** The ids of the guided steps whose probe has succeeded. */
  readonly passedProbes: ReadonlySet<string>;
  /** The unused tokens, by the id of their step. */
  readonly tokens: ReadonlyMap<string, IssuedToken>;
  /** The values that commands capture, by name, as far as they exist. They include secrets. */
  readonly values: ReadonlyMap<string, string>;
  /** Oldest first. */
  readonly typedCommands: readonly TypedCommand[];
  /** The rules that drop or reject packets, as `iptables -S` prints them. */
  readonly firewallRules: readonly { readonly node: string; readonly rule: string }[];
  /** The nodes in which the command of one of their own open steps is running, whoever has started it. */
  readonly busyNodes: readonly string[];
}

type Engine = Pick<NodeAccess, 'exec'>;

/** Reads which nodes have completed their setup. A node that does not respond is missing. */
export async function readMarkers(engine: Engine, nodes: readonly FoundNode[]): Promise<ReadonlyMap<string, boolean>> {
  const questions = nodes.map(({ node }) => ({ node, line: `test -e ${memberMarkerFile}` }));
  const answers = await askNodes(engine, nodes, questions);
  return new Map([...answers].map(([{ node }, output]) => [node, output !== null]));
}

/** Whether a guided step's result exists. */
export function isStepDone(step: GuidedCommands, view: LabView, passedProbes: ReadonlySet<string>): boolean {
  const { id, subject, isDone = () => hasJoined(view, subject) } = step;
  return !hasOwnCluster(view, subject) && (passedProbes.has(id) || isDone(view, (other) => passedProbes.has(other)));
}

/** Lists the names of the captured values that commands use, and do not capture themselves. */
export function listNeededValues(commands: readonly NodeCommand[]): readonly string[] {
  const used = commands
    .flatMap(({ words, stdin = [], environment = {} }) => [...words, ...stdin, ...Object.values(environment)])
    .flatMap((argument) => (typeof argument === 'string' ? [] : [argument.captured]));
  return [...new Set(used)].filter((name) => !commands.some(({ capture }) => capture?.name === name));
}

/**
 * Runs the probes of a paused plan, and reads the values that its remaining steps need.
 * @param earlier stands in for the probes that get no answer, so that a slow node unticks no step
 * @throws LabError 'source/silent' if a running node answers nothing
 */
export async function readProgress(
  engine: Engine,
  nodes: readonly FoundNode[],
  {
    plan,
    view,
    earlier,
  }: { readonly plan: PausedPlan; readonly view: LabView; readonly earlier?: Progress | undefined },
): Promise<Progress> {
  const values = new Map<string, string>();
  const readValues = async (users: readonly NodeCommand[], openSteps: readonly GuidedCommands[]) => {
    const needed = users.flatMap((user) => listNeededValues([user])).filter((name) => !values.has(name));
    const reads = listCommands(plan.steps).flatMap((command) => {
      const { capture, guide } = command;
      if (capture === undefined || !needed.includes(capture.name) || openSteps.some(({ id }) => id === guide?.id))
        return [];
      const read = guide === undefined ? command : capture.recall;
      return read === undefined ? [] : [{ name: capture.name, node: read.node, line: formatCommandLine(read, values) }];
    });
    const outputs = await askNodes(engine, nodes, reads);
    for (const read of reads) {
      const value = outputs.has(read) ? outputs.get(read)?.trim() : earlier?.values.get(read.name);
      if (value !== undefined) values.set(read.name, value);
    }
  };
  await readValues(
    plan.guide.flatMap(({ probe }) => probe ?? []),
    plan.guide,
  );
  // A client that asks a cluster which does not exist yet only times out.
  const canAsk = ({ node, subject }: GuidedCommands) =>
    node === subject || node !== plan.founder || hasBegun(view, node);
  const probes = plan.guide.flatMap((step) =>
    step.probe === undefined || !canAsk(step)
      ? []
      : [{ step, node: step.probe.node, line: formatCommandLine(step.probe, values) }],
  );
  const records = nodes.map(({ node }) => ({ node, line: printTypedCommandsLine }));
  const rules = nodes.map(({ node }) => ({
    node,
    line: `iptables -S | grep -E '^-A (INPUT|OUTPUT) .*-j (DROP|REJECT)'`,
  }));
  const processLists = nodes
    .filter(({ node }) => plan.guide.some((step) => step.subject === node && !isStepDone(step, view, new Set())))
    .map(({ node }) => ({ node, line: 'ps -eww -o args=' }));
  const answers = await askNodes(engine, nodes, [...probes, ...records, ...rules, ...processLists]);
  const isRunning = (name: string) => nodes.some(({ node, state }) => node === name && state === 'running');
  refuseSilence(
    records
      .filter((question) => !answers.has(question))
      .map(({ node }) => node)
      .filter(isRunning),
  );
  const typedCommands = records
    .flatMap((question) => parseTypedCommands(question.node, answers.get(question) ?? ''))
    .toSorted((a, b) => a.at - b.at);
  const passedProbes = new Set<string>();
  const tokens = new Map<string, IssuedToken>();
  for (const probe of probes) {
    const { id, readToken, commands } = probe.step;
    const output = answers.get(probe);
    const readIssued = () =>
      output == null
        ? null
        : readToken?.(
            output,
            typedCommands.map((one) => one.output),
          );
    // A join uses up its token even if it fails later, so only the cluster can say that the token is still good.
    const remembered = earlier?.tokens.get(id);
    const mayBeUsed =
      view.members.some(({ name, node }) => (node ?? name) === probe.step.subject) ||
      typedCommands.some(({ text }) => remembered?.text != null && text.includes(remembered.text));
    const token = output !== undefined ? readIssued() : mayBeUsed ? null : remembered;
    if (token != null && (token.expiresAt ?? Infinity) > view.at) {
      tokens.set(id, token);
      const name = commands.findLast(({ capture }) => capture !== undefined)?.capture?.name;
      if (name !== undefined && token.text !== null) values.set(name, token.text);
    }
    const hasPassed = output === undefined ? earlier?.passedProbes.has(id) === true : output !== null;
    if (readToken === undefined ? hasPassed : tokens.has(id)) passedProbes.add(id);
  }
  const openSteps = plan.guide.filter((step) => !isStepDone(step, view, passedProbes));
  const founderSteps = openSteps.filter(({ subject }) => subject === plan.founder);
  await readValues(
    (hasBegun(view, plan.founder) ? openSteps : [...founderSteps, ...openSteps.slice(0, 1)]).flatMap(
      ({ commands }) => commands,
    ),
    openSteps,
  );
  const firewallRules = rules.flatMap((question) =>
    (answers.get(question)?.split('\n') ?? []).map((rule) => ({ node: question.node, rule })),
  );
  const busyNodes = processLists
    .filter((list) => openSteps.some((step) => step.node === list.node && isAtWork(step, answers.get(list) ?? '')))
    .map(({ node }) => node);
  return { passedProbes, tokens, values, typedCommands, firewallRules, busyNodes };
}

/** Whether the output of `ps` has the command by which a node brings itself into the cluster. */
function isAtWork({ node, subject, commands }: GuidedCommands, processes: string): boolean {
  const main = commands.find(({ isMain }) => isMain === true);
  const words = main === undefined || node !== subject ? [] : listLeadingWords(formatMainCommand(main, new Map()));
  const hasWords = (line: string) => words.every((word) => line.split(/[^\w.-]+/).includes(word));
  // A program without a subcommand, such as an interactive client, can be doing anything.
  return words.length > 1 && processes.split('\n').some((line) => hasWords(line) && !isAskingProcess(line));
}
