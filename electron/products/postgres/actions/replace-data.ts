import type { Operator, Step } from '../../../core/steps/step.ts';
import { commandsStep } from '../../../core/recipes/commands.ts';
import { asPostgres, copyFrom, dataFolder, programs, rewindTo, startServer } from '../commands.ts';
import { findFork } from '../copies/find-fork.ts';
import { endsBefore, timelineOf, type Copy } from '../copies/history.ts';
import { segmentsOf, type ServedCopy } from '../copies/read-copy.ts';

/** One way to give a node the data of the primary. */
export interface Replacement {
  /** While its server still runs. */
  readonly prepare: readonly Step[];
  /** When it is stopped. They end with its start. */
  readonly replace: readonly Step[];
}

const timeout = 180_000;
const [fresh, old] = [`${dataFolder}.new`, `${dataFolder}.old`];

/** The old data is only deleted when a server runs on the new. */
export function byCopy(node: string, host: string): Replacement {
  const remove = (...folders: readonly string[]) => asPostgres(node, 'rm', '-rf', ...folders);
  const shell = (line: string) => asPostgres(node, 'sh', '-c', line);
  const stop = `${programs}/pg_ctl stop --pgdata=${dataFolder} --mode=immediate`;
  const goBack = { undoAtOnce: true, nothingToUndo: () => false, timeout } as const;
  return {
    prepare: [
      commandsStep('copy', `Copy the database to ${node}`, [[remove(fresh, old), copyFrom(node, host, fresh)]], {
        ...goBack,
        undo: [remove(fresh)],
      }),
    ],
    replace: [
      commandsStep(
        'swap',
        `Start ${node} with the copy`,
        [[shell(`mv -T ${dataFolder} ${old} && mv -T ${fresh} ${dataFolder}`), startServer(node)]],
        {
          ...goBack,
          undo: [shell(`test ! -d ${old} || { ${stop}; rm -rf ${dataFolder} && mv -T ${old} ${dataFolder}; }`)],
        },
      ),
      commandsStep('tidy', `Delete the old data of ${node}`, [[remove(old)]], { noWayBack: {} }),
    ],
  };
}

/** @param byCopying the command for the other way, as the remedy */
export function byRewind(
  node: string,
  host: string,
  { isStopped, byCopying }: { readonly isStopped: boolean; readonly byCopying: string },
): Replacement {
  const explain = (output: string) => {
    const reason = /pg_rewind: error: (.*)/.exec(output)?.[1];
    return reason === undefined ? null : { message: `pg_rewind cannot repair ${node}: ${reason}.`, fix: byCopying };
  };
  const trial = commandsStep('try', 'Try pg_rewind without changes', [[rewindTo(node, host, '--dry-run')]], {
    explain,
  });
  return {
    prepare: [],
    replace: [
      // A dry run refuses a server that has crashed, and one that was stopped before has nothing to go back to.
      ...(isStopped ? [] : [trial]),
      // A server must not start on data that is partly rewound.
      commandsStep('rejoin', `Rewind and start ${node}`, [[rewindTo(node, host), startServer(node)]], {
        timeout,
        explain,
        noWayBack: { mustFinish: true },
      }),
    ],
  };
}

/**
 * Why `pg_rewind` would fail, or would succeed and leave a standby that never replicates. Null if there is no known
 * reason.
 */
export async function whyNoRewind(operator: Operator, copy: Copy | null, primary: ServedCopy): Promise<string | null> {
  if (copy === null) return 'its data cannot be read';
  const fork = await findFork(operator, copy, primary);
  if (fork === null) return `it is not a copy of ${primary.node}`;
  // pg_rewind only compares the numbers, and then says that there is nothing to do.
  if (fork.isTwin === true || (timelineOf(copy) === timelineOf(primary) && fork.index < copy.history.length - 1))
    return `it has its own timeline ${timelineOf(copy)}, and ${primary.node} has another one with that number`;
  if (fork.mayBeTwin === true) return `it has no write-ahead log in common with ${primary.node} any more`;
  const needed = endsBefore(copy, fork) ? (copy.end ?? fork.position) : fork.position;
  const [oldest] = await segmentsOf(operator, primary);
  return oldest !== undefined && oldest.begin > needed
    ? `${primary.node} has removed the write-ahead log that it needs`
    : null;
}
