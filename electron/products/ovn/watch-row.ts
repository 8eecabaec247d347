import * as v from 'valibot';
import { LabError } from '../../../shared/errors.ts';
import { nodeCommand } from '../../core/recipes/commands.ts';
import type { Operator } from '../../core/steps/step.ts';

const selectResultSchema = v.pipe(v.string(), v.parseJson(), v.tuple([v.object({ rows: v.array(v.unknown()) })]));

/**
 * Records the current version of a row on a node's OVSDB server, or that the row is missing.
 * @returns a function that waits until the row has changed, for at most the given number of milliseconds. The server
 *   does the waiting (the `wait` operation of RFC 7047, 5.2.6)
 * @throws LabError 'command/*' | 'source/unreadable'
 */
export async function watchRow(
  operator: Operator,
  node: string,
  { id: databaseId }: { readonly id: string },
  { table, uuid }: { readonly table: string; readonly uuid: string },
): Promise<(timeoutMs: number) => Promise<unknown>> {
  const versionQuery = { table, where: [['_uuid', '==', ['uuid', uuid]]], columns: ['_version'] };
  const transact = (operation: object) => {
    const request = JSON.stringify([
      databaseId === 'nb' ? 'OVN_Northbound' : 'OVN_Southbound',
      { ...operation, ...versionQuery },
    ]);
    return operator.run(
      nodeCommand(
        node,
        'ovsdb-client',
        '--timeout=20',
        'transact',
        `unix:/var/run/ovn/ovn${databaseId}_db.sock`,
        request,
      ),
    );
  };
  const output = await transact({ op: 'select' });
  const parsed = v.safeParse(selectResultSchema, output);
  if (!parsed.success)
    throw new LabError('source/unreadable', `A row of ${table} on ${node} cannot be read.`, { detail: output });
  return (timeoutMs) => transact({ op: 'wait', until: '!=', rows: parsed.output[0].rows, timeout: timeoutMs });
}
