import type { Privilege } from './recipe.ts';
import type { Parameter, Setting } from './request.ts';

/**
 * The key of the setting that gives a closed lab a route to the outside. The names of a recipe folder's own settings
 * cannot have a hyphen, so no folder, new or stored, can declare this one or set it in its tests and troubles.
 */
export const openNetworkKey = 'open-network';

/** The setting that every recipe has. Without it, a lab is closed. */
export const openNetworkParameter: Parameter = {
  key: openNetworkKey,
  title: 'Open the network',
  help: 'Lets the nodes download packages and images, as `apt install` does. Needs Docker or Podman.',
  type: 'boolean',
  default: false,
  rare: true,
};

/** What that setting grants. */
export const openNetworkPrivilege: Privilege = {
  text: 'A route to the outside: programs in the nodes can connect to the internet, your local network and this machine',
  with: openNetworkKey,
  need: openNetworkKey,
};

/** Whether a lab has that setting on. Its settings must be validated, which turns words such as `yes` into booleans. */
export const opensNetwork = (lab: { readonly settings?: Readonly<Record<string, Setting>> | undefined }): boolean =>
  lab.settings?.[openNetworkKey] === true;
