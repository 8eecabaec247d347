import { countWords, rollbackStepId, type LeftOut } from '../../../../shared/model/data.ts';
import { shown } from '../../../../shared/text/printable.ts';
import { listed } from '../../../../shared/text/sentences.ts';
import { shellLine } from '../../../../shared/text/shell-line.ts';
import { commandsStep, on } from '../../../core/recipes/commands.ts';
import {
  oneLoadAtATime,
  type DataLoad,
  type DataServer,
  type LoadContext,
  type RecipeData,
} from '../../../core/recipes/data/data.ts';
import type { NodeCommand, Operator, Step, StepOf } from '../../../core/steps/step.ts';
import { hasNoLeader } from '../health.ts';
import { northbound } from '../info.ts';
import { backupWords } from '../ovsdb-copies.ts';
import type { Prefix } from '../workloads/workload.ts';
import type { Contents } from './contents.ts';
import { fetchFile } from './fetch-file.ts';
import { readOwnBackup, readUserFile, type DataFile } from './read-northbound.ts';
import { isClustered } from './records.ts';
import { replaceSiteSettings } from './site-settings.ts';
import { countsOf, memoryToLoad } from './size.ts';
import { dropUnsupportedRows } from './unsupported-rows.ts';

/** Where the recipes differ. */
interface Setup {
  /** MiB that a node uses without a network. */
  readonly idleMiB: number;
  readonly socket?: string;
  readonly prefix?: Prefix;
}

/** Seconds for the transaction, and again for ovn-northd. */
const limit = 300;

/**
 * `ovsdb-client restore` cannot read a pipe. The file has no name, so it is gone with the command, whatever ends that.
 * Its size is checked because the input also ends if Quorate is killed, and a backup without its second record would
 * empty the database. The command comes first, since screens cut off long lines.
 */
export const fromInput = (words: readonly string[], bytes: number) =>
  `load() { exec ${shellLine(words)}; }; f=$(mktemp) && exec 3>"$f" 4<"$f" && rm "$f" && cat >&3 && test "$(stat -Lc %s /dev/fd/4)" = ${bytes} && load <&4`;

const notPassedOn = {
  message: 'ovn-northd has not confirmed that the Southbound has the new network.',
  fix: "Look at the lab's headline. If a Raft database keeps electing, its servers are too busy for their election timer: use a lab with `--set electionTimer=16000`.",
};

const procedure = (id: string, title: string, run: StepOf<'procedure'>['run']): Step => ({
  kind: 'procedure',
  id,
  title,
  timeout: limit * 1000,
  run,
});

/** A restore gives every row a new UUID, also the one of NB_Global. */
const identityOf = (backup: string) => [...readOwnBackup(backup).rows('NB_Global').keys()].join();

/** Saves and loads the Northbound with `ovsdb-client backup` and `restore`. A restore is one transaction. */
export function northboundData({ idleMiB, socket = '/var/run/ovn/ovnnb_db.sock', prefix = '' }: Setup): RecipeData {
  const backup = (node: string, operator: Operator) => operator.read(on(node, ...backupWords(northbound, socket)));
  const present = async ({ workspace, operator }: DataServer) => readOwnBackup(await backup(workspace.node, operator));

  function restore(node: string, name: string, text: string): NodeCommand {
    // A server that has lost the lead meanwhile passes the transaction on.
    const words = [`${prefix}ovsdb-client`, '--no-leader-only', 'restore', `unix:${socket}`];
    return {
      ...oneLoadAtATime(on(node, 'sh', '-c', fromInput(words, Buffer.byteLength(text)))),
      input: { name, text },
    };
  }

  const sync = (node: string) =>
    commandsStep(
      'sync',
      'Wait until ovn-northd has updated the Southbound',
      [[on(node, `${prefix}ovn-nbctl`, `--db=unix:${socket}`, '--no-leader-only', '--wait=sb', 'sync')]],
      { timeout: limit * 1000, busy: hasNoLeader, explain: () => notPassedOn },
    );

  function steps(context: LoadContext, loaded: Contents): DataLoad {
    const node = context.writer;
    let before: string | null = null;
    const replace = procedure('restore', "Replace the Northbound, and keep the lab's settings", async (operator) => {
      before = await backup(node, operator);
      await context.earlierData.write([Buffer.from(before)]);
      await context.noteSwitch(true);
      await operator.run(restore(node, 'northbound-for-lab.db', loaded.toFile()));
      return countWords(countsOf(loaded));
    });
    const undo = (writer: string) =>
      procedure(rollbackStepId, 'Put the earlier Northbound back', async (operator) => {
        if (before === null || identityOf(before) === identityOf(await backup(writer, operator)))
          return 'it was not replaced';
        await operator.run(restore(writer, 'earlier-northbound.db', before));
        return countWords(countsOf(readOwnBackup(before)));
      });
    return { prepare: [], replace: [replace], confirm: [sync(node)], rollBack: (writer) => [undo(writer)] };
  }

  return {
    database: northbound.id,
    accepts: ['archives'],
    save: async (server) => {
      const contents = await present(server);
      const format = `standalone database, schema ${contents.schema.version}`;
      return { format, has: countsOf(contents), leftOut: [], notes: [], content: [Buffer.from(contents.toFile())] };
    },
    check: async (server, { name }) => {
      const file = await fetchFile(server, name);
      const lab = await present(server);
      const { contents, format, leftOut } = fitInto(lab, file);
      const description = {
        ...file.description,
        format,
        has: countsOf(contents),
        replaces: countsOf(lab),
        leftOut: [...leftOut, ...file.description.leftOut],
        memoryMiB: idleMiB + memoryToLoad(contents, lab),
      };
      return { description, plan: (context) => steps(context, contents) };
    },
  };
}

/** What a lab with these contents gets of a file. @throws LabError 'input/invalid' */
export function fitInto(
  lab: Contents,
  file: DataFile,
): { readonly contents: Contents; readonly format: string; readonly leftOut: readonly LeftOut[] } {
  const own = lab.schema.version;
  const contents = readUserFile(file);
  const { version } = contents.schema;
  const kind = isClustered(file.content) ? 'clustered' : 'standalone';
  const format = `${kind} database, schema ${version}${version === own ? '' : `, converted to ${own}`}`;
  const dropped = [...contents.convert(lab.schema), ...dropUnsupportedRows(contents)].map(shown);
  const unknown = dropped.length === 0 ? [] : [{ what: listed(dropped), why: `Not in the schema ${own}.` }];
  return { contents, format, leftOut: [...replaceSiteSettings(contents, lab), ...unknown] };
}
