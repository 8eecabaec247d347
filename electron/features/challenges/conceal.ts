import { LabError } from '../../../shared/errors.ts';
import type { ForwardView } from '../../../shared/model/forward.ts';
import type { LabSummary, LabView } from '../../../shared/model/lab.ts';
import type { RunView } from '../../../shared/model/run.ts';
import type { RpcHandlers } from '../../lib/rpc/handlers.ts';
import type { Challenges } from './challenges.ts';
import { concealLabSummary, concealLabView } from './concealed-lab.ts';
import { isNumberedNodeName } from '../../../shared/model/role-words.ts';
import { resolveTargets } from '../../../shared/verdict/targets.ts';
import { emptyResizeForecast, type ResizeForecast } from '../../../shared/model/resize-forecast.ts';

/**
 * Wraps the RPC handlers for the app and the command line, so that they do not reveal the trouble of a running
 * challenge: views are stripped, and calls that would show the headline are refused. The wrappers also keep the
 * challenge's record in step with its lab.
 */
export function withChallengeConcealment(handlers: RpcHandlers, challenges: Challenges): RpcHandlers {
  return {
    ...handlers,
    calls: withoutEarlierChallenges({ ...handlers.calls, ...wrapCalls(handlers.calls, challenges) }, challenges),
    topics: { ...handlers.topics, ...wrapTopics(handlers.topics, challenges) },
  };
}

/** Wraps all calls, so that the challenge of an earlier lab neither conceals nor judges the lab that a call names. */
function withoutEarlierChallenges(calls: RpcHandlers['calls'], challenges: Challenges): RpcHandlers['calls'] {
  const wrappedCalls = Object.entries(calls).map(([name, call]) => [
    name,
    async (input: { readonly lab?: string }, signal: AbortSignal) => {
      if (input.lab !== undefined) await challenges.forgetIfReplaced(input.lab);
      return (call as (input: unknown, signal: AbortSignal) => Promise<unknown>)(input, signal);
    },
  ]);
  return Object.fromEntries(wrappedCalls) as RpcHandlers['calls'];
}

/** Returns the symptom that the learner is told. Empty if there is none yet. */
const getChallengeSymptom = (challenges: Challenges, lab: string): string => challenges.find(lab)?.report ?? '';

const concealIfNeeded = (challenges: Challenges, view: LabView): LabView =>
  challenges.isConcealed(view.name) ? concealLabView(view, getChallengeSymptom(challenges, view.name)) : view;

/** Hides why a forward does not reach its server, since that would point at the broken node. */
const concealForwardIfNeeded = (challenges: Challenges, forward: ForwardView): ForwardView =>
  challenges.isConcealed(forward.lab) ? { ...forward, obstacle: null } : forward;

/** Returns replacements for the calls that would reveal a challenge's trouble, or that remove its lab or nodes. */
function wrapCalls(calls: RpcHandlers['calls'], challenges: Challenges): Partial<RpcHandlers['calls']> {
  type Call<I, O> = (input: I, signal: AbortSignal) => Promise<O>;
  /** Wraps a call that would show the headline, or whose test writes could be confused with the challenge's data. */
  const refuseWhileConcealed =
    <I extends { readonly lab?: string | undefined }, O>(call: Call<I, O>): Call<I, O> =>
    async (input, signal) => {
      const { lab } = input;
      if (lab === undefined || !challenges.isConcealed(lab)) return call(input, signal);
      throw new LabError('input/invalid', `That would give away the challenge in ${lab}.`, {
        field: 'lab',
        fix: `Solve it first, or give up in its pane or with \`quorate challenge give-up ${lab}\`.`,
      });
    };
  /** Wraps a call that deletes a node, so that the history of its shell is stored first. */
  const afterStoringCommands =
    <I extends { readonly lab: string }, O>(call: Call<I, O>): Call<I, O> =>
    async (input, signal) => {
      await challenges.storeTypedCommands(input.lab);
      return call(input, signal);
    };
  /** Wraps a call whose forecast or refusal would reveal the lab's state. */
  const withoutForecastWhileConcealed =
    <I extends { readonly lab: string }>(call: Call<I, ResizeForecast>): Call<I, ResizeForecast> =>
    async (input, signal) =>
      challenges.isConcealed(input.lab) ? emptyResizeForecast : call(input, signal);
  return {
    'lab.inspect': async (input, signal) => concealIfNeeded(challenges, await calls['lab.inspect'](input, signal)),
    'lab.past': async (input, signal) => {
      const past = await calls['lab.past'](input, signal);
      return { ...past, view: past.view === null ? null : concealIfNeeded(challenges, past.view) };
    },
    'lab.possibleActions': async (input, signal) => {
      if (!challenges.isConcealed(input.lab)) return calls['lab.possibleActions'](input, signal);
      const { card: recipe } = await calls['lab.recipe']({ lab: input.lab }, signal);
      // Offer all actions, since which of them are possible would reveal the lab's state.
      const scope = input.node === undefined ? 'lab' : 'node';
      return recipe?.actions.filter(({ on }) => on === scope).map(({ id }) => id) ?? [];
    },
    // Resolve a role such as `leader` against the concealed view, so that the result does not reveal the roles.
    'node.resolve': async (input, signal) => {
      if (!challenges.isConcealed(input.lab) || input.words.every(isNumberedNodeName))
        return calls['node.resolve'](input, signal);
      const view = concealIfNeeded(
        challenges,
        await calls['lab.inspect']({ lab: input.lab, usage: false, warnings: false }, signal),
      );
      return input.words.flatMap((word) =>
        isNumberedNodeName(word) ? { node: word, explanation: null } : resolveTargets(view, [word]),
      );
    },
    'forward.open': async (input, signal) =>
      concealForwardIfNeeded(challenges, await calls['forward.open'](input, signal)),
    'lab.drill': refuseWhileConcealed(calls['lab.drill']),
    'lab.prove': refuseWhileConcealed(calls['lab.prove']),
    'proof.preview': refuseWhileConcealed(calls['proof.preview']),
    'lab.experiment': refuseWhileConcealed(calls['lab.experiment']),
    'experiment.preview': refuseWhileConcealed(calls['experiment.preview']),
    'writing.start': refuseWhileConcealed(calls['writing.start']),
    'walkthrough.start': refuseWhileConcealed(calls['walkthrough.start']),
    'walkthrough.record': refuseWhileConcealed(calls['walkthrough.record']),
    'member.previewAdd': withoutForecastWhileConcealed(calls['member.previewAdd']),
    'member.previewRemove': withoutForecastWhileConcealed(calls['member.previewRemove']),
    'member.remove': afterStoringCommands(calls['member.remove']),
    'member.replace': afterStoringCommands(calls['member.replace']),
    'snapshot.restore': afterStoringCommands(calls['snapshot.restore']),
    'lab.destroy': afterStoringCommands(async (input, signal) => {
      const startedRun = await calls['lab.destroy'](input, signal);
      await challenges.endChallengeWithoutThrowing(input.lab);
      return startedRun;
    }),
    'lab.deploy': async (input, signal) => {
      const startedRun = await calls['lab.deploy'](input, signal);
      // Forget the challenge of an earlier lab with this name, which was removed without Quorate.
      await challenges.endChallengeWithoutThrowing(startedRun.lab);
      return startedRun;
    },
  };
}

/**
 * Returns replacements for the topics that would reveal a trouble. Views are stripped, and events and history are
 * empty.
 */
function wrapTopics(topics: RpcHandlers['topics'], challenges: Challenges): Partial<RpcHandlers['topics']> {
  /** Subscribes again whenever the lab becomes concealed or is revealed. */
  const resubscribeOnChange = (lab: string, subscribe: (isConcealed: boolean) => () => void) => {
    let isConcealed = challenges.isConcealed(lab);
    let unsubscribe = subscribe(isConcealed);
    const stopWatchingChallenges = challenges.onChange(() => {
      if (challenges.isConcealed(lab) === isConcealed) return;
      isConcealed = !isConcealed;
      unsubscribe();
      unsubscribe = subscribe(isConcealed);
    });
    return () => {
      stopWatchingChallenges();
      unsubscribe();
    };
  };
  /** Stands in for a subscription: sends one value, and returns an unsubscribe function that does nothing. */
  const sendOnce = (send: () => void) => {
    send();
    return () => undefined;
  };
  const concealSummaryIfNeeded = (lab: LabSummary) =>
    challenges.isConcealed(lab.name) ? concealLabSummary(lab, getChallengeSymptom(challenges, lab.name)) : lab;
  // An action that runs while a challenge starts is part of staging its trouble.
  const isStagingRun = ({ lab, kind }: RunView) => kind === 'action' && challenges.find(lab)?.state === 'starting';
  return {
    lab: (input, push, end) =>
      resubscribeOnChange(input.lab, () => topics.lab(input, (view) => push(concealIfNeeded(challenges, view)), end)),
    labs: (input, push, end) => {
      let latestLabs: readonly LabSummary[] | null = null;
      const pushLabs = () => {
        if (latestLabs !== null) push(latestLabs.map(concealSummaryIfNeeded));
      };
      const onLabs = (labs: readonly LabSummary[]) => {
        latestLabs = labs;
        for (const { name, labId } of labs) if (labId !== undefined) void challenges.forgetIfReplaced(name, labId);
        pushLabs();
      };
      const unsubscribers = [topics.labs(input, onLabs, end), challenges.onChange(pushLabs)];
      return () => unsubscribers.forEach((unsubscribe) => unsubscribe());
    },
    forwards: (input, push, end) =>
      topics.forwards(input, (forwards) => push(forwards.map((one) => concealForwardIfNeeded(challenges, one))), end),
    events: (input, push, end) =>
      resubscribeOnChange(input.lab, (isConcealed) =>
        isConcealed ? sendOnce(() => push([])) : topics.events(input, push, end),
      ),
    history: (input, push, end) => {
      const error = { code: 'input/invalid', message: 'A challenge hides the command history.' } as const;
      return resubscribeOnChange(input.lab, (isConcealed) =>
        isConcealed ? sendOnce(() => push({ entries: [], error })) : topics.history(input, push, end),
      );
    },
    runs: (input, push, end) => topics.runs(input, (runs) => push(runs.filter((run) => !isStagingRun(run))), end),
  };
}
