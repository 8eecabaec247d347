import { LabError, toWireError } from '../../../../shared/errors.ts';
import type { FoundResources } from '../../../engines/found-resources.ts';
import type { CopyEndpoint } from '../../../engines/nodes/copy-program.ts';
import { streamOutput } from '../../../engines/nodes/stream-file.ts';
import { nodeCommand } from '../../recipes/commands.ts';
import { dataTimeoutMs, getReplacedDataPath, withLoadLock, type RecipeData } from '../../recipes/data/data.ts';
import type { Operator, Step } from '../../steps/step.ts';
import type { RunsDeps } from '../deps.ts';
import type { DataBackup } from './data-backup.ts';

/** The load whose last writes are wanted. */
interface BackedUpLoad {
  readonly recipeData: RecipeData;
  readonly backup: DataBackup;
  /** Gets a note for the user if the backup stays as it was, although clients may have written. */
  readonly onIncomplete?: (note: string) => void;
}

/**
 * Builds the step that replaces a load's backup, which lacks what clients have written since it was made, with the data
 * as it was at the switch. The step does not fail, because the lab works either way.
 * @param nodeName the node that accepted writes when the load began
 */
export function buildKeepLastWritesStep(
  { engine }: Pick<RunsDeps, 'engine'>,
  { nodes }: FoundResources,
  nodeName: string,
  load: BackedUpLoad,
): Step {
  return {
    kind: 'procedure',
    id: 'keep-replaced',
    title: 'Add the last writes to the earlier data',
    timeout: dataTimeoutMs,
    run: async (operator, { signal }) => {
      try {
        const node = nodes.find((one) => one.node === nodeName && one.state === 'running');
        if (node === undefined) throw new LabError('node/not-running', `${nodeName} is not running.`);
        await moveToBackup(load, { engine, node }, operator, signal);
        return load.backup.path;
      } catch (error) {
        if (signal.aborted) throw error;
        const note = `The earlier data may lack the last writes before the switch: ${toWireError(error).message}`;
        load.onIncomplete?.(note);
        return note;
      }
    },
  };
}

async function moveToBackup(
  { recipeData, backup }: BackedUpLoad,
  endpoint: CopyEndpoint,
  operator: Operator,
  signal: AbortSignal,
): Promise<void> {
  const { workspace: { asUser = [] } = {}, convertReplacedData = async (content) => content } = recipeData;
  const path = getReplacedDataPath(backup.id);
  const asOwner = (...words: readonly string[]) => nodeCommand(endpoint.node.node, ...asUser, ...words);
  // The lock waits for a load that has outlived Quorate.
  const { exitCode, stdout } = await operator.attempt(withLoadLock(asOwner('stat', '--format', '%s %h', path)));
  if (exitCode !== 0) throw new LabError('source/unreadable', 'The load has left no copy from that moment.');
  const [bytes, links] = stdout.split(' ').map(Number);
  // A second link is the server's own file, so no switch has taken place.
  if (bytes !== 0 && links === 1)
    await backup.write(await convertReplacedData(streamOutput(endpoint, [...asUser, 'cat', path], signal)));
  await operator.run(asOwner('rm', path));
}
