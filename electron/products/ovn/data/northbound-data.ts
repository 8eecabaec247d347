import { countWords, type LeftOut } from '../../../../shared/model/data.ts';
import { shown } from '../../../../shared/text/printable.ts';
import { listed } from '../../../../shared/text/sentences.ts';
import { shellLine } from '../../../../shared/text/shell-line.ts';
import { commandsStep, on } from '../../../recipes/commands.ts';
import type { DataFile, DataServer, RecipeData } from '../../../recipes/data.ts';
import type { NodeCommand, Step } from '../../../steps/step.ts';
import { hasNoLeader } from '../health.ts';
import { northbound } from '../info.ts';
import { backupWords } from '../ovsdb-copies.ts';
import type { Prefix } from '../workloads/workload.ts';
import type { Contents } from './contents.ts';
import { readOwnBackup, readUserFile } from './read-northbound.ts';
import { isClustered } from './records.ts';
import { replaceSiteSettings } from './site-settings.ts';
import { countsOf, memoryToLoad } from './size.ts';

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
 * `ovsdb-client restore` cannot read a pipe. The file has no name, so it is gone with the command, whatever ends that. Its size is checked
 * because the input also ends if Quorate is killed, and a backup without its second record would empty the database. The command comes
 * first, since screens cut off long lines.
 */
export const fromInput = (words: readonly string[], bytes: number) =>
  `load() { exec ${shellLine(words)}; }; f=$(mktemp) && exec 3>"$f" 4<"$f" && rm "$f" && cat >&3 && test "$(stat -Lc %s /dev/fd/4)" = ${bytes} && load <&4`;

const notPassedOn = {
  message: 'The Northbound is loaded, but ovn-northd has not confirmed that the Southbound has it.',
  fix: "Look at the lab's headline. If a Raft database keeps electing, its servers are too busy for their election timer: use a lab with `--set electionTimer=16000`.",
};

/** Saves and loads the Northbound with `ovsdb-client backup` and `restore`. A restore is one transaction. */
export function northboundData({ idleMiB, socket = '/var/run/ovn/ovnnb_db.sock', prefix = '' }: Setup): RecipeData {
  const present = async ({ node, operator }: DataServer) =>
    readOwnBackup(await operator.read(on(node, ...backupWords(northbound, socket))));

  function restore(node: string, contents: Contents): NodeCommand {
    const text = contents.toFile();
    // A server that has lost the lead meanwhile passes the transaction on.
    const words = [`${prefix}ovsdb-client`, '--no-leader-only', 'restore', `unix:${socket}`];
    return {
      ...on(node, 'sh', '-c', fromInput(words, Buffer.byteLength(text))),
      input: { name: 'northbound-for-lab.db', text },
    };
  }

  const steps = (node: string, file: DataFile): readonly Step[] => [
    {
      kind: 'procedure',
      id: 'restore',
      title: "Replace the Northbound, and keep the lab's settings",
      timeout: limit * 1000,
      run: async (operator) => {
        const { contents } = fitInto(await present({ node, operator }), file);
        await operator.run(restore(node, contents));
        return countWords(countsOf(contents));
      },
    },
    commandsStep(
      'sync',
      'Wait until ovn-northd has updated the Southbound',
      [[on(node, `${prefix}ovn-nbctl`, `--db=unix:${socket}`, '--no-leader-only', '--wait=sb', 'sync')]],
      { timeout: limit * 1000, busy: hasNoLeader, explain: () => notPassedOn },
    ),
  ];

  return {
    database: northbound.id,
    save: async (server) => {
      const contents = await present(server);
      const format = `standalone database, schema ${contents.schema.version}`;
      return { format, has: countsOf(contents), content: Buffer.from(contents.toFile()) };
    },
    planLoad: async (server, file) => {
      const lab = await present(server);
      const { contents, format, leftOut } = fitInto(lab, file);
      return {
        format,
        has: countsOf(contents),
        replaces: countsOf(lab),
        leftOut,
        memoryMiB: idleMiB + memoryToLoad(contents, lab),
        steps: steps(server.node, file),
      };
    },
  };
}

/** What a lab with these contents gets of a file. @throws LabError 'input/invalid' */
export function fitInto(
  lab: Contents,
  file: DataFile,
): { readonly contents: Contents; readonly format: string; readonly leftOut: readonly LeftOut[] } {
  const own = lab.schema.version;
  const contents = readUserFile(file, own);
  const { version } = contents.schema;
  const kind = isClustered(file.content) ? 'clustered' : 'standalone';
  const format = `${kind} database, schema ${version}${version === own ? '' : `, converted to ${own}`}`;
  const dropped = contents.convert(lab.schema).map(shown);
  const unknown = dropped.length === 0 ? [] : [{ what: listed(dropped), why: `Not in the schema ${own}.` }];
  return { contents, format, leftOut: [...replaceSiteSettings(contents, lab), ...unknown] };
}
