import { LabError } from '../../../../shared/errors.ts';
import type { SecretValues } from '../../../../shared/model/secret-markers.ts';
import type { Engine } from '../../../engines/engine.ts';
import { getAuxiliaryRole } from '../../../engines/labels.ts';
import { createUnknownLabError } from '../../../lib/unknown-errors.ts';
import { readLabRequest } from '../../labs/read-lab-request.ts';
import { checkGivenSecrets } from '../../requests/request-secrets.ts';
import { readLabSecrets, writeLabSecrets } from '../../steps/lab-secrets.ts';

/**
 * Gives the members of a lab secrets that none of them has, e.g. after the only container was lost in an upgrade.
 * @throws LabError 'input/*' for a secret that the lab has no marker for, or has another value of
 */
export async function restoreLostSecrets(
  engine: Pick<Engine, 'list' | 'copyFrom' | 'copyInto'>,
  lab: string,
  given: SecretValues,
): Promise<void> {
  if (Object.keys(given).length === 0) return;
  const resources = await engine.list(lab);
  if (resources.nodes.length + resources.networks.length === 0) throw createUnknownLabError(lab);
  checkGivenSecrets(readLabRequest(lab, resources), given);
  const stored = await readLabSecrets(engine, resources);
  const [changedName] = Object.entries(stored).find(([name, value]) => (given[name] ?? value) !== value) ?? [];
  if (changedName !== undefined)
    throw new LabError('input/invalid', `${lab} has another value of the secret ${changedName}.`, {
      field: 'secrets',
      fix: 'Leave it out. Only a new lab can have this value.',
    });
  const members = resources.nodes.filter(({ labels }) => getAuxiliaryRole(labels) === null);
  await Promise.all(members.map(({ id }) => writeLabSecrets(engine, id, { ...stored, ...given })));
}
