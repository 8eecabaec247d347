import { formatDiskSize } from '../../../shared/text/disk-size.ts';

/** The user interface texts for forwarding ports, copying files out of nodes, and adding remotes. */
export const accessWords = {
  forward: {
    menuItem: 'Forward a port…',
    openNote: (addresses: readonly string[]) =>
      addresses.length === 1 ? `${addresses[0]} is open` : `${addresses.length} are open`,
    paletteTitle: (lab: string) => `Forward a port of ${lab}…`,
    paletteKeywords: 'connect client tunnel localhost',
    stopTitle: (address: string) => `Stop forwarding ${address}`,
    title: (lab: string) => `Forward a port of ${lab}`,
    lead: (machine: string | null) =>
      `The port opens on 127.0.0.1 of ${machine === null ? 'this computer' : `${machine}, where Quorate runs`}, until the lab is destroyed or Quorate exits. Except on Linux, other users of that computer can connect too.`,
    port: 'Port',
    portChoice: (port: number, title: string) => `${port} (${title})`,
    otherPort: 'Another port',
    portNumber: 'Port number',
    invalidPort: 'Enter a number from 1 to 65535.',
    target: 'Node',
    leaderChoice: (role: string) => `The ${role} node, even after a failover`,
    followerChoice: (role: string) => `A node that is ${role} now`,
    nodeChoice: (node: string, state: string) => (state === 'running' ? node : `${node} (${state})`),
    localPort: 'Local port',
    localPortPlaceholder: 'Automatic',
    submit: 'Forward',
    openTitle: 'Open forwards',
    destination: (port: number, node: string | null, role: string | null) =>
      role === null
        ? `to port ${port} of ${node}`
        : `to port ${port} of the ${role} node${node === null ? '' : `, now ${node}`}`,
    copyAddress: (address: string) => `Copy ${address}`,
    stop: 'Stop',
    connectWith: 'Connect from a POSIX shell with:',
    tunnel: (machine: string) => `If your client is not on ${machine}, run this on its computer first:`,
  },
  download: {
    menuItem: 'Copy a file from here…',
    title: (node: string) => `Copy a file from ${node}`,
    paletteKeywords: 'download cp folder',
    path: 'File or folder',
    pathHelp: 'Its full path in the node. A folder is saved as a tar archive.',
    relativePathError: 'The path must begin with /.',
    submit: 'Save as…',
    opening: 'Opening it…',
    progress: (bytes: number, totalBytes: number | null) =>
      `${formatDiskSize(bytes)}${totalBytes === null ? '' : ` of ${formatDiskSize(totalBytes)}`} copied`,
    copied: (path: string, node: string, file: string) => `Copied ${path} from ${node} as ${file}`,
    copiedWithRemarks: (file: string) => `${file} is not an exact copy`,
  },
  remote: {
    openDialog: 'Add a remote…',
    paletteKeywords: 'cluster engine token',
    title: 'Add a remote',
    lead: 'A remote is an Incus cluster on whose machines labs can run.',
    name: 'Name',
    nameHelp: 'Your own name for the cluster.',
    token: 'Trust token',
    tokenHelp:
      'An administrator of the cluster creates one with `incus config trust add NAME --restricted --projects PROJECT`. It works once, and is not stored.',
    project: 'Project',
    projectHelp: 'Only needed if the token is valid for several projects.',
    submit: 'Add',
    added: (target: string) => `Added ${target}`,
    notReady: 'Labs cannot run there yet',
  },
} as const;
