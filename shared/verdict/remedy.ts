import { assertNever } from '../errors.ts';
import type { Quote } from '../model/quote.ts';
import type { Setting } from '../model/request.ts';
import { shellLine } from '../text/shell-line.ts';

const nodeRemedies = ['start', 'resume', 'reconnect', 'restart', 'kill'] as const;

/** Something that helps a lab. The app shows it as a button, and the command line as a command. */
export type Remedy =
  | {
      /** What to do. `action` is an action of the recipe, and `type` a command of the product. */
      readonly do: (typeof nodeRemedies)[number];
      /** The nodes to start, resume, reconnect, restart or kill. */
      readonly nodes: readonly string[];
      /** What the user has to know before, in whole sentences. The app then asks first. */
      readonly caution?: string;
    }
  | {
      readonly do: 'action';
      /** The action of the recipe. */
      readonly action: string;
      /** The node that it is for. */
      readonly node?: string;
      /** The settings of the action. */
      readonly settings?: Readonly<Record<string, Setting>>;
      /** Set if it brings back an old primary that is away: the product's word for its new role, e.g. `standby`. */
      readonly backAs?: string;
      /** What the user has to know before, in whole sentences. The app then asks first. */
      readonly caution?: string;
    }
  | {
      readonly do: 'type';
      /** A command of the product. Without a node, any member can run it. */
      readonly command: string;
      readonly node?: string;
    }
  | {
      readonly do: 'finish';
      /** The action after the deploy to continue with, counted from 1. */
      readonly from?: number;
    }
  | { readonly do: 'add-member' }
  | {
      readonly do: 'heal';
      /** What it is offered for, if that is not links. It heals both. */
      readonly of?: 'disks';
    }
  | {
      readonly do: 'remove-member' | 'replace-member';
      readonly node: string;
      /** Also if it does not respond, or has data that no other node has. */
      readonly force?: true;
    }
  | {
      readonly do: 'snapshots';
      /** The snapshot to remove. Without it, they are listed. */
      readonly remove?: string;
    };

/** An action of the recipe with its default settings. */
export const actionRemedy = (action: string, node?: string): Remedy => ({
  do: 'action',
  action,
  ...(node === undefined ? {} : { node }),
});

/** Whether it deletes a node with its data. */
export const takesOut = (remedy: Remedy): remedy is Extract<Remedy, { do: 'remove-member' | 'replace-member' }> =>
  remedy.do === 'remove-member' || remedy.do === 'replace-member';

/**
 * `exec` starts no shell, so the user's own would run what comes after `&&`, and expand `$(…)` and `*` on the wrong
 * machine.
 */
const onNode = (command: string): string =>
  /[|&;<>$(){}*?~\n]|^\w+=/.test(command) ? shellLine(['sh', '-c', command]) : command;

/** The inverse of {@link onNode}. */
const typedOnNode = (words: string): string => {
  const inner = /^sh -c '(.*)'$/s.exec(words)?.[1]?.replaceAll(`'\\''`, "'");
  return inner !== undefined && onNode(inner) === words ? inner : words;
};

/** The command line for a remedy, e.g. `quorate do pg rejoin node-1 --set how=copy`. */
export function commandOf(lab: string, remedy: Remedy): string {
  switch (remedy.do) {
    case 'start':
    case 'resume':
    case 'reconnect':
    case 'restart':
    case 'kill':
      return remedy.nodes.map((node) => `quorate ${remedy.do} ${lab} ${node}`).join(' && ');
    case 'action': {
      const sets = Object.entries(remedy.settings ?? {}).map(([key, value]) => `--set ${key}=${String(value)}`);
      return ['quorate do', lab, remedy.action, ...(remedy.node === undefined ? [] : [remedy.node]), ...sets].join(' ');
    }
    case 'type':
      return remedy.node === undefined
        ? remedy.command
        : `quorate exec ${lab} ${remedy.node} -- ${onNode(remedy.command)}`;
    case 'finish':
      return `quorate finish ${lab}${remedy.from === undefined ? '' : ` --from ${remedy.from}`}`;
    case 'add-member':
      return `quorate member add ${lab}`;
    case 'heal':
      return `quorate heal ${lab}`;
    case 'remove-member':
    case 'replace-member': {
      const verb = remedy.do === 'remove-member' ? 'remove' : 'replace';
      return `quorate member ${verb} ${lab} ${remedy.node}${remedy.force === true ? ' --force' : ''}`;
    }
    case 'snapshots':
      return `quorate snapshot ${remedy.remove === undefined ? `list ${lab}` : `remove ${lab} ${remedy.remove}`}`;
    default:
      return assertNever(remedy);
  }
}

/** The same text for remedies that only differ in their settings or their caution. */
export const repairKey = (remedy: Remedy): string =>
  commandOf('LAB', remedy.do === 'action' ? actionRemedy(remedy.action, remedy.node) : remedy);

/** A remedy in a sentence: its command in backticks. The app shows a button in its place. */
export const quoted = (lab: string, remedy: Remedy): string => `\`${commandOf(lab, remedy)}\``;

/** The inverse of {@link commandOf}, for sentences. The values of settings are text. Null for any other command. */
export function readRemedy(command: string): { readonly lab: string; readonly remedy: Remedy } | null {
  const [program, verb = '', ...words] = command.split(' ');
  const [sub = '', lab = '', ...rest] = verb === 'member' || verb === 'snapshot' ? words : ['', ...words];
  const remedy = program === 'quorate' && lab !== '' ? remedyOf(`${verb} ${sub}`.trim(), rest) : null;
  // A button must not do something else than the command, e.g. by leaving out an option.
  return remedy !== null && commandOf(lab, remedy) === command ? { lab, remedy } : null;
}

/** Whether sentences have this remedy as a command in backticks, which the app shows as its button. */
export const offers = (sentences: string, lab: string, remedy: Remedy): boolean =>
  sentences.split('`').some((part, at) => at % 2 === 1 && part === commandOf(lab, remedy));

function remedyOf(verb: string, words: readonly string[]): Remedy | null {
  const [first = '', second] = words;
  const action = nodeRemedies.find((one) => one === verb);
  if (action !== undefined) return { do: action, nodes: [first] };
  switch (verb) {
    case 'do': {
      const sets = words.filter((_, at) => words[at - 1] === '--set').map((set) => set.split(/=(.*)/s, 2));
      return {
        do: 'action',
        action: first,
        ...(second === undefined || second === '--set' ? {} : { node: second }),
        ...(sets.length === 0 ? {} : { settings: Object.fromEntries(sets) as Record<string, string> }),
      };
    }
    case 'exec':
      return { do: 'type', node: first, command: typedOnNode(words.slice(2).join(' ')) };
    case 'finish':
      return { do: 'finish', ...(second === undefined ? {} : { from: Number(second) }) };
    case 'heal':
      return { do: 'heal' };
    case 'member add':
      return { do: 'add-member' };
    case 'member remove':
      return { do: 'remove-member', node: first, ...(second === undefined ? {} : { force: true }) };
    case 'member replace':
      return { do: 'replace-member', node: first, ...(second === undefined ? {} : { force: true }) };
    case 'snapshot list':
      return { do: 'snapshots' };
    case 'snapshot remove':
      return { do: 'snapshots', remove: first };
    default:
      return null;
  }
}

/** How to solve a problem. Part of warnings and impairments. */
export interface Advice {
  /** How to solve it, in sentences. Commands are in backticks. */
  readonly fix?: string;
  /** What of `fix` can be done right now, the one that loses least first. Later steps are only in `fix`. */
  readonly remedies?: readonly Remedy[];
  /** The error that shows the cause. */
  readonly quote?: Quote;
  /** `fix` says that the cause is not known. */
  readonly isCauseUnknown?: true;
}

export type AdviceWithRemedy = Required<Pick<Advice, 'fix' | 'remedies'>>;

/** Advice that is one remedy, e.g. "Let it follow node-1: `quorate do …`". */
export const advise = (lab: string, lead: string, remedy: Remedy): AdviceWithRemedy => ({
  fix: `${lead}${lead === '' ? '' : ': '}${quoted(lab, remedy)}`,
  remedies: [remedy],
});

/** Advice that is a command of the product. @param remedy an action that does the same */
export const adviseCommand = (command: string, remedy: Remedy = { do: 'type', command }): AdviceWithRemedy => ({
  fix: command,
  remedies: [remedy],
});
