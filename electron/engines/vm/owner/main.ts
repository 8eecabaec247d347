import { rmSync } from 'node:fs';
import { mkdir, rm } from 'node:fs/promises';
import { findAccelerator, type Accelerator } from '../accelerator.ts';
import { getImageDiskFolder, listImagesWithDisks, getBootKitFolder, ownerSocketName } from '../folders.ts';
import { ExecRegistry } from './commands.ts';
import { OwnerEventStream } from './events.ts';
import { MachineFileAccess } from './files.ts';
import { createOwnerApiServer } from './http-server.ts';
import { loadOrCreateAgentKeys } from './keys.ts';
import { MachineNetworks } from './networks.ts';
import { MachineNodes } from './nodes.ts';
import { buildOwnerRoutes } from './routes.ts';
import { SavedNodes } from './saved-nodes.ts';
import { StoppedFiles } from './stopped-files.ts';
import { MachineVolumes } from './volumes.ts';

/**
 * The entry point of the owner process, the daemon that runs all virtual machines:
 * `vm-owner.js STATE CACHE BUILT-AT BUILD`. BUILT-AT and BUILD identify the build of Quorate. It serves the Docker API
 * on a socket in the folder STATE, and holds the software switches and the connections to the machines. It exits when
 * no machine runs and no client is connected. If it is killed, the machines keep running, and the next client starts it
 * again.
 */
const [, , stateFolder = '', cacheFolder = '', builtAt = '', build = ''] = process.argv;
/** The interval between checks of whether this process is still needed. */
const idleCheckIntervalMs = 5000;

process.umask(0o077);
await mkdir(stateFolder, { recursive: true });
// All paths are relative to this folder, since socket paths are limited to 107 bytes.
process.chdir(stateFolder);

const folders = { state: stateFolder, cache: cacheFolder };
const kitFolder = getBootKitFolder(folders);
let cachedAccelerator: Promise<Accelerator> | null = null;
const events = new OwnerEventStream();
const savedNodes = new SavedNodes();
// Networks and volumes refuse to be removed while in use, so each gets a function that lists the nodes that use it.
const networks: MachineNetworks = new MachineNetworks(events, (network) =>
  listNodeNames((node) => node.isRunningOn(network)),
);
const volumes: MachineVolumes = new MachineVolumes((volume) =>
  listNodeNames(({ storedDescription }) => storedDescription.volumes.some(({ name }) => name === volume)),
);
const nodes = new MachineNodes({
  events,
  networks,
  volumes,
  savedNodes,
  bootKitFolder: kitFolder,
  keys: await loadOrCreateAgentKeys('keys.json'),
  getAccelerator: () => (cachedAccelerator ??= findAccelerator(kitFolder)),
  getImageFolder: (tag) => getImageDiskFolder(folders, tag),
});
const listNodeNames = (matches: (node: MachineNodes['all'][number]) => boolean) =>
  nodes.all.filter(matches).map(({ storedDescription }) => storedDescription.name);

await Promise.all([networks.load(), volumes.open(), savedNodes.load()]);
await nodes.loadFromDisk();

const execRegistry = new ExecRegistry();
const files = new MachineFileAccess(new StoppedFiles());
const routes = buildOwnerRoutes({
  execs: execRegistry,
  events,
  files,
  networks,
  nodes,
  savedNodes,
  volumes,
  listImageTags: () => listImagesWithDisks(folders),
  version: { build, builtAt: Number(builtAt) },
  exitProcess: quit,
});
const server = createOwnerApiServer(routes, (id, socket, accept) => execRegistry.start(id, socket, accept));
await rm(ownerSocketName, { force: true });
server.listen(ownerSocketName);

setInterval(() => {
  server.getConnections((_error, connectionCount) => {
    const isIdle = connectionCount === 0 && nodes.all.every(({ machine }) => machine === null);
    if (isIdle) quit();
  });
}, idleCheckIntervalMs);

function quit(): void {
  rmSync(ownerSocketName, { force: true });
  process.exit(0);
}
