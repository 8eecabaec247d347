import { normaliseLinks } from '../../../shared/links/change.ts';
import { listNetworkLinks } from '../../../shared/links/reach.ts';
import { formatShellLine } from '../../../shared/text/shell-line.ts';
import { waitForAll } from '../../lib/wait-for-all.ts';
import type { DockerApi } from '../docker/api.ts';
import { listNetworks } from '../docker/networks.ts';
import { labelKeys } from '../labels.ts';
import { listFoundLinks, withLinksLock, type EngineLinks, type LinkEdit } from '../links.ts';

/**
 * Implements link faults for virtual machines. The faults are applied by the software switches in the owner process
 * (the daemon that runs all machines), and set through its API.
 * @param socketPath the socket that `api` connects to
 */
export function createSwitchLinks(api: DockerApi, socketPath: string): EngineLinks {
  /**
   * Applies `edit` to the lab's faults. Returns the resulting faults (`desired`), and for each network whose faults
   * change an API `call` with the equivalent curl command `line` to show to the user.
   */
  const planCalls = async (lab: string, edit: LinkEdit) => {
    const networks = await listNetworks(api, lab);
    const before = normaliseLinks(listFoundLinks({ networks }));
    const desired = normaliseLinks(edit(before));
    const calls = networks.flatMap(({ name, labels }) => {
      // Link faults refer to a network by its role in the lab, not by its full name.
      const role = labels[labelKeys.role] ?? '';
      const body = { Links: listNetworkLinks(desired, role) };
      const isUnchanged = JSON.stringify(body.Links) === JSON.stringify(listNetworkLinks(before, role));
      if (isUnchanged) return [];
      const path = `/networks/${encodeURIComponent(name)}/links`;
      const curlArgs = ['--data', JSON.stringify(body), `http://localhost${path}`];
      const line = formatShellLine(['curl', '--unix-socket', socketPath, ...curlArgs]);
      return [{ line, call: { method: 'POST', path, body, purpose: `change the links of the network ${name}` } }];
    });
    return { desired, calls };
  };
  return {
    change: (lab, edit, { signal, onCommand }) =>
      withLinksLock(lab, signal, async () => {
        const { desired, calls } = await planCalls(lab, edit);
        const pending = calls.map(async ({ line, call }) => {
          const done = api.json(call);
          onCommand?.(line, done);
          await done;
        });
        await waitForAll(pending);
        return desired;
      }),
    previewCommands: async (lab, edit) => (await planCalls(lab, edit)).calls.map(({ line }) => line),
  };
}
