import { LabError } from '../../../../shared/errors.ts';
import { plural } from '../../../../shared/text/sentences.ts';
import type { Operator } from '../../../core/steps/step.ts';
import { positionText } from '../observe/wal-position.ts';
import { asPostgres, programs, walFolder } from '../commands.ts';
import { findFork } from './find-fork.ts';
import { endsBefore, type Copy } from './history.ts';
import { segmentsOf, type ServedCopy } from './read-copy.ts';

/**
 * What one copy has and another lacks, as a sentence without its full stop. Null if that is no commit. Positions alone
 * do not tell: an old primary that comes back writes checkpoints, but has lost nothing.
 * @throws LabError 'command/*'
 */
export async function onlyOn(operator: Operator, copy: Copy, other: ServedCopy): Promise<string | null> {
  const fork = await findFork(operator, copy, other);
  if (fork === null) return `${copy.node} has another database than ${other.node}, with nothing in common`;
  if (endsBefore(copy, fork)) return null;
  const segments = await segmentsOf(operator, copy);
  let commits = 0;
  let isGone = fork.mayBeTwin === true;
  for (const [index, { number, begin }] of copy.history.entries()) {
    const left = copy.history[index + 1]?.begin;
    const from = index === fork.index ? fork.position : begin;
    if (index < fork.index || left === from) continue;
    const own = segments.filter(({ timeline }) => timeline === number);
    const [oldest, newest] = [own[0], own.at(-1)];
    if (oldest === undefined || oldest.begin > from) isGone = true;
    if (oldest === undefined || newest === undefined) continue;
    const to = left ?? newest.begin + copy.segmentBytes;
    if (to <= from) continue;
    // The other copy can end within a commit, and pg_waldump would skip that one if it started there.
    const start = own.findLast((segment) => segment.begin < from)?.begin ?? oldest.begin;
    const count = (end: bigint) => countCommits(operator, { node: copy.node, timeline: number, start, end });
    const all = start < to ? await count(to) : 0;
    commits += all === 0 || start >= from ? all : all - (await count(from));
  }
  const lacks = `that ${other.node} lacks`;
  if (commits > 0)
    return `${copy.node} has ${isGone ? 'at least ' : ''}${commits} committed ${plural(commits, 'transaction', 'transactions')} ${lacks}`;
  return isGone
    ? `${copy.node} may have transactions ${lacks}: its write-ahead log since they separated is gone`
    : null;
}

interface Stretch {
  readonly node: string;
  readonly timeline: number;
  readonly start: bigint;
  readonly end: bigint;
}

/**
 * How pg_waldump 17 says that the log ends before `--end`. It prints its table first, unless there is no such record.
 */
export const endOfLog = /error in WAL record at|could not find a valid record after/;

async function countCommits(operator: Operator, { node, timeline, start, end }: Stretch): Promise<number> {
  const range = [`--timeline=${timeline}`, `--start=${positionText(start)}`, `--end=${positionText(end)}`];
  const { exitCode, stdout, stderr } = await operator.attempt(
    asPostgres(node, `${programs}/pg_waldump`, `--path=${walFolder}`, ...range, '--rmgr=Transaction', '--stats=record'),
  );
  if (exitCode !== 0 && !endOfLog.test(stderr))
    throw new LabError('source/unreadable', `The write-ahead log of ${node} cannot be read.`, { detail: stderr });
  // E.g. `Transaction/COMMIT      2 (100.00)`
  const rows = [...stdout.matchAll(/^Transaction\/(?:COMMIT|COMMIT_PREPARED|PREPARE) +(\d+)/gm)];
  return rows.reduce((sum, [, count]) => sum + Number(count), 0);
}
