import { buffer } from 'node:stream/consumers';
import { nodeCommand } from '../../../core/recipes/commands.ts';
import { requireDataDescription } from '../../../core/recipes/data/commands.ts';
import type { DataServer } from '../../../core/recipes/data/data.ts';
import type { DataDescription } from '../../../core/recipes/data/description.ts';
import { maxReadOutputChars } from '../../../core/steps/step.ts';
import type { NorthboundFile } from './read-northbound.ts';
import { northboundBackupAdvice } from './records.ts';

/**
 * A shell script that links the Northbound database file to `$work/file`, where `$work` is the workspace's folder. `$1`
 * is the user's file or folder. In a folder such as `/var/lib/ovn`, the script finds the Northbound by the name in its
 * schema. Output lines that start with `fix` or `left-out` are parsed by `requireDataDescription`.
 */
const findNorthboundScript = `
refuse() { echo "fix $2"; echo "$1" >&2; exit 1; }
file=$1
if [ -d "$1" ]; then
  mapfile -d '' found < <(grep -rlZE '^\\{.*"name":"OVN_Northbound"' "$1")
  [ \${#found[@]} = 1 ] || refuse "it has \${#found[@]} Northbound databases" 'Choose one file, usually ovnnb_db.db.'
  file=\${found[0]}
  echo "left-out All files but \${file#"$1"/}: Only the Northbound is loaded."
fi
[ "$(stat -c %s "$file")" -le ${maxReadOutputChars} ] || refuse 'it is larger than ${maxReadOutputChars / 2 ** 20} MiB' '${northboundBackupAdvice}'
ln -s "$file" "$work/file"`;

/**
 * Reads the user's Northbound file from the workspace, the temporary folder on a node to which it was uploaded. The
 * backend needs all rows in memory, to remove those with addresses of the user's real site.
 * @throws LabError 'input/invalid'
 */
export async function fetchNorthboundFile(
  { workspace, operator, signal }: DataServer,
  name: string,
): Promise<NorthboundFile & { readonly description: DataDescription }> {
  const scriptResult = await operator.attempt(
    nodeCommand(workspace.node, ...workspace.scriptCommand('run', findNorthboundScript)),
  );
  const description = requireDataDescription(scriptResult, name, workspace.node);
  return { name, description, content: await buffer(workspace.streamScriptOutput('cat "$work/file"', signal)) };
}
