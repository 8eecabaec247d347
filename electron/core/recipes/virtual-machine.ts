import { usesVirtualMachines, type LabRequest } from '../../../shared/model/request.ts';
import type { NodeSpec } from '../../engines/specs.ts';

/** Whether a node is a virtual machine. It then has its own kernel, so its needs cannot affect the host. */
export const isVirtualMachine = (request: LabRequest, node: NodeSpec): boolean =>
  usesVirtualMachines(request) && (request.on === 'vm' || node.vm === true);
