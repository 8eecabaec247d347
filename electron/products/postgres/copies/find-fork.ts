import type { Operator } from '../../../core/steps/step.ts';
import { positionText } from '../observe/wal-position.ts';
import { asPostgres, programs, walFolder } from '../commands.ts';
import { forkOf, type Copy, type Fork, type Timeline } from './history.ts';
import type { ServedCopy } from './read-copy.ts';

/**
 * As `forkOf`, and checks that a copy's own timeline is really the one that the other copy knows. Two promotions at the
 * same position give the same history file, but the first record of each has the time of its promotion.
 * @throws LabError 'command/timeout'
 */
export async function findFork(operator: Operator, copy: Copy, other: ServedCopy): Promise<Fork | null> {
  const fork = forkOf(copy, other);
  const own = copy.history.at(-1);
  if (fork === null || own === undefined || fork.isTwin === true) return fork;
  if (fork.index === 0 || fork.index < copy.history.length - 1) return fork;
  const isSameAt = async (begin: bigint) => {
    const at = { number: own.number, begin };
    const [one, two] = [await firstRecord(operator, copy.node, at), await firstRecord(operator, other.node, at)];
    return one === '' || two === '' ? null : one === two;
  };
  // Without that record, `forkOf` has told by the length. That of a crashed primary is unknown, so its last shared
  // segment is compared.
  const hasCrashed = copy.isPrimary && copy.end === null;
  const lastSegment = ((fork.position - 1n) / copy.segmentBytes) * copy.segmentBytes;
  const isSame = (await isSameAt(own.begin)) ?? (hasCrashed ? await isSameAt(lastSegment) : true);
  if (isSame === null) return { ...fork, mayBeTwin: true };
  return isSame ? fork : { index: fork.index, position: own.begin, isTwin: true };
}

/** Empty if it cannot be read. */
async function firstRecord(operator: Operator, node: string, { number, begin }: Timeline): Promise<string> {
  const range = [`--timeline=${number}`, `--start=${positionText(begin)}`, '--limit=1'];
  const { stdout } = await operator.attempt(
    asPostgres(node, `${programs}/pg_waldump`, `--path=${walFolder}`, ...range),
  );
  return /^rmgr: .*/m.exec(stdout)?.[0] ?? '';
}
