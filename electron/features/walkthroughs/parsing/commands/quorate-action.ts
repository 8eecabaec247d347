import * as v from 'valibot';
import { optionAmount } from '../../../../../shared/amounts/read-amount.ts';
import { LabError } from '../../../../../shared/errors.ts';
import { drillInput, drillLimit, faults } from '../../../../../shared/model/drill.ts';
import type { RequestInput } from '../../../../../shared/model/request.ts';
import { nodeActions } from '../../../../../shared/model/node-action.ts';
import { captureNodes } from '../../../../../shared/text/capture-words.ts';
import type { LabAction } from '../../../../../shared/walkthrough/walkthrough.ts';
import { didYouMean } from '../../../../lib/did-you-mean.ts';
import { experimentOf, linkOf, partitionOf } from './fault-actions.ts';
import { parse, tooMany } from './options.ts';
import { shellWords } from './shell-text.ts';
import { diskFaultOf, type DiskFlags } from '../../../../core/requests/disk-fault.ts';

const verbs = [
  ...nodeActions,
  'restore',
  'member',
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
 * A lab action as a walkthrough writes it. The input of a `deploy` is validated later, because that needs the recipes.
 */
export type AskedAction =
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
export function readAction(line: string): AskedAction | string {
  const argv = shellWords(line.replaceAll('${lab}', labPlaceholder));
  if (typeof argv === 'string') return argv;
  const [program, verb = '', ...rest] = argv;
  if (program !== 'quorate') return 'Commands for `quorate` begin with `quorate`.';
  if (!verbs.some((known) => known === verb)) {
    const suggestion = verb === '' ? null : didYouMean(verb, verbs);
    return suggestion === null
      ? `"${verb}" is not available in walkthroughs. Available: ${verbs.join(', ')}.`
      : `There is no command "${verb}". Did you mean "${suggestion}"?`;
  }
  if (verb === 'deploy') return catchErrors(() => parseDeploy(rest));
  const [sub, words] = verb === 'member' ? [rest[0] ?? '', rest.slice(1)] : ['', rest];
  if (words[0] !== labPlaceholder)
    return `The lab must be written as \`${labPlaceholder}\`, e.g. \`quorate kill ${labPlaceholder} node-1\`.`;
  return catchErrors(() => parseArguments(verb, sub, words.slice(1)));
}

/** Runs a parser, and turns the errors that it throws into messages. */
function catchErrors(read: () => AskedAction | string): AskedAction | string {
  try {
    return read();
  } catch (error) {
    // `parseArgs` throws TypeErrors whose messages name the option.
    if (error instanceof TypeError) return `${error.message.split('. ')[0]}.`;
    if (error instanceof LabError) return `${error.message}${error.fix === undefined ? '' : ` ${error.fix}`}`;
    throw error;
  }
}

function parseArguments(verb: string, sub: string, args: string[]): AskedAction | string {
  const action = nodeActions.find((known) => known === (verb === 'restore' ? 'reconnect' : verb));
  if (action !== undefined) {
    const { values, positionals } = parse(args, action === 'kill' ? { power: { type: 'boolean' } } : {});
    const [node = null, ...extraArgs] = positionals;
    if (extraArgs.length > 0) return tooMany(extraArgs);
    return 'power' in values
      ? { verb: 'disk', node, fault: { is: 'power' }, force: false }
      : { verb: 'node', action, node };
  }
  if (verb === 'member') return parseMember(sub, args);
  if (verb === 'disk') return parseDisk(args);
  if (verb === 'capture') return parseCapture(args);
  if (verb === 'link') return linkOf(args);
  if (verb === 'partition') return partitionOf(args);
  if (verb === 'heal') return args.length > 0 ? tooMany(args) : { verb };
  if (verb === 'experiment') return experimentOf(args);
  if (verb === 'do') return parseRecipeAction(args);
  const { values, positionals } = parse(args, {
    fault: { type: 'string' },
    target: { type: 'string' },
    limit: { type: 'string' },
    restore: { type: 'boolean' },
  });
  if (positionals.length > 0) {
    const options = positionals.map((word) => `--${faults.some((one) => one === word) ? 'fault' : 'target'} ${word}`);
    return `${tooMany(positionals)} Did you mean \`${options.join(' ')}\`?`;
  }
  const { limit, ...drillOptions } = values;
  const read = v.safeParse(v.object(drillInput), {
    fault: 'kill',
    ...drillOptions,
    ...(limit === undefined ? {} : { limit: optionAmount('limit', String(limit), drillLimit) }),
  });
  if (read.success) return { verb: 'drill', asked: read.output };
  const option = v.getDotPath(read.issues[0]) ?? '';
  if (option === 'fault')
    return `There is no fault "${String(drillOptions['fault'])}". Available: ${faults.join(', ')}.`;
  return `\`--${option}\` is too long.`;
}

/**
 * Parses `quorate deploy`. It must replace the lab under the same name, or the walkthrough would continue in the old
 * one.
 */
function parseDeploy(args: string[]): AskedAction | string {
  const { values, positionals } = parse(args, {
    name: { type: 'string' },
    nodes: { type: 'string' },
    replace: { type: 'boolean' },
    set: { type: 'string', multiple: true },
    yes: { type: 'boolean', short: 'y' },
  });
  const [recipe, ...extraArgs] = positionals;
  if (recipe === undefined || extraArgs.length > 0 || values['name'] !== labPlaceholder || values['replace'] !== true)
    return `Write it like this: \`quorate deploy RECIPE --name ${labPlaceholder} --replace\`.`;
  const { nodes } = values;
  const settings = parseSettings(values['set']);
  return { verb: 'deploy', input: { recipe, settings, ...(typeof nodes === 'string' ? { nodes } : {}) } };
}

function parseDisk(args: string[]): AskedAction | string {
  const flag = { type: 'boolean' } as const;
  const options = { slow: { type: 'string' }, full: flag, errors: flag, wipe: flag, force: flag } as const;
  const { values, positionals } = parse(args, { ...options, yes: { ...flag, short: 'y' } });
  const [node, ...extraArgs] = positionals;
  if (node === undefined) return '`quorate disk` needs a node.';
  if (extraArgs.length > 0) return tooMany(extraArgs);
  return { verb: 'disk', node, fault: diskFaultOf(values as DiskFlags), force: values['force'] === true };
}

function parseCapture(args: string[]): AskedAction | string {
  const { values, positionals } = parse(args, { link: { type: 'boolean' }, network: { type: 'string' } });
  const [nodes, ...filter] = positionals;
  if (nodes === undefined) return '`quorate capture` needs a node, several with commas, or `all`.';
  return {
    verb: 'capture',
    request: { nodes: captureNodes(nodes), ...values, ...(filter.length === 0 ? {} : { filter: filter.join(' ') }) },
  };
}

function parseMember(sub: string, args: string[]): AskedAction | string {
  if (sub === 'add') {
    const { positionals: names } = parse(args, { keep: { type: 'boolean' }, json: { type: 'boolean' } });
    return names.length > 0 ? `${tooMany(names)} The new node gets the first free name.` : { verb: 'add-member' };
  }
  if (sub !== 'remove' && sub !== 'replace')
    return 'Use `quorate member add $lab`, or `remove` or `replace` with `$lab NODE`.';
  const { values, positionals } = parse(args, { force: { type: 'boolean' }, yes: { type: 'boolean', short: 'y' } });
  const [node, ...extraArgs] = positionals;
  if (node === undefined) return `Which node is to be ${sub}d?`;
  return extraArgs.length > 0 ? tooMany(extraArgs) : { verb: `${sub}-member`, node, force: values['force'] === true };
}

function parseRecipeAction(args: string[]): AskedAction | string {
  const { values, positionals } = parse(args, {
    set: { type: 'string', multiple: true },
    yes: { type: 'boolean', short: 'y' },
  });
  const [id, node = null, ...extraArgs] = positionals;
  if (id === undefined) return '`quorate do` needs the name of an action. `quorate do LAB` lists them.';
  if (extraArgs.length > 0) return tooMany(extraArgs);
  return { verb: 'do', id, node, settings: parseSettings(values['set']) };
}

/** Parses the values of `--set`, each `key=value`, into settings. */
function parseSettings(set: unknown): Record<string, string> {
  const pairs = ((set ?? []) as string[]).map((text) => {
    const at = text.indexOf('=');
    if (at < 1) throw new TypeError(`"${text}" is not a setting, which is written as \`--set key=value\``);
    return [text.slice(0, at), text.slice(at + 1)];
  });
  return Object.fromEntries(pairs) as Record<string, string>;
}
