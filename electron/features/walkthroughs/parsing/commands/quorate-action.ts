import * as v from 'valibot';
import { parseOptionAmount } from '../../../../../shared/amounts/parse-amount.ts';
import { LabError } from '../../../../../shared/errors.ts';
import { drillInput, drillTimeoutSeconds, drillFaults } from '../../../../../shared/model/drill.ts';
import type { RequestInput } from '../../../../../shared/model/request.ts';
import { nodeActions } from '../../../../../shared/model/node-action.ts';
import { parseCaptureNodes } from '../../../../../shared/text/capture-text.ts';
import type { LabAction } from '../../../../../shared/walkthrough/walkthrough.ts';
import { didYouMean } from '../../../../lib/did-you-mean.ts';
import { parseExperimentArguments, parseLinkArguments, parsePartitionActionArguments } from './fault-actions.ts';
import { parseActionOptions, describeSurplusArguments } from './options.ts';
import { splitShellArguments } from './shell-text.ts';
import { parseDiskFault, type DiskFlags } from '../../../../core/requests/disk-fault.ts';

/** The subcommands of `quorate` that a walkthrough can use. */
const availableVerbs = [
  ...nodeActions,
  'restore',
  'member',
  'finish',
  'do',
  'drill',
  'link',
  'partition',
  'disk',
  'heal',
  'experiment',
  'capture',
  'deploy',
] as const;

/**
 * A *lab action* is a Quorate command that a walkthrough runs. This is one as parsed: the input of a `deploy` is
 * validated later, because that needs the recipes.
 */
export type ParsedLabAction =
  | Exclude<LabAction, { readonly verb: 'deploy' }>
  | { readonly verb: 'deploy'; readonly input: RequestInput };

/**
 * The placeholder with which a command names its lab. Walkthroughs do not know the lab's name, and may not change other
 * labs.
 */
const labPlaceholder = '$lab';

/**
 * Parses a Quorate command line in a walkthrough, e.g. `quorate kill $lab node-3`. Only `capture` and the commands that
 * change the lab's state are available. Returns the action, or an error message.
 */
export function parseQuorateAction(line: string): ParsedLabAction | string {
  const argv = splitShellArguments(line.replaceAll('${lab}', labPlaceholder));
  if (typeof argv === 'string') return argv;
  const [program, verb = '', ...rest] = argv;
  if (program !== 'quorate') return 'Commands for `quorate` begin with `quorate`.';
  if (!availableVerbs.some((known) => known === verb)) {
    const suggestion = verb === '' ? null : didYouMean(verb, availableVerbs);
    return suggestion === null
      ? `"${verb}" is not available in walkthroughs. Available: ${availableVerbs.join(', ')}.`
      : `There is no command "${verb}". Did you mean "${suggestion}"?`;
  }
  if (verb === 'deploy') return catchErrorsAsMessages(() => parseDeploy(rest));
  // Only `member` has a subcommand, e.g. `add`.
  const subcommand = verb === 'member' ? (rest[0] ?? '') : '';
  const labAndArgs = verb === 'member' ? rest.slice(1) : rest;
  if (labAndArgs[0] !== labPlaceholder)
    return `The lab must be written as \`${labPlaceholder}\`, e.g. \`quorate kill ${labPlaceholder} node-1\`.`;
  return catchErrorsAsMessages(() => parseArguments(verb, subcommand, labAndArgs.slice(1)));
}

/** Runs a parser, and turns the errors that it throws into messages. */
function catchErrorsAsMessages(parse: () => ParsedLabAction | string): ParsedLabAction | string {
  try {
    return parse();
  } catch (error) {
    // `parseArgs` throws TypeErrors whose messages name the option.
    if (error instanceof TypeError) return `${error.message.split('. ')[0]}.`;
    if (error instanceof LabError) return `${error.message}${error.fix === undefined ? '' : ` ${error.fix}`}`;
    throw error;
  }
}

/** Parses the arguments that follow `$lab`. Like all parsers below, it returns the action, or an error message. */
function parseArguments(verb: string, subcommand: string, args: string[]): ParsedLabAction | string {
  // `restore` is another name for `reconnect`.
  const nodeAction = nodeActions.find((known) => known === (verb === 'restore' ? 'reconnect' : verb));
  if (nodeAction !== undefined) {
    const { values, positionals } = parseActionOptions(
      args,
      nodeAction === 'kill' ? { power: { type: 'boolean' } } : {},
    );
    const [node = null, ...extraArgs] = positionals;
    if (extraArgs.length > 0) return describeSurplusArguments(extraArgs);
    // `kill --power` is a disk fault.
    return 'power' in values
      ? { verb: 'disk', node, fault: { is: 'power' }, force: false }
      : { verb: 'node', action: nodeAction, node };
  }
  if (verb === 'member') return parseMember(subcommand, args);
  if (verb === 'finish') return args.join(' ') === '--form' ? { verb: 'form' } : 'Use `quorate finish $lab --form`.';
  if (verb === 'disk') return parseDisk(args);
  if (verb === 'capture') return parseCapture(args);
  if (verb === 'link') return parseLinkArguments(args);
  if (verb === 'partition') return parsePartitionActionArguments(args);
  if (verb === 'heal') return args.length > 0 ? describeSurplusArguments(args) : { verb };
  if (verb === 'experiment') return parseExperimentArguments(args);
  if (verb === 'do') return parseDo(args);
  return parseDrill(args);
}

/** Parses the options of `quorate drill`. For a positional argument, it suggests the option that was probably meant. */
function parseDrill(args: string[]): ParsedLabAction | string {
  const { values, positionals } = parseActionOptions(args, {
    fault: { type: 'string' },
    target: { type: 'string' },
    limit: { type: 'string' },
    restore: { type: 'boolean' },
  });
  if (positionals.length > 0) {
    const suggestedOptions = positionals.map(
      (word) => `--${drillFaults.some((fault) => fault === word) ? 'fault' : 'target'} ${word}`,
    );
    return `${describeSurplusArguments(positionals)} Did you mean \`${suggestedOptions.join(' ')}\`?`;
  }
  const { limit, ...drillOptions } = values;
  const parsed = v.safeParse(v.object(drillInput), {
    fault: 'kill',
    ...drillOptions,
    ...(limit === undefined ? {} : { limit: parseOptionAmount('limit', String(limit), drillTimeoutSeconds) }),
  });
  if (parsed.success) return { verb: 'drill', asked: parsed.output };
  const invalidOption = v.getDotPath(parsed.issues[0]) ?? '';
  if (invalidOption === 'fault')
    return `There is no fault "${String(drillOptions['fault'])}". Available: ${drillFaults.join(', ')}.`;
  // The only other way to fail the schema is a text that exceeds its maximum length.
  return `\`--${invalidOption}\` is too long.`;
}

/**
 * Parses `quorate deploy`. The command must replace the lab under the same name, or the walkthrough would continue in
 * the old lab.
 */
function parseDeploy(args: string[]): ParsedLabAction | string {
  const { values, positionals } = parseActionOptions(args, {
    name: { type: 'string' },
    nodes: { type: 'string' },
    zones: { type: 'string' },
    replace: { type: 'boolean' },
    set: { type: 'string', multiple: true },
    yes: { type: 'boolean', short: 'y' },
  });
  const [recipe, ...extraArgs] = positionals;
  if (recipe === undefined || extraArgs.length > 0 || values['name'] !== labPlaceholder || values['replace'] !== true)
    return `Write it like this: \`quorate deploy RECIPE --name ${labPlaceholder} --replace\`.`;
  const { nodes, zones } = values;
  const settings = parseSettings(values['set']);
  return {
    verb: 'deploy',
    input: {
      recipe,
      settings,
      ...(typeof nodes === 'string' ? { nodes } : {}),
      ...(typeof zones === 'string' ? { zones } : {}),
    },
  };
}

function parseDisk(args: string[]): ParsedLabAction | string {
  const flag = { type: 'boolean' } as const;
  const options = { slow: { type: 'string' }, full: flag, errors: flag, wipe: flag, force: flag } as const;
  const { values, positionals } = parseActionOptions(args, { ...options, yes: { ...flag, short: 'y' } });
  const [node, ...extraArgs] = positionals;
  if (node === undefined) return '`quorate disk` needs a node.';
  if (extraArgs.length > 0) return describeSurplusArguments(extraArgs);
  return { verb: 'disk', node, fault: parseDiskFault(values as DiskFlags), force: values['force'] === true };
}

function parseCapture(args: string[]): ParsedLabAction | string {
  const { values, positionals } = parseActionOptions(args, { link: { type: 'boolean' }, network: { type: 'string' } });
  const [nodes, ...filter] = positionals;
  if (nodes === undefined) return '`quorate capture` needs a node, several with commas, or `all`.';
  return {
    verb: 'capture',
    request: {
      nodes: parseCaptureNodes(nodes),
      ...values,
      ...(filter.length === 0 ? {} : { filter: filter.join(' ') }),
    },
  };
}

/** Parses `quorate member add`, `remove` or `replace`. */
function parseMember(subcommand: string, args: string[]): ParsedLabAction | string {
  if (subcommand === 'add') {
    const { values, positionals: names } = parseActionOptions(args, {
      zone: { type: 'string' },
      keep: { type: 'boolean' },
      json: { type: 'boolean' },
    });
    return names.length > 0
      ? `${describeSurplusArguments(names)} The new node gets the first free name.`
      : { verb: 'add-member', ...(typeof values['zone'] === 'string' && { zone: values['zone'] }) };
  }
  if (subcommand !== 'remove' && subcommand !== 'replace')
    return 'Use `quorate member add $lab`, or `remove` or `replace` with `$lab NODE`.';
  const { values, positionals } = parseActionOptions(args, {
    force: { type: 'boolean' },
    yes: { type: 'boolean', short: 'y' },
  });
  const [node, ...extraArgs] = positionals;
  if (node === undefined) return `Which node is to be ${subcommand}d?`;
  return extraArgs.length > 0
    ? describeSurplusArguments(extraArgs)
    : { verb: `${subcommand}-member`, node, force: values['force'] === true };
}

/** Parses `quorate do`: the ID of a recipe's action, an optional node, and settings. */
function parseDo(args: string[]): ParsedLabAction | string {
  const { values, positionals } = parseActionOptions(args, {
    set: { type: 'string', multiple: true },
    yes: { type: 'boolean', short: 'y' },
  });
  const [id, node = null, ...extraArgs] = positionals;
  if (id === undefined) return '`quorate do` needs the name of an action. `quorate do LAB` lists them.';
  if (extraArgs.length > 0) return describeSurplusArguments(extraArgs);
  return { verb: 'do', id, node, settings: parseSettings(values['set']) };
}

/** Parses the values of `--set`, each `key=value`, into settings. */
function parseSettings(setOptionValues: unknown): Record<string, string> {
  const pairs = ((setOptionValues ?? []) as string[]).map((text) => {
    const equalsIndex = text.indexOf('=');
    // `catchErrorsAsMessages` reports a TypeError like an error of `parseArgs`.
    if (equalsIndex < 1) throw new TypeError(`"${text}" is not a setting, which is written as \`--set key=value\``);
    return [text.slice(0, equalsIndex), text.slice(equalsIndex + 1)];
  });
  return Object.fromEntries(pairs) as Record<string, string>;
}
