import * as v from 'valibot';
import { LabError } from '../../../shared/errors.ts';
import { on } from '../../core/recipes/commands.ts';
import type { Operator } from '../../core/steps/step.ts';

const selected = v.pipe(v.string(), v.parseJson(), v.tuple([v.object({ rows: v.array(v.unknown()) })]));

/**
 * Notes the version that a row has on a server now, or that it is missing.
 * @returns a function that waits up to so many milliseconds until that has changed. The server does the waiting (RFC
 *   7047, 5.2.6)
 * @throws LabError 'command/*' | 'source/unreadable'
 */
export async function watchRow(
  operator: Operator,
  node: string,
  { id }: { readonly id: string },
  { table, uuid }: { readonly table: string; readonly uuid: string },
): Promise<(timeout: number) => Promise<unknown>> {
  const row = { table, where: [['_uuid', '==', ['uuid', uuid]]], columns: ['_version'] };
  const transact = (operation: object) => {
    const request = JSON.stringify([id === 'nb' ? 'OVN_Northbound' : 'OVN_Southbound', { ...operation, ...row }]);
    return operator.run(
      on(node, 'ovsdb-client', '--timeout=20', 'transact', `unix:/var/run/ovn/ovn${id}_db.sock`, request),
    );
  };
  const printed = await transact({ op: 'select' });
  const read = v.safeParse(selected, printed);
  if (!read.success)
    throw new LabError('source/unreadable', `A row of ${table} on ${node} cannot be read.`, { detail: printed });
  return (timeout) => transact({ op: 'wait', until: '!=', rows: read.output[0].rows, timeout });
}
