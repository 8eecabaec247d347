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

/** An action as it is written. What a deploy asks for is checked later, because that needs the recipes. */
export type AskedAction =
  | Exclude<LabAction, { readonly verb: 'deploy' }>
  | { readonly verb: 'deploy'; readonly input: RequestInput };

/** Where a command names its lab. Walkthroughs do not know the name, and may not change other labs. */
const labWord = '$lab';

/**
 * Parses one of Quorate's own commands, e.g. `quorate kill $lab node-3`. Only `capture` and those that change the state
 * of the lab are available. Returns what is wrong with it as text.
 */
export function readAction(line: string): AskedAction | string {
  const typed = shellWords(line.replaceAll('${lab}', labWord));
  if (typeof typed === 'string') return typed;
  const [program, verb = '', ...rest] = typed;
  if (program !== 'quorate') return 'Commands for `quorate` begin with `quorate`.';
  if (!verbs.some((known) => known === verb)) {
    const near = verb === '' ? null : didYouMean(verb, verbs);
    return near === null
      ? `"${verb}" is not available in walkthroughs. Available: ${verbs.join(', ')}.`
      : `There is no command "${verb}". Did you mean "${near}"?`;
  }
  if (verb === 'deploy') return checked(() => deployOf(rest));
  const [sub, words] = verb === 'member' ? [rest[0] ?? '', rest.slice(1)] : ['', rest];
  if (words[0] !== labWord)
    return `The lab must be written as \`${labWord}\`, e.g. \`quorate kill ${labWord} node-1\`.`;
  return checked(() => actionOf(verb, sub, words.slice(1)));
}

function checked(read: () => AskedAction | string): AskedAction | string {
  try {
    return read();
  } catch (error) {
    // `parseArgs` throws TypeErrors whose messages name the option.
    if (error instanceof TypeError) return `${error.message.split('. ')[0]}.`;
    if (error instanceof LabError) return `${error.message}${error.fix === undefined ? '' : ` ${error.fix}`}`;
    throw error;
  }
}

function actionOf(verb: string, sub: string, args: string[]): AskedAction | string {
  const action = nodeActions.find((known) => known === (verb === 'restore' ? 'reconnect' : verb));
  if (action !== undefined) {
    const { values, positionals } = parse(args, action === 'kill' ? { power: { type: 'boolean' } } : {});
    const [node = null, ...more] = positionals;
    if (more.length > 0) return tooMany(more);
    return 'power' in values
      ? { verb: 'disk', node, fault: { is: 'power' }, force: false }
      : { verb: 'node', action, node };
  }
  if (verb === 'member') return memberOf(sub, args);
  if (verb === 'disk') return diskOf(args);
  if (verb === 'capture') return captureOf(args);
  if (verb === 'link') return linkOf(args);
  if (verb === 'partition') return partitionOf(args);
  if (verb === 'heal') return args.length > 0 ? tooMany(args) : { verb };
  if (verb === 'experiment') return experimentOf(args);
  if (verb === 'do') return recipeActionOf(args);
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
  const { limit, ...asked } = values;
  const read = v.safeParse(v.object(drillInput), {
    fault: 'kill',
    ...asked,
    ...(limit === undefined ? {} : { limit: optionAmount('limit', String(limit), drillLimit) }),
  });
  if (read.success) return { verb: 'drill', asked: read.output };
  const option = v.getDotPath(read.issues[0]) ?? '';
  if (option === 'fault') return `There is no fault "${String(asked['fault'])}". Available: ${faults.join(', ')}.`;
  return `\`--${option}\` is too long.`;
}

/** The lab keeps its name. Otherwise the walkthrough would continue in the old one. */
function deployOf(args: string[]): AskedAction | string {
  const { values, positionals } = parse(args, {
    name: { type: 'string' },
    nodes: { type: 'string' },
    replace: { type: 'boolean' },
    set: { type: 'string', multiple: true },
    yes: { type: 'boolean', short: 'y' },
  });
  const [recipe, ...more] = positionals;
  if (recipe === undefined || more.length > 0 || values['name'] !== labWord || values['replace'] !== true)
    return `Write it like this: \`quorate deploy RECIPE --name ${labWord} --replace\`.`;
  const { nodes } = values;
  const settings = settingsIn(values['set']);
  return { verb: 'deploy', input: { recipe, settings, ...(typeof nodes === 'string' ? { nodes } : {}) } };
}

function diskOf(args: string[]): AskedAction | string {
  const flag = { type: 'boolean' } as const;
  const options = { slow: { type: 'string' }, full: flag, errors: flag, wipe: flag, force: flag } as const;
  const { values, positionals } = parse(args, { ...options, yes: { ...flag, short: 'y' } });
  const [node, ...more] = positionals;
  if (node === undefined) return '`quorate disk` needs a node.';
  if (more.length > 0) return tooMany(more);
  return { verb: 'disk', node, fault: diskFaultOf(values as DiskFlags), force: values['force'] === true };
}

function captureOf(args: string[]): AskedAction | string {
  const { values, positionals } = parse(args, { link: { type: 'boolean' }, network: { type: 'string' } });
  const [nodes, ...filter] = positionals;
  if (nodes === undefined) return '`quorate capture` needs a node, several with commas, or `all`.';
  return {
    verb: 'capture',
    request: { nodes: captureNodes(nodes), ...values, ...(filter.length === 0 ? {} : { filter: filter.join(' ') }) },
  };
}

function memberOf(sub: string, args: string[]): AskedAction | string {
  if (sub === 'add') {
    const { positionals: names } = parse(args, { keep: { type: 'boolean' }, json: { type: 'boolean' } });
    return names.length > 0 ? `${tooMany(names)} The new node gets the first free name.` : { verb: 'add-member' };
  }
  if (sub !== 'remove' && sub !== 'replace')
    return 'Use `quorate member add $lab`, or `remove` or `replace` with `$lab NODE`.';
  const { values, positionals } = parse(args, { force: { type: 'boolean' }, yes: { type: 'boolean', short: 'y' } });
  const [node, ...more] = positionals;
  if (node === undefined) return `Which node is to be ${sub}d?`;
  return more.length > 0 ? tooMany(more) : { verb: `${sub}-member`, node, force: values['force'] === true };
}

function recipeActionOf(args: string[]): AskedAction | string {
  const { values, positionals } = parse(args, {
    set: { type: 'string', multiple: true },
    yes: { type: 'boolean', short: 'y' },
  });
  const [id, node = null, ...more] = positionals;
  if (id === undefined) return '`quorate do` needs the name of an action. `quorate do LAB` lists them.';
  if (more.length > 0) return tooMany(more);
  return { verb: 'do', id, node, settings: settingsIn(values['set']) };
}

/** @param set the values of `--set`, each `key=value` */
function settingsIn(set: unknown): Record<string, string> {
  const pairs = ((set ?? []) as string[]).map((text) => {
    const at = text.indexOf('=');
    if (at < 1) throw new TypeError(`"${text}" is not a setting, which is written as \`--set key=value\``);
    return [text.slice(0, at), text.slice(at + 1)];
  });
  return Object.fromEntries(pairs) as Record<string, string>;
}
