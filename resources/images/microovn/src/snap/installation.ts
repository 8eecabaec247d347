import { CommandError } from '../cli/command-error.ts';
import { VERSION } from '../version.ts';
import { isSnapDisabled } from './activation.ts';
import {
  ALIASES,
  COMMANDS,
  parseSnapArgs,
  printColumns,
  requireInstalledSnap,
  SNAP_NAME,
  type SnapHost,
  type SnapVerb,
} from './snap.ts';
import { readServiceStates } from './units.ts';

const NO_STORE = "this node has no Snap Store, and its microovn is Quorate's re-creation";

/** The options of `install` and `refresh` that choose what the store delivers. */
const releaseOptions = {
  channel: { type: 'string' },
  revision: { type: 'string' },
  stable: { type: 'boolean' },
  candidate: { type: 'boolean' },
  beta: { type: 'boolean' },
  edge: { type: 'boolean' },
} as const;

const choosesRelease = (values: object) => Object.keys(values).some((option) => option in releaseOptions);

/** `snap install`. As with snapd, it succeeds for an installed snap, whichever release is asked for. */
export const installSnap: SnapVerb = (args, host) => {
  const { values, positionals } = parseSnapArgs(args, { ...releaseOptions, cohort: { type: 'string' } });
  const otherSnap = positionals.find((name) => name !== SNAP_NAME);
  if (otherSnap !== undefined) throw new CommandError(`cannot install "${otherSnap}": ${NO_STORE}`);
  requireInstalledSnap(positionals[0]);
  host.printError(`snap "${SNAP_NAME}" is already installed, see 'snap help refresh'`);
  if (choosesRelease(values))
    host.printError('Note from Quorate: this node has only one release. To see its version, run: microovn --version');
};

/** `snap refresh`. There is never an update, and no other release to change to. */
export const refreshSnap: SnapVerb = (args, host) => {
  const { values, positionals } = parseSnapArgs(args, {
    ...releaseOptions,
    list: { type: 'boolean' },
    // Its duration is optional, and follows an equals sign.
    hold: { type: 'boolean' },
    unhold: { type: 'boolean' },
  });
  for (const name of positionals) requireInstalledSnap(name);
  if (choosesRelease(values)) throw new CommandError(`cannot refresh "${SNAP_NAME}" to another release: ${NO_STORE}`);
  if ('hold' in values || 'unhold' in values)
    return host.printError(`Note from Quorate: nothing refreshes ${SNAP_NAME} in this node, so it needs no hold.`);
  if (positionals.length === 0) return host.printError('All snaps up to date.');
  if (isSnapDisabled(host))
    throw new CommandError(`cannot refresh "${SNAP_NAME}": refreshing disabled snap "${SNAP_NAME}" not supported`);
  host.printError(`snap "${SNAP_NAME}" has no updates available`);
};

/** `snap remove`, which is refused because nothing could install the snap again. */
export const removeSnap: SnapVerb = (args) => {
  requireInstalledSnap(parseSnapArgs(args, { purge: { type: 'boolean' } }).positionals[0]);
  throw new CommandError(
    `cannot remove "${SNAP_NAME}": it is a part of this node's image. ` +
      `'microovn cluster remove NAME' resets a member, and 'snap disable ${SNAP_NAME}' stops everything.`,
  );
};

/** `snap list`. The re-creation has no revision, channel or publisher. */
export const listSnaps: SnapVerb = (args, host) => {
  const { positionals } = parseSnapArgs(args, { all: { type: 'boolean' } });
  if (positionals.length > 0 && !positionals.includes(SNAP_NAME)) throw new CommandError('no matching snaps installed');
  printColumns(host, [
    ['Name', 'Version', 'Rev', 'Tracking', 'Publisher', 'Notes'],
    [SNAP_NAME, VERSION, '-', '-', '-', formatNotes(host)],
  ]);
};

/** `snap info`, as for a snap that the store does not know: without its id, tracking and channels. */
export const describeSnap: SnapVerb = (args, host) => {
  const { positionals } = parseSnapArgs(args, { verbose: { type: 'boolean' }, 'abs-time': { type: 'boolean' } });
  const otherSnap = positionals.find((name) => name !== SNAP_NAME);
  if (otherSnap !== undefined) throw new CommandError(`no snap found for "${otherSnap}"`);
  requireInstalledSnap(positionals[0]);
  const serviceLines = readServiceStates(host).map(({ service, isEnabled, isActive }) => {
    const label = `${SNAP_NAME}.${service}:`.padEnd(29);
    return `  ${label} simple, ${isEnabled ? 'enabled' : 'disabled'}, ${isActive ? 'active' : 'inactive'}`;
  });
  for (const line of [
    `name:      ${SNAP_NAME}`,
    "summary:   Quorate's re-creation of MicroOVN",
    'publisher: -',
    'description: |',
    "  Runs the real OVN and Open vSwitch. It is a part of the node's image and does",
    '  not come from the Snap Store, so it has no revision and tracks no channel.',
    'commands:',
    ...COMMANDS.map((command) => `  - ${command}`),
    'services:',
    ...serviceLines,
    `installed: ${VERSION} ${formatNotes(host)}`,
  ])
    host.print(line);
};

/** `snap aliases`. A disabled snap has none. */
export const listAliases: SnapVerb = (args, host) => {
  const [name = SNAP_NAME] = parseSnapArgs(args, {}).positionals;
  if (name !== SNAP_NAME || isSnapDisabled(host))
    return host.printError(`No aliases are currently defined for snap "${name}".`);
  printColumns(host, [['Command', 'Alias', 'Notes'], ...ALIASES.map((alias) => [`${SNAP_NAME}.${alias}`, alias, '-'])]);
};

/** `snap connections`. Like snapd, it prints no table if there is no connection. */
export const listConnections: SnapVerb = (args, host) => {
  const [name = SNAP_NAME] = parseSnapArgs(args, { all: { type: 'boolean' } }).positionals;
  if (name !== SNAP_NAME) throw new CommandError(`snap "${name}" not found`);
  host.printError(`Note from Quorate: ${SNAP_NAME} is not confined in this node, so it has no plugs or slots.`);
};

const formatNotes = (host: SnapHost) => (isSnapDisabled(host) ? 'disabled,re-creation' : 're-creation');
