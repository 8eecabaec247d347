import { randomUUID } from 'node:crypto';
import { LabError } from '../../shared/errors.ts';
import { countWords, largestDataFile, type DataCount, type DataPreview } from '../../shared/model/data.ts';
import { causeLine } from '../../shared/text/cause-line.ts';
import { shownUpTo } from '../../shared/text/printable.ts';
import { listed, plural } from '../../shared/text/sentences.ts';
import type { Operator, Printed, Step, StepOf } from '../steps/step.ts';
import { oneLoadAtATime, type DataFile, type DataLoad, type DataServer, type RecipeData } from './data.ts';
import { viewOf } from './lab-objects.ts';
import type { Lab } from './lab.ts';
import { printingFile, readPrintedFile, withFile, type Scripted } from './with-file.ts';

/** Scripts for bash, with the path of a file as `$file`. They run on the server that takes the writes. */
export interface DataScripts {
  /** Id in `info.databases`. */
  readonly database: string;
  /** Writes the file. */
  readonly save: string;
  /** Prints the lines of {@link readDescription}, or fails with the reason why the file cannot be loaded. */
  readonly check: string;
  /** Replaces all data at one moment. If it fails, nothing has changed. With `switchOver`, it runs on every member, and only prepares that. */
  readonly load: string;
  /** Makes all members use what `load` has prepared. It can be repeated, also after its end. */
  readonly switchOver?: (lab: Lab) => readonly Step[];
  readonly asUser?: Scripted['asUser'];
  readonly variables?: (lab: Lab) => Readonly<Record<string, string>>;
}

/** Milliseconds for one script. */
const limit = 600_000;

/** The exit code of bash for a program that does not exist. */
const notFound = 127;

/** Reads lines such as `format RDB 11`, `has 12 keys`, `replaces 3 keys`, `left-out WHAT: WHY` and `memory 300`. Others are ignored. */
export function readDescription(output: string): Omit<DataPreview, 'database'> {
  const valuesOf = (key: string) =>
    output
      .split('\n')
      .flatMap((line) => (line.startsWith(`${key} `) ? [shownUpTo(line.slice(key.length + 1).trim(), 300)] : []));
  const countsOf = (key: string) =>
    valuesOf(key).flatMap((text): readonly DataCount[] => {
      const [, count, kind] = /^(\d+) (.+)$/.exec(text) ?? [];
      return kind === undefined || count === '0'
        ? []
        : [{ kind, count: Number(count), text: count === '1' ? text.replace(/^(1 \w+)s$/, '$1') : text }];
    });
  return {
    format: valuesOf('format')[0] ?? 'file',
    has: countsOf('has'),
    replaces: countsOf('replaces'),
    leftOut: valuesOf('left-out').map((text) => ({
      what: text.split(': ', 1)[0] ?? '',
      why: text.replace(/^.*?: /, ''),
    })),
    memoryMiB: Number.parseInt(valuesOf('memory')[0] ?? '0') || 0,
  };
}

/** `quorate data` for a product whose own tools in the nodes do the work. */
export function scriptedData(scripts: DataScripts): RecipeData {
  const { database, switchOver } = scripts;
  return {
    database,
    ...(switchOver && { switchOver }),
    save: async (server) => {
      const run = new Scripts(scripts, server.lab);
      const { said, content } = await run.save(server.operator, server.node, true);
      const { format, has } = readDescription(said);
      return { format, has, content };
    },
    planLoad: async (server, file) => {
      const run = new Scripts(scripts, server.lab);
      const description = readDescription(await run.check(server, file));
      return { ...description, ...loadOf(run, server, file, description) };
    },
  };
}

function loadOf(
  run: Scripts,
  { node, lab, noteSwitch }: DataServer,
  file: DataFile,
  { has }: Pick<DataPreview, 'has'>,
): Pick<DataLoad, 'replace' | 'confirm' | 'undo'> {
  const { switchOver } = run.scripts;
  const members = switchOver === undefined ? null : allMembers(lab);
  let before: Buffer | null = null;
  let mayBeReplaced = false;
  const load = async (operator: Operator, writer: string, from: DataFile, onRefusal = () => {}) => {
    await noteSwitch(members === null);
    const id = randomUUID().slice(0, 8);
    for (const one of members ?? [writer]) await run.load(operator, one, from, id, onRefusal);
    if (members !== null) await noteSwitch(true);
  };
  const switching = (name: string) => switchOver?.(lab).map((step) => ({ ...step, id: `${name}:${step.id}` })) ?? [];
  return {
    replace: (keep) => [
      procedure('keep', 'Save the present data, in case the load fails', async (operator) => {
        before = (await run.save(operator, node, false)).content;
        await keep(before);
        return '';
      }),
      procedure(
        'load',
        members === null ? `Load ${file.name}` : `Prepare ${file.name} on each member`,
        async (operator) => {
          mayBeReplaced = members === null;
          await load(operator, node, file, () => (mayBeReplaced = false));
          mayBeReplaced = true;
          return countWords(has);
        },
      ),
      ...switching('switch'),
    ],
    confirm: [],
    undo: (writer) => {
      const content = before;
      if (content === null || !mayBeReplaced) return [];
      const putBack = procedure('put-back', 'Put the earlier data back', async (operator) => {
        await load(operator, writer, { name: 'earlier-data', content });
        return '';
      });
      return [putBack, ...switching('switch-back')];
    },
  };
}

/** @throws LabError 'input/invalid' if one is away: it would come back with the old data, as another cluster */
function allMembers(lab: Lab): readonly string[] {
  const members = viewOf(lab).nodes.filter(({ auxiliary, outside }) => auxiliary === undefined && outside !== true);
  const away = members.filter(({ state, cut }) => state !== 'running' || cut).map(({ name }) => name);
  if (away.length === 0) return members.map(({ name }) => name);
  throw new LabError(
    'input/invalid',
    `Every member has to load the file, but ${listed(away)} ${plural(away.length, 'is', 'are')} away. Nothing was changed.`,
    { field: 'lab', fix: `Bring ${listed(away)} back first.` },
  );
}

const procedure = (id: string, title: string, run: StepOf<'procedure'>['run']): Step => ({
  kind: 'procedure',
  id,
  title,
  timeout: limit,
  run,
});

/** Runs the scripts in one lab. */
class Scripts {
  constructor(
    readonly scripts: DataScripts,
    private readonly lab: Lab,
  ) {}

  async save(
    operator: Operator,
    node: string,
    describes: boolean,
  ): Promise<{ readonly said: string; readonly content: Buffer }> {
    const { save, check } = this.scripts;
    const script = describes ? `(\n${save}\n) >&2\n${check}` : save;
    const saved = readPrintedFile(await operator.read(printingFile(node, this.#scripted(script))));
    if (saved !== null) return saved;
    throw new LabError(
      'input/invalid',
      `The data of ${this.lab.request.name} is too large: Quorate saves up to ${(largestDataFile * 0.75) / 2 ** 20} MiB.`,
      {
        fix: "Use the product's own tools in a node, and copy the file out.",
      },
    );
  }

  async check({ node, operator }: DataServer, { name, content }: DataFile): Promise<string> {
    const printed = await operator.attempt(withFile(node, this.#scripted(this.scripts.check), name, content));
    if (printed.exitCode === 0) return printed.stdout;
    if (printed.exitCode === notFound)
      throw new LabError('input/invalid', `${node} lacks a program for this: ${reasonOf(printed)}`, {
        field: 'lab',
        fix: 'If an earlier Quorate has deployed this lab, deploy a new one.',
      });
    throw new LabError('input/invalid', `${name} cannot be loaded: ${reasonOf(printed)} Nothing was changed.`, {
      field: 'file',
    });
  }

  /** @param onRefusal called if the script itself has failed, and so has changed nothing */
  async load(
    operator: Operator,
    node: string,
    { name, content }: DataFile,
    loadId: string,
    onRefusal: () => void,
  ): Promise<void> {
    const printed = await operator.attempt(
      oneLoadAtATime(withFile(node, this.#scripted(this.scripts.load, { loadId }), name, content)),
    );
    if (printed.exitCode === 0) return;
    // Higher codes stand for a signal, which can come at any moment.
    if (printed.exitCode <= notFound) onRefusal();
    throw new LabError(
      'command/failed',
      `${name} could not be loaded on ${node}: ${reasonOf(printed)}`,
      printed.stderr.trim().includes('\n') ? { detail: printed.stderr } : {},
    );
  }

  #scripted(script: string, more: Readonly<Record<string, string>> = {}): Scripted {
    const { asUser, variables } = this.scripts;
    const used = Object.entries({ ...variables?.(this.lab), ...more }).filter(([name]) => script.includes(name));
    return { script, ...(asUser && { asUser }), ...(used.length > 0 && { environment: Object.fromEntries(used) }) };
  }
}

const reasonOf = ({ exitCode, stdout, stderr }: Printed): string =>
  (shownUpTo(causeLine(stderr) || causeLine(stdout), 300) || `exit code ${exitCode}`).replace(/\.?$/, '.');
