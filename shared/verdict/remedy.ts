import { assertNever } from '../errors.ts';
import type { Quote } from '../model/quote.ts';
import type { Setting } from '../model/request.ts';
import { parseArguments } from '../shell/parse-line.ts';
import { formatShellLine } from '../text/shell-line.ts';

const nodeVerbs = ['start', 'resume', 'reconnect', 'restart', 'kill'] as const;

/**
 * A repair that Quorate offers for a lab. The app shows it as a button, and the command line as a command. `do` is the
 * kind of remedy.
 */
export type Remedy =
  | {
      readonly do: (typeof nodeVerbs)[number];
      /** The nodes to start, resume, reconnect, restart or kill. */
      readonly nodes: readonly string[];
      /** What the user has to know beforehand, in whole sentences. The app then asks for confirmation. */
      readonly caution?: string;
    }
  | {
      readonly do: 'action';
      /** The id of one of the recipe's actions. */
      readonly action: string;
      /** The node on which to run the action. */
      readonly node?: string;
      /** The settings of the action. */
      readonly settings?: Readonly<Record<string, Setting>>;
      /** If the action brings back a former primary that is down or disconnected: its new role, e.g. `standby`. */
      readonly backAs?: string;
      /** What the user has to know beforehand, in whole sentences. The app then asks for confirmation. */
      readonly caution?: string;
    }
  | {
      readonly do: 'type';
      /** A command of the product, to be typed into a shell on `node`. If `node` is absent, any member can run it. */
      readonly command: string;
      readonly node?: string;
    }
  | {
      readonly do: 'finish';
      /** The number of the lab file's follow-up action to continue with, counted from 1. */
      readonly from?: number;
      /** Set if it runs the remaining steps of a cluster that is formed by hand. */
      readonly form?: true;
    }
  | { readonly do: 'add-member' }
  | {
      readonly do: 'heal';
      /**
       * Set if the remedy is offered for a disk fault rather than a link fault. It heals links and disks either way.
       */
      readonly of?: 'disks';
      /** What the user has to know beforehand, in whole sentences. The app then asks for confirmation. */
      readonly caution?: string;
    }
  | {
      readonly do: 'remove-member' | 'replace-member';
      readonly node: string;
      /** Remove the node even if it does not respond, or has data that no other node has. */
      readonly force?: true;
    }
  | {
      readonly do: 'snapshots';
      /** The snapshot to remove. If absent, the snapshots are listed. */
      readonly remove?: string;
    };

/** Builds a remedy that runs an action of the recipe with its default settings. */
export const actionRemedy = (action: string, node?: string): Remedy => ({
  do: 'action',
  action,
  ...(node === undefined ? {} : { node }),
});

/** Whether a remedy deletes a node with its data. */
export const isNodeRemoval = (remedy: Remedy): remedy is Extract<Remedy, { do: 'remove-member' | 'replace-member' }> =>
  remedy.do === 'remove-member' || remedy.do === 'replace-member';

/**
 * Wraps a command in `sh -c` if it has shell syntax: an operator, an expansion, or a leading `NAME=`. `quorate exec`
 * starts no shell, so the user's own shell would otherwise run what comes after `&&`, and expand `$(…)` and `*` on the
 * wrong machine.
 */
const wrapInShell = (command: string): string =>
  /[|&;<>$(){}*?~\n]|^\w+=/.test(command) ? formatShellLine(['sh', '-c', command]) : command;

/** The inverse of {@link wrapInShell}. */
const unwrapShell = (commandLine: string): string => {
  const inner = /^sh -c '(.*)'$/s.exec(commandLine)?.[1]?.replaceAll(`'\\''`, "'");
  return inner !== undefined && wrapInShell(inner) === commandLine ? inner : commandLine;
};

/** Formats a remedy as a command line, e.g. `quorate do pg rejoin node-1 --set how=copy`. */
export function formatRemedyCommand(lab: string, remedy: Remedy): string {
  switch (remedy.do) {
    case 'start':
    case 'resume':
    case 'reconnect':
    case 'restart':
    case 'kill':
      return remedy.nodes.map((node) => `quorate ${remedy.do} ${lab} ${node}`).join(' && ');
    case 'action': {
      const setOptions = Object.entries(remedy.settings ?? {}).map(([key, value]) =>
        formatShellLine(['--set', `${key}=${String(value)}`]),
      );
      return [
        'quorate do',
        lab,
        remedy.action,
        ...(remedy.node === undefined ? [] : [remedy.node]),
        ...setOptions,
      ].join(' ');
    }
    case 'type':
      return remedy.node === undefined
        ? remedy.command
        : `quorate exec ${lab} ${remedy.node} -- ${wrapInShell(remedy.command)}`;
    case 'finish':
      return `quorate finish ${lab}${remedy.form ? ' --form' : ''}${remedy.from === undefined ? '' : ` --from ${remedy.from}`}`;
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

/** Returns a key that identifies a remedy regardless of its caution and an action's settings. */
export const getRemedyKey = (remedy: Remedy): string =>
  formatRemedyCommand('LAB', remedy.do === 'action' ? actionRemedy(remedy.action, remedy.node) : remedy);

/** Formats a remedy for use in a sentence: its command in backticks. The app shows a button in its place. */
export const quoteRemedy = (lab: string, remedy: Remedy): string => `\`${formatRemedyCommand(lab, remedy)}\``;

/**
 * Parses a command from a sentence back into a remedy; the inverse of {@link formatRemedyCommand}. The values of
 * settings stay strings. Returns null for any other command.
 */
export function parseRemedyCommand(command: string): { readonly lab: string; readonly remedy: Remedy } | null {
  const [program, verb = '', ...argv] = command.split(' ');
  const hasSubcommand = verb === 'member' || verb === 'snapshot';
  const [subcommand = '', lab = '', ...args] = hasSubcommand ? argv : ['', ...argv];
  const remedy =
    program === 'quorate' && lab !== '' ? parseRemedyArguments(`${verb} ${subcommand}`.trim(), args) : null;
  // Require an exact round trip, so that a button never does something other than the command, e.g. by dropping an
  // option.
  return remedy !== null && formatRemedyCommand(lab, remedy) === command ? { lab, remedy } : null;
}

/** Whether a text contains this remedy as a command in backticks, which the app shows as its button. */
export const mentionsRemedy = (sentences: string, lab: string, remedy: Remedy): boolean =>
  // The parts with an odd index are those between backticks.
  sentences.split('`').some((part, index) => index % 2 === 1 && part === formatRemedyCommand(lab, remedy));

/**
 * Parses the arguments that follow the lab's name. Options are recognised by their position alone, since the caller
 * formats the result and compares it with the command.
 */
function parseRemedyArguments(verb: string, args: readonly string[]): Remedy | null {
  const [firstArg = '', secondArg] = args;
  const nodeVerb = nodeVerbs.find((one) => one === verb);
  if (nodeVerb !== undefined) return { do: nodeVerb, nodes: [firstArg] };
  switch (verb) {
    case 'do': {
      // `ACTION [NODE] [--set KEY=VALUE]…`
      const splitAtFirstEquals = (assignment: string) => assignment.split(/=(.*)/s, 2);
      const unquotedArgs = parseArguments(args.join(' ')) ?? [];
      const settingEntries = unquotedArgs
        .filter((_, index) => unquotedArgs[index - 1] === '--set')
        .map(splitAtFirstEquals);
      return {
        do: 'action',
        action: firstArg,
        ...(secondArg === undefined || secondArg === '--set' ? {} : { node: secondArg }),
        ...(settingEntries.length === 0
          ? {}
          : { settings: Object.fromEntries(settingEntries) as Record<string, string> }),
      };
    }
    case 'exec': // `NODE -- COMMAND…`
      return { do: 'type', node: firstArg, command: unwrapShell(args.slice(2).join(' ')) };
    case 'finish': // `[--from NUMBER]` or `--form`
      if (firstArg === '--form') return { do: 'finish', form: true };
      return { do: 'finish', ...(secondArg === undefined ? {} : { from: Number(secondArg) }) };
    case 'heal':
      return { do: 'heal' };
    case 'member add':
      return { do: 'add-member' };
    case 'member remove': // `NODE [--force]`
      return { do: 'remove-member', node: firstArg, ...(secondArg === undefined ? {} : { force: true }) };
    case 'member replace':
      return { do: 'replace-member', node: firstArg, ...(secondArg === undefined ? {} : { force: true }) };
    case 'snapshot list':
      return { do: 'snapshots' };
    case 'snapshot remove':
      return { do: 'snapshots', remove: firstArg };
    default:
      return null;
  }
}

/** How to solve a problem. Warnings and impairments include these fields. */
export interface Advice {
  /** How to solve it, in sentences. Commands are in backticks. */
  readonly fix?: string;
  /** The parts of `fix` that can be done right now, the least destructive first. Later steps are only in `fix`. */
  readonly remedies?: readonly Remedy[];
  /** The error that shows the cause. */
  readonly quote?: Quote;
  /** Set if the cause is not known, so that any remedy is a guess. */
  readonly isCauseUnknown?: true;
}

export type AdviceWithRemedy = Required<Pick<Advice, 'fix' | 'remedies'>>;

/**
 * Builds advice that consists of one remedy, e.g. "Let it follow node-1: `quorate do …`".
 * @param introduction the text before the colon; if empty, the advice is only the command
 */
export const advise = (lab: string, introduction: string, remedy: Remedy): AdviceWithRemedy => ({
  fix: `${introduction}${introduction === '' ? '' : ': '}${quoteRemedy(lab, remedy)}`,
  remedies: [remedy],
});

/**
 * Builds advice that consists of one of the product's own commands.
 * @param remedy what the button does; by default it types the command
 */
export const adviseCommand = (command: string, remedy: Remedy = { do: 'type', command }): AdviceWithRemedy => ({
  fix: command,
  remedies: [remedy],
});
