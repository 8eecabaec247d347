import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { promisify } from 'node:util';
import { formatShellLine } from '../../shared/text/shell-line.ts';
import { thisHost } from '../../electron/lib/host.ts';
import { packTar } from '../../electron/lib/tar.ts';
import { getImageDiskFolder, getBootKitFolder, getVmFolders } from '../../electron/engines/vm/folders.ts';
import { ensureImageDisk } from '../../electron/engines/vm/image-disk.ts';
import { Images } from '../../electron/engines/images/images.ts';
import { packageRoot } from '../../electron/lib/package-root.ts';
import { openEngine } from '../engine/open-engine.ts';
import { until } from '../engine/until.ts';

const folders = getVmFolders(thisHost());
const packages = 'qemu-system-x86 qemu-system-modules-spice qemu-utils ovmf incus-agent genisoimage gdisk e2fsprogs';

/** QEMU also emulates AMD's virtualisation, so this host has a KVM that works even if this computer has none. */
const cpu = 'qemu64,+svm,+npt,+ssse3,+sse4.1,+sse4.2,+popcnt,+aes,+pclmulqdq,model-id=QEMU TCG';
const kernelCommandLine =
  'console=ttyS0 quiet panic=-1 mitigations=off no_timer_check norandmaps tsc=reliable cryptomgr.notests init_on_alloc=0';

const docker = (...args: readonly string[]) => promisify(execFile)('docker', args);

/** Returns the host's init script. It sets up Incus and prints a trust token. If it fails, the machine shuts down. */
const setUp = (port: number) => `
# Incus needs this command, which the image lacks.
ln -s /lib/modules/quorate/bin/busybox /usr/local/sbin/modprobe
for module in kvm-amd vhost_vsock crc32c_generic btrfs; do modprobe $module; done
mkfs.btrfs -q /dev/vdc
mount -t btrfs -o nodatacow /dev/vdc /mnt
node-init &
incus admin waitready
incus config set core.https_address=127.0.0.1:${port}
incus storage create local btrfs source=/mnt
for n in 1 2 3; do incus network create lab$n ipv4.address=none ipv6.address=none bridge.mtu=1450; done
incus cluster enable host-1
incus config set core.https_address=10.0.2.15:${port} cluster.offline_threshold=600
# Only then does it listen on both addresses.
sv -w 60 restart incus
incus admin waitready
ip address add 10.99.0.1/24 dev lab1
incus project create tests -c restricted=true -c restricted.cluster.target=allow -c restricted.networks.access=lab1,lab2,lab3 -c user.time-factor=10
incus profile device add default root disk path=/ pool=local --project tests
echo "token $(incus config trust add tests --restricted --projects tests --quiet) end"
wait`;

/**
 * An Incus cluster of one host that can run one virtual machine (with two, the emulator crashes). The host's address in
 * the first lab network is 10.99.0.1.
 */
export interface MachineHost {
  readonly token: string;
  close(): Promise<void>;
}

/**
 * Boots an Incus host for tests of labs in virtual machines. The host is itself an emulated machine, and only its API
 * is reachable, on a loopback port. QEMU runs in a container of the host's image, so that its version is the same
 * everywhere.
 */
export async function openMachineHost(): Promise<MachineHost> {
  const image = await ensureHostImage(new AbortController().signal);
  const port = await freePort();
  const name = `quorate-test-host-${port}`;
  const settings = Object.entries({
    hostname: 'host-1',
    addresses: '10.0.2.15/24',
    environment: 'export HOME=/root PATH=/usr/libexec/incus:/usr/local/sbin:/usr/sbin:/usr/bin; directory=/',
    command: `${formatShellLine(['sh', '-exc', setUp(port)])} </dev/null`,
  }).map(([key, value]) => `${key}=${formatShellLine([value])}\n`);
  const qemu = [
    ...['qemu-system-x86_64', '-nodefaults', '-display', 'none', '-no-reboot', '-serial', 'stdio'],
    ...['-machine', 'q35', '-accel', 'tcg', '-cpu', cpu, '-m', '4096', '-smp', '2'],
    ...['-kernel', '/kit/vmlinuz', '-initrd', '/kit/boot.cpio', '-append', kernelCommandLine],
    ...['-fw_cfg', 'name=opt/quorate/node,file=/settings'],
    ...['-drive', 'if=virtio,snapshot=on,file=/image/disk.qcow2'],
    ...['-drive', 'if=virtio,format=raw,readonly=on,file=/kit/kit.img'],
    ...['-drive', 'if=virtio,format=raw,cache=unsafe,file=/pool'],
    ...['-device', 'virtio-rng-pci', '-device', 'virtio-serial-pci'],
    // The guest's boot kit needs the serial port for its agent, although nothing connects to it.
    ...['-chardev', 'socket,id=agent,path=/agent,server=on,wait=off'],
    ...['-device', 'virtserialport,chardev=agent,name=quorate.agent'],
    ...['-nic', `user,model=virtio-net-pci,restrict=on,hostfwd=tcp:127.0.0.1:${port}-10.0.2.15:${port}`],
  ];
  await docker(
    ...['run', '--detach', '--name', name, '--cap-drop', 'ALL', '--cap-add', 'DAC_OVERRIDE', '--network', 'host'],
    ...[
      '--volume',
      `${getBootKitFolder(folders)}:/kit:ro`,
      '--volume',
      `${getImageDiskFolder(folders, image)}:/image:ro`,
    ],
    ...[
      image,
      'sh',
      '-ec',
      'echo "$0" >/settings; truncate -s 16G /pool; exec timeout 2h "$@"',
      settings.join(''),
      ...qemu,
    ],
  );
  const close = async () => void (await docker('rm', '--force', name));
  let log = '';
  const readToken = async () => {
    log = Object.values(await docker('logs', name)).join('');
    if (/Power down|Kernel panic|^qemu-system/m.test(log)) throw new Error(`The host has ended.\n${log}`);
    return /^token (\S+) end/m.exec(log)?.[1] ?? null;
  };
  try {
    const token = JSON.parse(atob(await until(readToken, () => log, 600_000))) as object;
    return { token: btoa(JSON.stringify({ ...token, addresses: [`127.0.0.1:${port}`] })), close };
  } catch (error) {
    await close();
    throw error;
  }
}

/**
 * Builds the host's image and disk if they are missing: the Incus node image plus the packages for virtual machines.
 * @returns the image's tag
 */
async function ensureHostImage(signal: AbortSignal): Promise<string> {
  const engine = await openEngine();
  try {
    const images = new Images({ engine, imagesFolder: join(packageRoot, 'resources', 'images') });
    const parent = await images.ensure('incus', () => undefined, signal);
    const tag = parent.replace('incus', 'test-host');
    const text = `FROM ${parent}\nRUN apt-get update && apt-get install -y --no-install-recommends ${packages} && apt-get clean\n`;
    const tar = Readable.from([await packTar([{ path: 'Dockerfile', content: Buffer.from(text), mode: 0o644 }])]);
    if (!(await engine.images.exists(tag))) await engine.images.build({ tag, tar }, () => undefined, signal);
    await ensureImageDisk(engine.images, folders, tag, signal);
    return tag;
  } finally {
    engine.close();
  }
}

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return port;
}
