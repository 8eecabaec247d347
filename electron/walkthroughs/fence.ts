import type { Code } from 'mdast';
import { LabError } from '../../shared/errors.ts';
import { nodeLimits, type LabRequest, type RequestInput } from '../../shared/request.ts';
import type { Block, CommandBlock, LabAction } from '../../shared/walkthrough.ts';
import { didYouMean } from '../requests/did-you-mean.ts';
import { readAskedFlow } from '../requests/read-next.ts';
import { readRequest } from '../requests/request.ts';
import { readAction } from './quorate-action.ts';
import type { Reading } from './reading.ts';
import { variablesIn } from './variables.ts';

/**
 * Converts a fenced block. After the language, which GitHub uses for highlighting, it names the node on which its text is a command, e.g.
 * `bash node-1 save=token`. With `quorate` instead of a node it is one of Quorate's own commands, and with neither it is only shown.
 */
export function readFence(fence: Code, reading: Reading): Block {
  const [on, ...options] = (fence.meta ?? '').split(/\s+/).filter((word) => word !== '');
  if (on === undefined) return { type: 'sample', text: fence.value };
  const at = fence.position?.start;
  const add = (message: string, fix?: string) => reading.problems.add(at, message, fix);
  const isOwn = on === 'quorate';
  if (!isOwn) refuseUnknownNode(on, reading, add);
  if (fence.value.trim() === '') add('This command is empty.');
  const { save, fails, volatile } = readOptions(options, isOwn, add);
  refuseMisspelt(fence.value, reading, add);
  const action = isOwn ? readOwn(fence.value, reading, add) : null;
  // It cannot use its own output, so the name is only known from here on.
  if (save !== null) reading.saved.add(save);
  const id = reading.nextId('command');
  return {
    type: 'command',
    id,
    node: isOwn ? null : on,
    text: fence.value,
    save,
    fails,
    volatile,
    action,
    line: at?.line ?? 1,
  };
}

export type Add = (message: string, fix?: string) => void;

export function refuseUnknownNode(node: string, { nodes }: Reading, add: Add): void {
  // Without a known recipe, the nodes are unknown, too.
  if (nodes.length === 0 || nodes.includes(node)) return;
  const near = didYouMean(node, [...nodes, 'quorate']);
  const all = `This lab has ${nodes.join(', ')}.`;
  add(`There is no node "${node}".`, near === null || /\d/.test(node) ? all : `Did you mean "${near}"? ${all}`);
}

function readOptions(
  options: readonly string[],
  isOwn: boolean,
  add: Add,
): Pick<CommandBlock, 'save' | 'fails' | 'volatile'> {
  let save: string | null = null;
  let fails = false;
  let volatile = false;
  for (const option of options) {
    const name = /^save=([A-Za-z_]\w*)$/.exec(option)?.[1];
    if (option === 'fails') fails = true;
    else if (option === 'volatile') volatile = true;
    else if (name === undefined)
      add(`"${option}" is not an option of a command.`, 'Available: `save=NAME`, `fails` and `volatile`.');
    else if (isOwn) add('Only the output of a command on a node can be saved.');
    else save = name;
  }
  return { save, fails, volatile };
}

/** Finds names of saved values that are misspelt. Other unknown variables can belong to the shell. */
function refuseMisspelt(text: string, { saved }: Reading, add: Add): void {
  for (const name of variablesIn(text)) {
    const isAssigned = new RegExp(`\\b${name}=|\\b(for|read)\\b[^\\n]*\\b${name}\\b`).test(text);
    if (saved.has(name) || isAssigned) continue;
    const near = didYouMean(name, [...saved]);
    if (near !== null) add(`No earlier command saves $${name}.`, `Did you mean $${near}?`);
  }
}

function readOwn(text: string, reading: Reading, add: Add): LabAction | null {
  if (text.trim().includes('\n')) {
    add('A block for `quorate` can have only one command.');
    return null;
  }
  const action = readAction(text);
  if (typeof action === 'string') {
    add(action);
    return null;
  }
  if (action.verb === 'deploy') return readDeploy(action.input, reading, add);
  const { recipe, nodes } = reading;
  if (action.verb === 'add-member') {
    const free = Array.from({ length: nodeLimits.max }, (_, index) => `node-${index + 1}`);
    const added = free.find((name) => !nodes.includes(name));
    if (added !== undefined) nodes.push(added);
  } else if (action.verb === 'flow') {
    if (recipe !== null) refuseUnknownFlow(action, reading, recipe, add);
  } else if (action.verb !== 'drill' && action.node !== null) {
    // Nodes that are not members, e.g. a load balancer, are named after their role.
    const isAside = Object.hasOwn(recipe?.asideConsole ?? {}, action.node);
    if (!isAside) refuseUnknownNode(action.node, reading, add);
  }
  return action;
}

/** What comes after this command is about the new lab. */
function readDeploy(input: RequestInput, reading: Reading, add: Add): LabAction | null {
  try {
    const { recipe, nodes, settings } = readRequest(input, { recipes: reading.recipes, taken: [] });
    const info = reading.recipes.get(recipe)?.info;
    if (info !== undefined) reading.replaceLab(info, nodes);
    const asked = Object.keys(input.settings ?? {}).map((key) => [key, settings[key] ?? '']);
    return { verb: 'deploy', needs: { recipe, nodes, settings: Object.fromEntries(asked) as LabRequest['settings'] } };
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    add(error.message, error.fix);
    return null;
  }
}

function refuseUnknownFlow(
  { flow, node, settings }: Extract<LabAction, { verb: 'flow' }>,
  { nodes }: Reading,
  recipe: NonNullable<Reading['recipe']>,
  add: Add,
): void {
  try {
    readAskedFlow(recipe, nodes, { flow, settings, ...(node === null ? {} : { node }) });
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    add(error.message, error.fix);
  }
}
