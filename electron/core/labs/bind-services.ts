import type { BackendClient } from '../../../shared/rpc/client.ts';
import type { CallName } from '../../../shared/rpc/rpc.ts';
import type { Engine } from '../../engines/engine.ts';
import { readLabId } from '../../engines/lab-id.ts';
import { withOverrides } from '../../lib/with-overrides.ts';
import type { LabBinding } from './lab-binding.ts';

type Caller = Pick<BackendClient, 'call'>;
type Lister = Pick<Engine, 'list'>;

/** Returns the binding for a lab's name, or undefined if that name is not bound. */
export type FindBinding = (lab: string) => LabBinding | undefined;

/** Frequent calls that change nothing, and so are not delayed by a check. Every other call that names a lab is. */
const uncheckedCalls: readonly CallName[] = ['lab.inspect', 'lab.recipe', 'node.resolve', 'snapshot.list'];

/** The fields by which the input or the output of a call refers to a lab. */
type LabFields = { readonly lab?: string; readonly name?: string; readonly labId?: string } | undefined;

/**
 * Binds the services of a caller that works through RPC calls, such as a walkthrough or a command. A call or a listing
 * is refused if another lab has taken the name of a bound one. A deploy through the client moves the binding to the
 * new lab.
 * @param onDeployed called after such a deploy has begun
 */
export function bindServices<Services extends { readonly client: Caller; readonly engine: Lister }>(
  services: Services,
  bindings: LabBinding | FindBinding,
  onDeployed?: () => void,
): Services {
  const findBinding = (lab: string | undefined) => {
    if (lab === undefined) return undefined;
    if (typeof bindings === 'function') return bindings(lab);
    return lab === bindings.lab ? bindings : undefined;
  };
  const list: Lister['list'] = async (lab) => {
    const resources = await services.engine.list(lab);
    findBinding(lab)?.check(readLabId(resources));
    return resources;
  };
  const call: Caller['call'] = async (name, input, signal) => {
    const { lab, name: newLab } = (input as LabFields) ?? {};
    const binding = findBinding(name === 'lab.deploy' || name === 'lab.setAside' ? newLab : lab);
    const checking = binding === undefined || uncheckedCalls.includes(name) ? null : list(binding.lab);
    // The first listing only tells the binding its lab, so the call need not wait for it.
    if (binding?.id !== null) await checking;
    const [output] = await Promise.all([services.client.call(name, input, signal), checking]);
    const { lab: deployedLab, labId } = (output as LabFields) ?? {};
    if (deployedLab === undefined || labId === undefined) binding?.check(labId);
    else {
      findBinding(deployedLab)?.adopt(labId);
      onDeployed?.();
    }
    return output;
  };
  return {
    ...services,
    client: withOverrides(services.client, { call }),
    engine: withOverrides(services.engine, { list }),
  };
}
