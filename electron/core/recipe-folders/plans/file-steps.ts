import { LabError } from '../../../../shared/errors.ts';
import { hasMachines, type Setting } from '../../../../shared/model/request.ts';
import { commandsStep, on } from '../../recipes/commands.ts';
import type { Lab } from '../../recipes/lab.ts';
import { isSecret } from '../../../lib/secrets/is-secret.ts';
import type { NodeCommand, StepOf, Word } from '../../steps/step.ts';
import type { FileStep } from '../format/recipe-file.ts';
import { foreignText } from '../foreign-text.ts';
import { addressOf, mentions } from '../run-script.ts';
import { stepValues, type Members } from './members.ts';
import { causeLine } from '../../../../shared/text/cause-line.ts';

/** One list of steps in a recipe, and the nodes that it is run for. */
export interface Part {
  /** The start of the ids of its steps, unique in the plan, e.g. `join:node-2`. */
  readonly id: string;
  readonly steps: readonly FileStep[];
  /** The nodes in question. Each step runs for all of them in parallel. */
  readonly nodes: readonly string[];
  readonly members: Members;
  /** After the title of each step, e.g. `node-2`. */
  readonly label?: string;
  /** Those of an action. */
  readonly settings?: Readonly<Record<string, Setting>>;
  /** The steps on the nodes in question are left out. */
  readonly isAway?: boolean;
  /**
   * `prepare`, `bootstrap`: the nodes remember each step that has succeeded, and do not run it again. A step of
   * `bootstrap` on another node than the one in question runs once for all founders.
   */
  readonly once?: 'prepare' | 'bootstrap';
  /** They change the primary. A cancel waits for their end, since they may have stopped the writes. */
  readonly handsOver?: boolean;
  /** The leader is only known while the plan runs, under the names in {@link laterLeader}. */
  readonly isLeaderLater?: boolean;
}

/** The names of the values that a wait captures for {@link Part.isLeaderLater}. */
export const laterLeader = { leader: 'new-leader', leaderAddress: 'new-leader-address' } as const;

/** Plans the steps of a recipe. It knows what earlier ones have saved, so each plan needs its own. */
export class FileSteps {
  /** For each variable, the name of its capture by the node in question. */
  #saved = new Map<string, (node: string) => string>();

  constructor(private readonly lab: Pick<Lab, 'request' | 'subnets'>) {}

  /** For steps that get what was saved so far, and keep their own values to themselves. */
  branch(): FileSteps {
    const branch = new FileSteps(this.lab);
    branch.#saved = new Map(this.#saved);
    return branch;
  }

  /** @throws LabError 'input/invalid' if a step needs a member or a leader, and there is none */
  of(part: Part): readonly StepOf<'commands'>[] {
    return part.steps.flatMap((step, index) => {
      const [first = ''] = part.nodes;
      const isShared = part.once === 'bootstrap' && step.on !== 'node';
      const nodes = isShared ? [first] : part.nodes;
      const nameFor = (node: string) => `${step.save ?? ''}:${isShared ? first : node}`;
      const chains = nodes.map((node) =>
        placesOf(step, node, part).map((place): NodeCommand => {
          const isOnce = part.once === 'bootstrap' || (part.once === 'prepare' && place === node);
          return {
            node: place,
            ...(step.on === 'leader' && part.isLeaderLater === true ? { nodeFrom: laterLeader.leader } : {}),
            environment: this.#variables(step, part, node, place),
            words: this.#words(step, isOnce ? `${part.once}-${index + 1}` : null),
            stdin: [step.run],
            ...(step.save === null
              ? {}
              : { capture: { name: nameFor(node), secret: isSecret(step.save, ''), foreign: true } }),
          };
        }),
      );
      if (step.save !== null) this.#saved.set(step.save, nameFor);
      if (chains.flat().length === 0) return [];
      const title = part.label === undefined ? step.title : `${step.title} (${part.label})`;
      return commandsStep(`${part.id}:${index + 1}`, title, chains, {
        timeout: step.timeout * 1000,
        ...(step.check && { isCheck: true }),
        // If the step fails, its own script has to put things back.
        ...(part.handsOver === true && !step.check
          ? { noWayBack: { mustFinish: true, hadNoEffect: on(first, 'true') } }
          : {}),
        explain: (output, { node }, timedOut) => explain(step, output, node, timedOut),
      });
    });
  }

  /** Only the values that the script names, so that the history is short and still shows all that it got. */
  #variables({ run }: FileStep, part: Part, node: string, place: string): Record<string, Word> {
    const later = Object.entries(part.isLeaderLater === true ? laterLeader : {});
    const values: readonly (readonly [string, Word])[] = [
      ...Object.entries(stepValues(part.members, this.lab)),
      ...later.map(([name, captured]) => [name, { captured }] as const),
      ...Object.entries(part.settings ?? {}).map(([name, value]) => [name, String(value)] as const),
      ...[...this.#saved].map(([name, nameFor]) => [name, { captured: nameFor(node) }] as const),
    ];
    return {
      ...(place === node ? {} : { node, address: addressOf(node, this.lab.subnets) }),
      ...Object.fromEntries(values.filter(([name]) => mentions(run, name))),
    };
  }

  /** See `resources/images/node/root/usr/local/bin/run-script`. */
  #words({ user, retry, timeout, save }: FileStep, once: string | null): readonly string[] {
    // Emulated machines are slow, and their engine gives a step more time.
    const seconds = hasMachines(this.lab.request) ? timeout * 10 : timeout;
    return [
      'run-script',
      ...(user === null ? [] : ['--user', user]),
      ...(retry === false ? [] : ['--retry', String(seconds)]),
      ...(typeof retry === 'boolean' ? [] : retry.flatMap((text) => ['--if', text])),
      ...(once === null ? [] : ['--once', once, ...(save === null ? [] : ['--keep'])]),
    ];
  }
}

function placesOf(
  { on, title }: FileStep,
  node: string,
  { members, isAway, once, isLeaderLater }: Part,
): readonly string[] {
  const others = members.usable.filter((one) => one !== node);
  const own = isAway === true ? [] : [node];
  if (on === 'node') return own;
  if (on === 'others' || on === 'all') return [...others, ...(on === 'all' ? own : [])].toSorted();
  const peer = once === 'bootstrap' ? node : (others[0] ?? own[0]);
  const place = on === 'peer' || isLeaderLater === true ? peer : members.leader;
  if (typeof place === 'string') return [place];
  const missing = on === 'peer' ? 'a running member' : 'a leader';
  throw new LabError('input/invalid', `The step "${title}" needs ${missing}, and there is none.`, {
    field: 'node',
    fix: 'Start the nodes that are down, or wait until one is elected.',
  });
}

function explain({ title, timeout, check }: FileStep, output: string, node: string, timedOut: boolean) {
  const last = foreignText(causeLine(output));
  if (check && !timedOut && last !== '') return { message: `Refused by the check on ${node}: ${last}` };
  const what = timedOut ? `did not end within ${timeout} s` : 'failed';
  return { message: `The step "${title}" ${what} on ${node}${last === '' ? ', and printed nothing.' : `: ${last}`}` };
}
