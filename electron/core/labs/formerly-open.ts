import { openNetworkKey } from '../../../shared/model/open-network.ts';
import type { LabRequest, RequestInput } from '../../../shared/model/request.ts';
import type { FoundResources } from '../../engines/found-resources.ts';
import { readLabelledRequest } from '../steps/labelled-request.ts';

// Up to 0.6.0, some recipes had no setting `open-network`, and their labs were open. These labs keep their networks,
// and their labels cannot be changed. Older labs of the other recipes lack the setting too, but are closed, so only the
// network itself tells the two apart.

type LabObjects = Pick<FoundResources, 'nodes' | 'networks'>;

/**
 * Whether a lab is open although it was deployed without the setting. Any label without it shows that: newer members
 * have it, and so do networks that a restore has created again.
 */
function isOpenWithoutSetting({ nodes, networks }: LabObjects): boolean {
  if (!networks.some(({ internal }) => internal === false)) return false;
  return [...networks, ...nodes].some((object) => {
    const { settings, on } = readLabelledRequest([object]);
    // Local virtual machines have no route to the outside, however their network was created.
    return settings !== undefined && !(openNetworkKey in settings) && on !== 'vm';
  });
}

/**
 * Turns `open-network` on in a request that does not mention it, if the lab is open without that setting.
 * @param request the request in the lab's labels, or a lab file that is compared with the lab
 */
export function withInheritedOpenNetwork<Request extends LabRequest | RequestInput>(
  request: Request,
  lab: LabObjects,
): Request {
  if (!isOpenWithoutSetting(lab)) return request;
  return { ...request, settings: { [openNetworkKey]: true, ...request.settings } };
}
