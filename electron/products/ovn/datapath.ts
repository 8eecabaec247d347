import { LabError } from '../../../shared/errors.ts';
import { usesVirtualMachines, type LabRequest, type Parameter } from '../../../shared/model/request.ts';

/**
 * The lab setting that selects the datapath of Open vSwitch, i.e. whether packets are forwarded in userspace or in the
 * kernel.
 */
export const datapathParameter: Parameter = {
  key: 'datapath',
  title: 'Where packets are forwarded',
  help: 'The datapath of Open vSwitch. The one in the kernel needs virtual machines.',
  type: 'choice',
  default: 'userspace',
  rare: true,
  choices: [
    { value: 'userspace', title: 'in userspace' },
    { value: 'kernel', title: 'in the kernel' },
  ],
};

/** `datapath_type` of a bridge (ovs-vswitchd.conf.db(5)): `system` is the kernel's. */
export type DatapathType = 'netdev' | 'system';

/**
 * Returns the datapath type of a lab. Labs without the setting, which earlier versions created, use the userspace
 * datapath.
 */
export const getDatapathType = ({ settings }: Pick<LabRequest, 'settings'>): DatapathType =>
  settings['datapath'] === 'kernel' ? 'system' : 'netdev';

/**
 * Returns the environment variables that tell a node's services to use the kernel datapath. Empty for the userspace
 * datapath.
 */
export const getDatapathEnvironment = (request: Pick<LabRequest, 'settings'>): Readonly<Record<string, string>> =>
  getDatapathType(request) === 'system' ? { QUORATE_DATAPATH: 'system' } : {};

/**
 * Checks that a lab which requests the kernel datapath runs on virtual machines.
 * @throws LabError 'input/invalid' if the nodes are containers, which have no kernel of their own
 */
export function checkDatapath(request: LabRequest): void {
  if (getDatapathType(request) === 'netdev' || usesVirtualMachines(request)) return;
  throw new LabError(
    'input/invalid',
    "The kernel's datapath needs virtual machines: containers use the kernel of your machine.",
    { field: 'settings.datapath', reason: 'no-machines', fix: 'Deploy with `--on vm`' },
  );
}
