import type { Forming, FormingStep, JoinMistake, NextStep, NodeJoin } from '../../../shared/model/forming.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { formatRemedyCommand } from '../../../shared/verdict/remedy.ts';
import { hasJoined, hasOwnServer, hasOwnCluster } from '../recipes/by-hand.ts';
import { findMistake, type FoundMistake, isHalfMember } from './mistakes.ts';
import { type GuidedCommands, type PausedPlan, hasBegun } from './paused-plan.ts';
import { isStepDone, listNeededValues, type Progress } from './progress.ts';
import { createMask, formatShownCommand, formatTypedText } from './typed-text.ts';
import type { Replica } from '../../../shared/model/replica.ts';
import { describeSilence, listUnobservedMembers } from './silence.ts';
import type { StrayEntry } from './stray-entry.ts';
import { formatMainCommand } from '../steps/command-line.ts';

/** A paused plan, and how far the lab has come in it. */
export interface FormingState {
  readonly plan: PausedPlan;
  readonly progress: Progress;
  /** The product's command that shows the cluster. */
  readonly statusCommand: string;
  /** The nodes that will only use the databases of other nodes. */
  readonly nodesWithoutReplica: readonly string[];
  readonly strayEntry: StrayEntry | null;
  /** The nodes whose last step was done a moment ago, so that their servers may still be starting. */
  readonly startingNodes: readonly string[];
  /** The ids of the steps that were done, and whose result is not known to be gone. */
  readonly heldSteps: readonly string[];
  /** Why the latest read has failed, if nodes were silent. The plan and its progress are then from an earlier one. */
  readonly silence: string | null;
}

/** Returns the sentence that says which nodes Quorate cannot see, or null if it sees all. */
export function findSilence({ silence }: FormingState, view: LabView): string | null {
  const nodes = listUnobservedMembers(view);
  return nodes.length > 0 ? describeSilence(nodes) : silence;
}

/** Lists the steps that remain to be done. A token that a running join has used up is not among them. */
export function listOpenSteps(state: FormingState, view: LabView): readonly GuidedCommands[] {
  const isTokenInUse = ({ readToken, subject }: GuidedCommands) =>
    readToken !== undefined && state.progress.busyNodes.includes(subject) && isHalfMember(view, subject);
  return listMissingSteps(state, view).filter((step) => !state.heldSteps.includes(step.id) && !isTokenInUse(step));
}

/**
 * Lists the steps whose result is not to be seen now. A step is among them again if a later one needs its output, and
 * that is lost, as for a token that was printed where Quorate could not see it.
 */
export function listMissingSteps({ plan, progress }: FormingState, view: LabView): readonly GuidedCommands[] {
  const isDown = (node: string) =>
    view.nodes.some((one) => one.name === node && !['running', 'unreachable'].includes(one.state) && !one.outside);
  const undone = plan.guide.filter((step) => !isStepDone(step, view, progress.passedProbes) && !isDown(step.subject));
  // Values are only read for the steps that can come next.
  const lostValues = (hasBegun(view, plan.founder) ? undone : undone.slice(0, 1))
    .flatMap(({ commands }) => listNeededValues(commands))
    .filter((name) => !progress.values.has(name));
  return plan.guide.filter(
    (step) => undone.includes(step) || step.commands.some(({ capture }) => lostValues.includes(capture?.name ?? '')),
  );
}

/** Lists the running nodes of a plan that are not members yet, or have a server that is still on its way. */
export function listArrivingNodes({ nodes }: PausedPlan, view: LabView): readonly string[] {
  const replicas = view.databases.flatMap((database) => database.replicas);
  const lacksServer = (node: string) =>
    replicas.some(
      (one) => one.node === node && (isOnItsWay(one) || one.kind === 'candidate' || one.kind === 'stopped'),
    );
  return view.nodes
    .filter(({ name, state, client }) => nodes.includes(name) && state === 'running' && client !== true)
    .map(({ name }) => name)
    .filter((name) => !hasJoined(view, name) || lacksServer(name));
}

const isOnItsWay = ({ kind, sync, connected }: Replica): boolean =>
  kind === 'joining' || (kind === 'standby' && (sync?.connected ?? connected) === false);

/** Lists the nodes that should be members by now: they have no step left, or are trying to join. */
export function listOverdueNodes(state: FormingState, view: LabView): readonly string[] {
  const openSteps = listOpenSteps(state, view);
  const replicas = view.databases.flatMap((database) => database.replicas);
  const isTrying = (name: string) =>
    isHalfMember(view, name) || replicas.some((one) => one.node === name && one.answers && isOnItsWay(one));
  return listArrivingNodes(state.plan, view).filter(
    (node) => isTrying(node) || openSteps.every(({ subject }) => subject !== node),
  );
}

/** Lists the nodes whose servers are not expected to work yet. */
export function listWaitingNodes(state: FormingState, view: LabView): readonly string[] {
  const overdue = listOverdueNodes(state, view);
  const withSteps = listOpenSteps(state, view).map(({ subject }) => subject);
  return [...withSteps.filter((node) => !overdue.includes(node)), ...state.startingNodes];
}

/** Whether every step's result exists, and every node has arrived. */
export const isFormed = (state: FormingState, view: LabView): boolean =>
  listMissingSteps(state, view).length === 0 && listArrivingNodes(state.plan, view).length === 0;

/** Describes how far a lab has formed, and what to do next. Returns null once it is formed. */
export function buildForming(state: FormingState, view: LabView): Forming | null {
  if (isFormed(state, view)) return null;
  const { plan, progress } = state;
  const openSteps = listOpenSteps(state, view);
  const mask = createMask(plan, progress.values);
  const silence = findSilence(state, view);
  const changingNodes = [
    ...listMissingSteps(state, view).flatMap((step) => (openSteps.includes(step) ? [] : step.subject)),
    // The view lists a new member before the next read finds its command.
    ...state.startingNodes.filter((node) => isHalfMember(view, node) && !hasOwnCluster(view, node)),
  ];
  const found = findMistake({ ...state, view, openSteps, waitingNodes: listWaitingNodes(state, view) });
  // A join that is under way looks like one that has stopped half way, and may be making up for an earlier failure.
  const isPremature = ({ kind, node }: FoundMistake) =>
    (kind === 'stuck' && silence !== null) ||
    (kind !== 'second-cluster' && [...changingNodes, ...progress.busyNodes].includes(node));
  const mistake = found === null || isPremature(found) ? null : found;
  const toStep = (step: GuidedCommands): FormingStep => {
    const { id, title, node, subject } = step;
    return {
      id,
      title,
      node,
      subject,
      shown: mask(formatShownCommand(step, progress.values)),
      isDone: !openSteps.includes(step),
    };
  };
  const wait = findUncertainWait(state, { silence, changingNode: changingNodes[0] });
  const next = wait ?? chooseNext(state, view, openSteps, mistake);
  return {
    ...(wait !== null && { isUncertain: true }),
    isAddition: plan.isAddition,
    steps: plan.guide.map(toStep),
    next: { ...next, shown: mask(next.shown) },
    nodes: plan.nodes.map((node) =>
      describeJoin(state, view, node, {
        mistake,
        hasOpenStep: openSteps.some(({ subject }) => subject === node),
        isChanging: changingNodes.includes(node),
      }),
    ),
    ...(mistake !== null && { mistake: maskMistake(mistake, mask) }),
  };
}

/** Returns the wait that takes the place of any step while it is not known which one is due, or else null. */
function findUncertainWait(
  { plan, statusCommand: command }: FormingState,
  { silence, changingNode }: { readonly silence: string | null; readonly changingNode: string | undefined },
): NextStep | null {
  const node = plan.founder;
  if (silence !== null) {
    const [subject = node] = plan.nodes;
    return buildCommandStep('wait', 'Wait for the nodes', { node, subject, explanation: silence, command });
  }
  if (changingNode === undefined) return null;
  const explanation = `${changingNode} is not a working member yet. This command shows the cluster.`;
  return buildCommandStep('wait', `Wait for ${changingNode}`, { node, subject: changingNode, explanation, command });
}

/** Describes a lab whose steps cannot be planned or read now. Returns null if no node is left to set up. */
export function buildWaitingForming(
  view: LabView,
  facts: {
    readonly pendingNodes: readonly string[];
    readonly isAddition: boolean;
    readonly reason: string;
    readonly statusCommand: string;
  },
): Forming | null {
  const { pendingNodes, isAddition, reason: explanation, statusCommand: command } = facts;
  const [subject] = pendingNodes;
  if (subject === undefined) return null;
  const node = view.nodes.find(({ name, state }) => state === 'running' && hasJoined(view, name))?.name ?? subject;
  const names = isAddition
    ? pendingNodes
    : view.nodes.filter((one) => one.auxiliary === undefined).map(({ name }) => name);
  const toState = (name: string) =>
    hasJoined(view, name) ? 'member' : listUnobservedMembers(view).includes(name) ? 'unknown' : 'outside';
  return {
    isAddition,
    isUncertain: true,
    steps: [],
    next: buildCommandStep('wait', 'Wait for the cluster', { node, subject, explanation, command }),
    nodes: names.map((name) => ({ node: name, state: toState(name) })),
  };
}

function maskMistake(
  { node, title, meaning, command, quote, at }: JoinMistake,
  mask: (text: string) => string,
): JoinMistake {
  return {
    node,
    title,
    ...(meaning !== undefined && { meaning: mask(meaning) }),
    ...(command !== undefined && { command: mask(command) }),
    ...(quote !== undefined && { quote: { ...quote, text: mask(quote.text) } }),
    ...(at !== undefined && { at }),
  };
}

function describeJoin(
  { plan, progress, nodesWithoutReplica }: FormingState,
  view: LabView,
  node: string,
  {
    mistake,
    hasOpenStep,
    isChanging,
  }: { readonly mistake: FoundMistake | null; readonly hasOpenStep: boolean; readonly isChanging: boolean },
): NodeJoin {
  if (hasOwnCluster(view, node)) return { node, state: 'own-cluster' };
  // A product with a list of members can start a further server on one of them, e.g. when it gives it a vote.
  const isArriving = view.members.length === 0 && listArrivingNodes(plan, view).includes(node);
  const isClient = view.nodes.some(({ name, client }) => name === node && client === true) && !hasOpenStep;
  if ((hasJoined(view, node) || isClient) && !isArriving && findJoiningWord(view, node) === null)
    return { node, state: 'member' };
  if (listUnobservedMembers(view).includes(node)) return { node, state: 'unknown' };
  const tokenStep = plan.guide.find(({ id, subject }) => subject === node && progress.tokens.has(id));
  const token = tokenStep && { from: tokenStep.node, expiresAt: progress.tokens.get(tokenStep.id)?.expiresAt ?? null };
  const word = findJoiningWord(view, node);
  const isJoining = word !== null || isChanging || hasJoined(view, node);
  const state = mistake?.node === node ? 'refused' : isJoining ? 'joining' : token ? 'token-issued' : 'outside';
  return {
    node,
    state,
    ...(word !== null && word !== '' && { word }),
    ...(token && { token }),
    ...(nodesWithoutReplica.includes(node) && { getsNoReplica: true }),
  };
}

/**
 * Returns the product's word for a node that is half way in, an empty text if it has none, or null for any other node.
 */
function findJoiningWord(view: LabView, node: string): string | null {
  const member = view.members.find((one) => (one.node ?? one.name) === node);
  if (member !== undefined) return hasJoined(view, node) ? null : member.role;
  const replicas = view.databases.flatMap((database) => database.replicas).filter((one) => one.node === node);
  const learner = view.databases
    .flatMap((database) => (database.replicas.some(({ kind }) => kind === 'leader') ? database.replicas : []))
    .find((one) => one.node === node && one.kind === 'standby');
  const joining = replicas.find(({ kind }) => kind === 'joining') ?? learner;
  if (joining !== undefined) return (joining.kind === 'joining' ? joining.status : null) ?? joining.role ?? '';
  return !hasJoined(view, node) && replicas.some(hasOwnServer) ? '' : null;
}

/** Chooses the way out of a mistake, or else the first open step of the node that has come furthest. */
function chooseNext(
  state: FormingState,
  view: LabView,
  openSteps: readonly GuidedCommands[],
  mistake: FoundMistake | null,
): NextStep {
  const { plan, progress } = state;
  const wayOut = mistake === null ? null : findWayOut(state, view, mistake);
  if (wayOut !== null) return wayOut;
  const step = chooseStep(plan, openSteps, mistake?.node);
  if (step === undefined) {
    const [subject = plan.founder] = listArrivingNodes(plan, view);
    const explanation = `Every step is done, and ${subject} is on its way. This command shows the cluster.`;
    return buildCommandStep('wait', `Wait for ${subject}`, {
      node: plan.founder,
      subject,
      explanation,
      command: state.statusCommand,
    });
  }
  const { id, title, node, subject, explanation, commands, cleanUp = [] } = step;
  const down = view.nodes.find((one) => [node, subject, plan.founder].includes(one.name) && one.state !== 'running');
  if (down !== undefined) {
    const verb = down.state === 'paused' ? 'resume' : 'start';
    return buildCommandStep('start', `${verb === 'start' ? 'Start' : 'Resume'} ${down.name}`, {
      node: down.name,
      subject,
      explanation: `The step "${title}" needs ${down.name}.`,
      command: formatRemedyCommand(view.name, { do: verb, nodes: [down.name] }),
    });
  }
  const obstacle = step.findObstacle?.(view) ?? null;
  if (obstacle !== null)
    return buildCommandStep('wait', `Wait for ${node}`, {
      node,
      subject,
      explanation: `The step "${title}" would fail now: ${obstacle}. This command shows the cluster.`,
      command: state.statusCommand,
    });
  const isRepeated = progress.passedProbes.has(id);
  return {
    kind: 'step',
    id,
    title,
    node,
    subject,
    explanation: isRepeated
      ? `${explanation} Quorate has not seen what it printed before. If you still have that, go on with it.`
      : explanation,
    shown: formatShownCommand(step, progress.values),
    command: formatTypedText([...(isRepeated ? cleanUp : []), ...commands], progress.values),
  };
}

/** Nodes join in any order, but only after the steps that are about the founder, or about several nodes together. */
function chooseStep(
  plan: PausedPlan,
  openSteps: readonly GuidedCommands[],
  troubledNode: string | undefined,
): GuidedCommands | undefined {
  const isOwnResult = ({ result, subject }: GuidedCommands) =>
    subject !== plan.founder && plan.guide.every((other) => (other.result === result) === (other.subject === subject));
  const [first] = openSteps;
  if (first === undefined || !isOwnResult(first)) return first;
  const candidates = openSteps.filter(isOwnResult);
  const isUnderWay = ({ result }: GuidedCommands) =>
    plan.guide.some((other) => other.result === result && !openSteps.includes(other));
  return candidates.find(({ subject }) => subject === troubledNode) ?? candidates.find(isUnderWay) ?? first;
}

/** Returns null if the plan's own steps lead out of the mistake. */
function findWayOut(
  { plan, progress, strayEntry }: FormingState,
  view: LabView,
  { kind, node: subject, isRetryUseless, warning }: FoundMistake,
): NextStep | null {
  const [removal] = strayEntry?.removal ?? [];
  if (kind === 'stray-entry' && strayEntry !== null && removal !== undefined)
    return {
      ...buildCommandStep('repair', `Remove the member ${strayEntry.server.id}`, {
        node: removal.node,
        subject,
        explanation: 'Takes the entry with that address off the list of members.',
        command: formatTypedText(strayEntry.removal, progress.values),
      }),
      shown: formatMainCommand(removal, progress.values),
    };
  const isInvolved = (node: string) => node === subject || hasJoined(view, node);
  const blocking = kind === 'second-cluster' ? undefined : progress.firewallRules.find(({ node }) => isInvolved(node));
  if (blocking !== undefined)
    return buildCommandStep('repair', `Open the firewall of ${blocking.node}`, {
      node: blocking.node,
      subject,
      explanation: `${blocking.node} has a rule that blocks packets, and members must reach each other in both directions. This deletes the rule.`,
      command: `iptables ${blocking.rule.replace(/^-A/, '-D')}`,
    });
  const [remedy] = warning?.remedies ?? [];
  if (remedy?.do === 'type' && remedy.node !== undefined)
    return buildCommandStep('repair', `Repair ${remedy.node}`, {
      node: remedy.node,
      subject,
      explanation: kind === 'stuck' ? '' : (warning?.message ?? ''),
      command: remedy.command,
    });
  if (kind === 'failed-command' && isRetryUseless !== true && !isHalfMember(view, subject)) return null;
  // A fault of the links ends without any change to the node.
  if (kind !== 'second-cluster' && view.networks.some(({ links = [] }) => links.length > 0)) return null;
  const erased =
    kind === 'second-cluster'
      ? `${subject}'s cluster and its data`
      : `${subject}, and what its join has left in the cluster`;
  return buildCommandStep('reset', `Reset ${subject}`, {
    node: subject,
    subject,
    explanation: `Erases ${erased}, so that it can ${subject === plan.founder ? 'begin' : 'join'} again.`,
    command: `${formatRemedyCommand(view.name, { do: 'replace-member', node: subject, force: true })} --step-by-step`,
  });
}

const buildCommandStep = (
  kind: NextStep['kind'],
  title: string,
  fields: Pick<NextStep, 'node' | 'subject' | 'explanation' | 'command'>,
): NextStep => ({ kind, id: `${kind}:${fields.node}`, title, shown: fields.command, ...fields });
