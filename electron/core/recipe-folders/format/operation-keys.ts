import { dataFeatures } from '../../../../shared/model/data.ts';
import { optional, required, section } from '../../../lib/files/shape/section.ts';
import { listOf, type Shape } from '../../../lib/files/shape/shape.ts';
import { line, oneOf, script } from '../../../lib/files/shape/values.ts';
import { path, sentence, user } from './common-keys.ts';
import type { FileData, FileRecovery, FileUpgrade } from './recipe-file.ts';
import { steps } from './step-keys.ts';

/** The schema of the key `upgrade` in `recipe.yaml`: how a running node is upgraded to the product's next release. */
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

/** The schema of the key `recoverQuorum` in `recipe.yaml`: how one surviving node forms a cluster again. */
export const recovery: Shape<FileRecovery> = section('`recoverQuorum`', {
  steps: required(steps(1), 'They make the surviving node a cluster of one. They can be repeated.'),
  log: optional(
    log,
    null,
    'For a main database with votes. Without it, Quorate cannot tell what is lost, so the action needs `force`.',
  ),
});

/** The schema of the key `data` in `recipe.yaml`: the scripts that save and load data for `quorate data`. */
export const data: Shape<FileData> = section('`data`', {
  accepts: optional(
    listOf(oneOf(...dataFeatures), 'a list of features'),
    [],
    'What it loads besides one plain file. With `archives`, Quorate unpacks the files, so a script can get a folder. The scripts get all files as `"$@"`, and must not change them.',
  ),
  save: required(
    script,
    "Writes all data to `$file`, in the product's own format. Unless it prints a line `format`, `check` describes that file.",
  ),
  check: required(
    script,
    'Fails with the reason if `$file` cannot be loaded. Otherwise prints lines such as `format TEXT`, `has 12 keys` and `replaces 3 keys`. It can leave its result in `$work`.',
  ),
  prepare: optional(script, null, 'The slow part of a load, which clients do not see yet. A cancel interrupts it.'),
  load: required(
    script,
    'Replaces the data at one moment. If it fails, nothing may have changed; after an exit code above 127, Quorate restores the earlier data. With `switch`, it runs on every member with the same `$loadId`, and only prepares that. The members get the file `$work/prepared` if an earlier script has written it.',
  ),
  discard: optional(
    script,
    null,
    'Removes what the other scripts have created outside `$work`. It always runs last, even if Quorate was killed.',
  ),
  switch: optional(
    steps(),
    [],
    'Makes all members use what `load` has prepared. `finish` repeats these steps, also after their end.',
  ),
  user: user('these scripts'),
});
