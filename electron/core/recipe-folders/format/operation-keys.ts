import { dataFeatures } from '../../../../shared/model/data.ts';
import { optional, required, section } from '../../../lib/files/shape/section.ts';
import { listShape, type YamlShape } from '../../../lib/files/shape/shape.ts';
import { strictLineShape, enumShape, scriptShape } from '../../../lib/files/shape/values.ts';
import { nodePathShape, sentenceShape, userKey } from './common-keys.ts';
import type { FileData, FileRecovery, FileUpgrade } from './recipe-file.ts';
import { stepListShape } from './step-keys.ts';

/**
 * The schema of the key `upgrade` in `recipe.yaml`: how a running node is upgraded to the product's next release. Each
 * key is declared as `required(shape, help)` or `optional(shape, default, help)`.
 */
export const upgradeShape: YamlShape<FileUpgrade> = section('`upgrade`', {
  from: required(
    strictLineShape(/* maxLength */ 20),
    'The older release, given as the prefix of `version` in the status line, e.g. `3.4`.',
  ),
  to: required(strictLineShape(/* maxLength */ 20), 'The newer release, given in the same way as `from`.'),
  install: required(
    scriptShape,
    'Installs the newer version, without a restart. It also runs on a node that joins an upgraded lab.',
  ),
  steps: required(
    stepListShape(/* minSteps */ 1),
    'The steps that run after `install` and restart the servers. On a primary they must perform a switchover first. They must be safe to repeat.',
  ),
  leaderLast: optional(
    sentenceShape,
    null,
    'The reason why the leader must be upgraded last. Users get this warning if they choose another order.',
  ),
});

const recoveryLogShape = section('`log`', {
  folder: required(
    nodePathShape,
    'The folder with the log of the main database. Quorate copies its files from each lost node to the survivor.',
  ),
  lastWrite: required(
    scriptShape,
    'Prints the index of the last write in a copied log, whose folder is `$file`. It is compared with the `index` of the survivor.',
  ),
});

/** The schema of the key `recoverQuorum` in `recipe.yaml`: how one surviving node forms a cluster again. */
export const recoveryShape: YamlShape<FileRecovery> = section('`recoverQuorum`', {
  steps: required(
    stepListShape(/* minSteps */ 1),
    'The steps that turn the surviving node into a single-node cluster. They must be safe to repeat.',
  ),
  log: optional(
    recoveryLogShape,
    null,
    'How to read the log of the main database, if that is of the kind `majority`. Without this key, Quorate cannot tell which writes would be lost, so the action needs `force`.',
  ),
});

/** The schema of the key `data` in `recipe.yaml`: the scripts that save and load data for `quorate data`. */
export const dataScriptsShape: YamlShape<FileData> = section('`data`', {
  accepts: optional(
    listShape(enumShape(...dataFeatures), 'a list of features'),
    [],
    'What the scripts can load besides a single plain file. With `archives`, Quorate unpacks the files, so a script can get a folder. The scripts get all files as `"$@"`, and must not change them.',
  ),
  save: required(
    scriptShape,
    "Writes all data to `$file`, in the product's own format. Unless it prints a line `format TEXT`, Quorate runs `check` to describe that file.",
  ),
  check: required(
    scriptShape,
    'Fails with the reason if `$file` cannot be loaded. Otherwise prints lines such as `format TEXT`, `has 12 keys` and `replaces 3 keys`. It can leave its result in `$work`.',
  ),
  prepare: optional(
    scriptShape,
    null,
    'Does the slow part of a load, without making the new data visible to clients. Cancelling the load interrupts it.',
  ),
  load: required(
    scriptShape,
    'Replaces the data atomically. If it fails, it must have changed nothing, unless its exit code is above 127. With `$add`, it must keep what clients write meanwhile, or fail. It should leave the data as it was at the switch in `$work/replaced`, which Quorate then keeps in place of the file of `save`. An empty file says that no client has written since `save`. With `switch`, it runs on every member with the same `$loadId`, and only prepares the switch. The members get the file `$work/prepared` if an earlier script has written it.',
  ),
  discard: optional(
    scriptShape,
    null,
    'Removes what the other scripts have created outside `$work`. It always runs last, even if Quorate was killed.',
  ),
  switch: optional(
    stepListShape(),
    [],
    'The steps that make all members use what `load` has prepared. They must stop all servers before they replace any data, and be safe to repeat. `quorate finish` runs them again, unless a server has run since, and so may have new writes.',
  ),
  user: userKey('these scripts'),
});
