import { normaliseLinks } from '../../../shared/links/change.ts';
import { listNetworkLinks } from '../../../shared/links/reach.ts';
import { formatShellLine } from '../../../shared/text/shell-line.ts';
import { waitForAll } from '../../lib/wait-for-all.ts';
import type { DockerApi } from '../docker/api.ts';
import { listNetworks } from '../docker/networks.ts';
import { labelKeys } from '../labels.ts';
import { listLinkFaultsOfResources, withLinksLock, type EngineLinks, type LinkEdit } from '../links.ts';

/**
 * Implements link faults for virtual machines. The faults are applied by the software switches in the owner process
 * (the daemon that runs all machines), and set through its API.
 * @param socketPath the socket that `api` connects to
 */
export function createSwitchLinks(api: DockerApi, socketPath: string): EngineLinks {
  /**
   * Applies `edit` to the lab's faults. Returns the resulting faults, and an API call for each network whose faults
   * change.
   */
  const planCalls = async (lab: string, edit: LinkEdit) => {
    const networks = await listNetworks(api, lab);
    const oldFaults = normaliseLinks(listLinkFaultsOfResources({ networks }));
    const newFaults = normaliseLinks(edit(oldFaults));
    const calls = networks.flatMap(({ name, labels }) => {
      // Link faults refer to a network by its role in the lab, not by its full name.
      const role = labels[labelKeys.role] ?? '';
      const body = { Links: listNetworkLinks(newFaults, role) };
      const isUnchanged = JSON.stringify(body.Links) === JSON.stringify(listNetworkLinks(oldFaults, role));
      if (isUnchanged) return [];
      const path = `/networks/${encodeURIComponent(name)}/links`;
      const curlArgs = ['--data', JSON.stringify(body), `http://localhost${path}`];
      const curlCommand = formatShellLine(['curl', '--unix-socket', socketPath, ...curlArgs]);
      return [
        { curlCommand, request: { method: 'POST', path, body, purpose: `change the links of the network ${name}` } },
      ];
    });
    return { newFaults, calls };
  };
  return {
    change: (lab, edit, { signal, onCommand }) =>
      withLinksLock(lab, signal, async () => {
        const { newFaults, calls } = await planCalls(lab, edit);
        const pendingCalls = calls.map(async ({ curlCommand, request }) => {
          const response = api.json(request);
          onCommand?.(curlCommand, response);
          await response;
        });
        await waitForAll(pendingCalls);
        return newFaults;
      }),
    previewCommands: async (lab, edit) => (await planCalls(lab, edit)).calls.map(({ curlCommand }) => curlCommand),
  };
}
