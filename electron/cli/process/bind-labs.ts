import { bindServices } from '../../core/labs/bind-services.ts';
import { LabBinding } from '../../core/labs/lab-binding.ts';
import { readLabId } from '../../engines/lab-id.ts';
import type { CliContext } from '../cli.ts';

/**
 * Returns a context in which each name stands for one lab until the command ends: the lab that the command saw first,
 * or one that it has created itself.
 * @param isOwnLab whether a run of this process has created the lab with this id
 */
export function bindLabs(cli: CliContext, isOwnLab: (labId: string) => boolean): CliContext {
  const bindings = new Map<string, LabBinding>();
  const getBinding = (lab: string) => {
    const binding = bindings.get(lab) ?? new LabBinding(lab, null, isOwnLab);
    bindings.set(lab, binding);
    return binding;
  };
  const bindExistingLabs = async () => {
    const { networks } = await cli.engine.list();
    for (const lab of new Set(networks.map((network) => network.lab))) {
      const binding = getBinding(lab);
      if (binding.id === null) binding.check(readLabId({ networks: networks.filter((one) => one.lab === lab) }));
    }
  };
  return { ...bindServices(cli, getBinding), bindExistingLabs };
}
