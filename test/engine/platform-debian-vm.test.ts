import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Diagnosis } from '../../shared/public/machine.ts';
import { expectQuorateSucceeds } from '../endurance/place-suite.ts';
import { runInGuest } from '../other-engines/debian-vm/debian-vm.ts';
import { describeOnOtherEngine } from '../other-engines/describe-on.ts';
import { testLabLifecycle } from '../other-engines/lab-life.ts';
import { quorate, quorateJson, startQuorate } from './quorate.ts';
import { getRowCommands, retryInNode } from './recipe-rows.ts';

const bytesPerMiB = 1024 * 1024;

/** Lets a container's processes receive signals from the engine, but not send any. */
const profileWithoutSignals =
  'profile docker-default flags=(attach_disconnected,mediate_deleted) { file, network, capability, signal receive, }';

await describeOnOtherEngine('debian-vm', ['ovn', 'net'], (other) => {
  /** Returns the output of a script in the guest, which must succeed. */
  async function inGuest(script: string): Promise<string> {
    const { exitCode, output } = await runInGuest(other().machine, script);
    expect(exitCode, `${script}\n${output}`).toBe(0);
    return output;
  }

  /** Lists what Docker has created in the guest, apart from node images. */
  const listGuestObjects = () =>
    inGuest(`docker ps --all --quiet; docker volume ls --quiet; docker network ls --quiet --filter type=custom
      docker images --quiet --filter dangling=true
      find /sys/class/net -name 'br-*' -o -name 'veth*'; find /sys/fs/cgroup -name 'docker-*.scope'`);

  it('is Debian 13 with its own kernel, systemd, cgroup v2 and AppArmor', async () => {
    expect(await inGuest('cat /etc/debian_version')).toMatch(/^13\./);
    expect(await inGuest('uname --kernel-release')).toContain('deb13');
    expect(await inGuest('systemctl is-system-running --wait')).toBe('running');
    expect(await inGuest('stat --file-system --format %T /sys/fs/cgroup')).toBe('cgroup2fs');
    expect(await inGuest("docker info --format '{{.CgroupDriver}} {{.CgroupVersion}}'")).toBe('systemd 2');
    expect(await inGuest('cat /sys/kernel/security/apparmor/profiles')).toContain('docker-default (enforce)');
  });

  it('lacks no feature, according to doctor', async () => {
    const { engine, kernels } = await quorateJson<Diagnosis>('doctor');
    expect(engine).toMatchObject({ state: 'ready', version: other().version, appArmor: true });
    expect(engine.notes).toBeUndefined();
    expect(kernels.flatMap(({ nodeChecks, checks }) => [...(nodeChecks ?? []), ...(checks ?? [])])).toEqual(
      ['start', 'signal', 'tun', 'packet-socket', 'drop', 'delay', 'capture'].map((ability) => ({
        ability,
        works: true,
      })),
    );
  });

  // An emulated processor can be too busy for the default timer, and each election adds to its work.
  testLabLifecycle(other, 'ovn-raft', ['electionTimer=5000'], ['partition', 'snapshot'], (lab) => {
    const inNode = (script: string) => quorate('exec', lab, 'node-1', '--', 'sh', '-ec', script);
    const findNode = async () =>
      (await other().engine.list(lab)).nodes.find(({ node }) => node === 'node-1') ?? expect.fail('node-1 is gone.');

    it('runs every process of its nodes under docker-default, which has denied nothing', async () => {
      const labels = await inGuest(`for pid in $(cat /sys/fs/cgroup/system.slice/docker-*.scope/cgroup.procs); do
        echo "$(cat /proc/$pid/comm /proc/$pid/attr/apparmor/current 2>/dev/null)" | paste -s -d ' '; done`);
      // A process that has exited meanwhile has no label. runc gets the profile when it executes a node's command.
      const lines = labels.split('\n').filter((line) => line.includes(' ') && !line.startsWith('runc:'));
      expect(lines.filter((line) => line.startsWith('ovs-vswitchd '))).toHaveLength(3);
      expect(lines.filter((line) => !line.endsWith(' docker-default (enforce)'))).toEqual([]);
      expect((await inGuest('dmesg')).match(/apparmor="DENIED".*/g)).toBeNull();
    });

    it('measures the memory that a node uses, without the page cache', async () => {
      const { id } = await findNode();
      const measureGrowthMiB = async (path: string) => {
        const before = await other().engine.stats(id);
        expect(await inNode(`dd if=/dev/zero of=${path} bs=1M count=50 conv=fsync`)).toMatchObject({ exitCode: 0 });
        const after = await other().engine.stats(id);
        expect(await inNode(`rm ${path}`)).toMatchObject({ exitCode: 0 });
        return after.memoryMiB - before.memoryMiB;
      };
      // The node's own programs change the figure by a few MiB.
      expect(Math.abs((await measureGrowthMiB('/dev/shm/ballast')) - 50)).toBeLessThan(15);
      expect(Math.abs(await measureGrowthMiB('/var/tmp/ballast'))).toBeLessThan(15);
    });

    it('kills a program that exceeds the memory limit, and keeps its node running', async () => {
      const { memoryMiB: limitMiB } = await findNode();
      expect(Number((await inNode('cat /sys/fs/cgroup/memory.max')).stdout)).toBe(limitMiB * bytesPerMiB);
      expect(await inNode(`dd if=/dev/zero of=/dev/null bs=${limitMiB}M count=1`)).toMatchObject({ exitCode: 137 });
      expect((await inNode('cat /sys/fs/cgroup/memory.events')).stdout).toMatch(/^oom_kill [1-9]/m);
      expect(await findNode()).toMatchObject({ state: 'running' });
    });
  });

  describe('after the lab', () => {
    it('has no container, volume, network interface or cgroup left', async () => {
      expect(await listGuestObjects()).toBe('');
    });
  });

  describe('with a feature missing', () => {
    const lab = 'platforms-missing';
    const deployArgs = (recipe: string) => ['deploy', recipe, '--name', lab, '--nodes', '1'];
    const runWithPlainDocker = (script: string, options = '') =>
      runInGuest(
        other().machine,
        `docker run --rm --network none ${options} --entrypoint sh "$(docker images --quiet quorate/net)" -c '${script}'`,
      );

    async function diagnose(): Promise<{ exitCode: number; notes: Diagnosis['engine']['notes'] }> {
      const { exitCode, stdout } = await quorate('doctor', '--json');
      return { exitCode, notes: (JSON.parse(stdout) as Diagnosis).engine.notes };
    }

    async function expectWritableAndDestroy(recipe: string): Promise<void> {
      const { write, read } = getRowCommands(recipe);
      expect(await retryInNode(lab, 'node-1', `${write('written')} >/dev/null && ${read}`)).toContain('written');
      await expectQuorateSucceeds('destroy', lab, '--yes');
    }

    it('refuses labs while AppArmor denies signals, and deploys once it is repaired', async () => {
      // With a new state folder, this is the first deploy on the engine.
      const newState = { XDG_STATE_HOME: join(other().machine.slot, 'run', 'new-state') };
      const deploy = () => startQuorate(deployArgs('ovn-raft'), newState).ended;
      await inGuest(`echo '${profileWithoutSignals}' | apparmor_parser --replace --skip-cache`);
      try {
        const kill = await runWithPlainDocker('sleep 60 & kill $!');
        expect(kill).toEqual({ exitCode: 1, output: expect.stringContaining('kill: Permission denied') });
        expect(await inGuest('dmesg')).toMatch(/apparmor="DENIED" operation="signal".* profile="docker-default"/);

        // The usual state folder has a check that has passed, which doctor must not rely on.
        const { exitCode, notes } = await diagnose();
        const [message, fix] = [expect.stringMatching(/AppArmor .* signal/), expect.stringContaining('docker.io')];
        expect(notes).toMatchObject([{ message, fix, blocksLabs: true }]);
        expect(exitCode).toBe(1);

        const refused = await deploy();
        expect(refused).toMatchObject({ exitCode: 1, stderr: expect.stringContaining(notes?.[0]?.message ?? '') });
        expect(refused.stderr).toContain(notes?.[0]?.fix);
        expect(refused.stderr).not.toContain('Create the networks');
        expect(await listGuestObjects()).toBe('');
      } finally {
        // Docker loads its own profile again when it starts the next container.
        await inGuest('printf docker-default >/sys/kernel/security/apparmor/.remove');
      }
      const deployed = await deploy();
      expect(deployed.exitCode, deployed.stderr).toBe(0);
      await expectWritableAndDestroy('ovn-raft');
    });

    it('refuses only the recipes that need the tun device while its module cannot be loaded', async () => {
      await other().provideImages(['valkey']);
      await inGuest('modprobe --remove tun; echo "install tun /bin/false" >/etc/modprobe.d/no-tun.conf');
      onTestFinished(async () => void (await inGuest('rm /etc/modprobe.d/no-tun.conf')));
      const open = await runWithPlainDocker(': <>/dev/net/tun', '--device /dev/net/tun');
      expect(open.output).toContain('No such device');

      const { exitCode, notes } = await diagnose();
      const [message, fix] = [expect.stringContaining('/dev/net/tun'), expect.stringContaining('modprobe')];
      expect(notes).toMatchObject([{ message, fix }]);
      expect(exitCode).toBe(0);

      const refused = await quorate(...deployArgs('ovn-raft'));
      expect(refused).toMatchObject({ exitCode: 1, stderr: expect.stringContaining(notes?.[0]?.message ?? '') });
      expect(await listGuestObjects()).toBe('');

      await expectQuorateSucceeds(...deployArgs('valkey'), '--set', 'quorum=1');
      await expectWritableAndDestroy('valkey');
    });
  });
});
