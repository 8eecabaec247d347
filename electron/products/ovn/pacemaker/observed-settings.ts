import { isIPv4 } from 'node:net';
import { LabError } from '../../../../shared/errors.ts';
import type { LabContext } from '../../../core/recipes/lab.ts';
import { northbound, southbound } from '../info.ts';
import { managesNorthd } from './agent-parameters.ts';
import { ovndbResource } from './commands.ts';
import { getPacemakerSettings, type PacemakerSettings } from './settings.ts';

/**
 * Returns the settings for a plan that changes an existing lab. The address, the ports, the protocols and who runs
 * northd are those of the databases' resource. The deployed ones only apply while that resource is unknown.
 * @throws LabError 'input/invalid' if a port of the resource is no number
 */
export function getObservedSettings({ request, view }: Pick<LabContext, 'request' | 'view'>): PacemakerSettings {
  const deployed = getPacemakerSettings(request);
  const resource = view?.entities?.entities.find(({ name }) => name === ovndbResource);
  const parameters = resource?.facts.find(({ id }) => id === 'parameters')?.parts;
  if (parameters === undefined) return deployed;
  const readPort = (name: string, agentDefault: number) => {
    const text = parameters[name] || String(agentDefault);
    if (/^\d+$/.test(text)) return Number(text);
    throw new LabError('input/invalid', `${name} of ${ovndbResource} is "${text}", which is no port.`, {
      field: 'lab',
      fix: `Correct it with \`pcs resource update ${ovndbResource}\`.`,
    });
  };
  const masterIp = parameters['master_ip'] ?? '';
  return {
    ...deployed,
    // The address of a load balancer is that of its node, which no parameter changes.
    ...(isIPv4(masterIp) && !deployed.hasLoadBalancer ? { masterIp } : {}),
    nbPort: readPort('nb_master_port', northbound.ports.clients),
    sbPort: readPort('sb_master_port', southbound.ports.clients),
    nbProtocol: parameters['nb_master_protocol'] === 'ssl' ? 'ssl' : 'tcp',
    sbProtocol: parameters['sb_master_protocol'] === 'ssl' ? 'ssl' : 'tcp',
    manageNorthd: managesNorthd(parameters),
  };
}
