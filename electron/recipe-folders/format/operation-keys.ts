import { optional, required, section } from '../../files/shape/section.ts';
import type { Shape } from '../../files/shape/shape.ts';
import { line, script } from '../../files/shape/values.ts';
import { path, sentence, user } from './common-keys.ts';
import type { FileData, FileRecovery, FileUpgrade } from './recipe-file.ts';
import { steps } from './step-keys.ts';

/** The key `upgrade`. */
export const upgrade: Shape<FileUpgrade> = section('`upgrade`', {
  from: required(line(20), 'The older release, as the `version` of the status line begins, e.g. `3.4`.'),
  to: required(line(20), 'The same for the newer one.'),
  install: required(
    script,
    'Installs the newer version, without a restart. It also runs on a node that joins an upgraded lab.',
  ),
  steps: required(
    steps(1),
    'They follow `install`, and restart the servers. A primary has to hand over first. They can be repeated.',
  ),
  leaderLast: optional(
    sentence,
    null,
    'Why the leader has to come last. Users get this warning if they choose another order.',
  ),
});

const log = section('`log`', {
  folder: required(
    path,
    'The folder with the log of the main database. Quorate copies its files from each lost node to the survivor.',
  ),
  lastWrite: required(
    script,
    'Prints the index of the last write in such a copy, whose folder is `$file`. It is compared with the `index` of the survivor.',
  ),
});

/** The key `recoverQuorum`. */
export const recovery: Shape<FileRecovery> = section('`recoverQuorum`', {
  steps: required(steps(1), 'They make the surviving node a cluster of one. They can be repeated.'),
  log: optional(
    log,
    null,
    'For a main database with votes. Without it, Quorate cannot tell what is lost, so the action needs `force`.',
  ),
});

/** The key `data`. */
export const data: Shape<FileData> = section('`data`', {
  save: required(script, "Writes all data to `$file`, in the product's own format."),
  check: required(
    script,
    'Fails with the reason if `$file` cannot be loaded. Otherwise prints lines: `format TEXT`, `has 12 keys`, `replaces 3 keys`, and if needed `left-out WHAT: WHY` and `memory MIB`.',
  ),
  load: required(
    script,
    'Replaces the data at one moment. If it fails, nothing may have changed. With `switch`, it runs on every member with the same `$loadId`, and only prepares that.',
  ),
  switch: optional(
    steps(),
    [],
    'Makes all members use what `load` has prepared. `finish` repeats these steps, also after their end.',
  ),
  user: user('`save`, `check` and `load`'),
});
