import { LabError } from '../../shared/errors.ts';
import type { CallInput } from '../../shared/rpc/rpc.ts';
import type { Engines } from './engine.ts';
import type { Found } from './found.ts';
import { label } from './labels.ts';

export interface LinkDeps {
  readonly engine: Pick<Engines, 'of'>;
  readonly labs: { find(lab: string): Promise<Found> };
}

/**
 * Sets the delay and packet loss from one node to another.
 * @throws LabError 'input/unknown' | 'input/invalid' if the nodes of the lab are not virtual machines
 */
export async function setLink({ engine, labs }: LinkDeps, input: CallInput<'link.set'>): Promise<void> {
  const { lab, from, to, network, delayMs, loss } = input;
  const { nodes, networks } = await labs.find(lab);
  for (const [field, name] of Object.entries({ from, to }))
    if (nodes.every(({ node }) => node !== name))
      throw unknown(
        lab,
        'node',
        name,
        field,
        nodes.map(({ node }) => node),
      );
  const roles = networks.map(({ labels }) => labels[label.role] ?? '');
  const chosen = networks.filter((_one, index) => network === undefined || roles[index] === network);
  if (chosen.length === 0) throw unknown(lab, 'network', network ?? '', 'network', roles);
  const own = await engine.of(lab);
  for (const { name } of chosen) await own.networks.setLink?.(name, { from, to, delayMs, loss });
}

function unknown(lab: string, what: string, name: string, field: string, known: readonly string[]): LabError {
  return new LabError('input/unknown', `${lab} has no ${what} "${name}".`, {
    field,
    fix: `It has ${known.join(', ')}.`,
  });
}
