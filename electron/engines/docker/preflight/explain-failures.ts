import type { PreflightCheck } from '../../../../shared/model/engine.ts';
import type { EngineAbility, UnsupportedFeature } from '../../specs.ts';
import { findKernelUpdate, isOlderVersion, runOnEngineMachine, type EngineSystem, type SystemFix } from '../system.ts';
import {
  allowDevicesCommand,
  linkFaultKernels,
  missingLinkFaults,
  snapFix,
  withFix,
  type MissingFeature,
} from '../system-problems.ts';

/** The first Docker whose AppArmor profile allows signals on the kernels of Ubuntu 26.04 (moby#54099). */
const dockerWithSignalFix = '29.10.1';

/** For a denial whose source is unknown. */
const restrictionsFix: SystemFix = {
  text: "Remove what restricts containers beyond the engine's defaults, such as a custom seccomp profile or runtime.",
  command: '',
};

/** Whether an error is EPERM or EACCES, in the words of strerror(3). */
const isDenial = (error: string) => /operation not permitted|permission denied/i.test(error);

type Ability = PreflightCheck['ability'];

/** Turns the failures of a preflight check into unsupported features, each with the fix for the engine's system. */
export function explainPreflightFailures(
  checks: readonly PreflightCheck[],
  system: EngineSystem,
): readonly UnsupportedFeature[] {
  const findCheck = (wanted: Ability) => checks.find(({ ability }) => ability === wanted);
  return checks.flatMap((check) => {
    const explanation = check.works ? null : explainFailure(check, findCheck, system);
    return explanation === null ? [] : [{ ...withFix(...explanation), detail: check.why ?? '', isFromPreflight: true }];
  });
}

/** Returns null for a failure that follows from another one, so that one cause gets one note. */
function explainFailure(
  { ability, why = '' }: PreflightCheck,
  findCheck: (ability: Ability) => PreflightCheck | undefined,
  system: EngineSystem,
): [MissingFeature, SystemFix] | null {
  const lacks = (message: string, ...missingAbilities: readonly EngineAbility[]) => ({ message, missingAbilities });
  const hasFailed = (other: Ability) => findCheck(other)?.works === false;
  switch (ability) {
    case 'start':
      return [lacks(`${system.title} does not let nodes start.`, 'nodes'), system.isSnap ? snapFix : restrictionsFix];
    case 'signal': {
      const cause = 'the processes in a node';
      if (findCheck('unconfined-signal')?.works === true)
        return [
          lacks(`Most labs cannot run, because AppArmor does not let ${cause} signal each other.`, 'confined-signals'),
          fixAppArmorProfile(system),
        ];
      return [
        lacks(`Labs cannot run, because ${cause} cannot signal each other.`, 'signals'),
        system.hasAppArmor && !hasFailed('unconfined-signal') ? fixAppArmorProfile(system) : restrictionsFix,
      ];
    }
    case 'unconfined-signal':
      return null;
    case 'tun':
      return [
        lacks('Nodes cannot use /dev/net/tun, which virtual switches and delayed links need.', 'tun', 'delay'),
        fixTunDevice(system, why),
      ];
    case 'packet-socket':
      return [
        {
          message: 'Nodes cannot open packet sockets, which virtual switches, link faults and captures need.',
          missingAbilities: ['net-raw', 'drop', 'delay', 'capture'],
        },
        isDenial(why) ? restrictionsFix : loadModules(system, 'af_packet'),
      ];
    case 'drop':
      return [missingLinkFaults.drop, fixLinkFaults(system, linkFaultKernels.drop)];
    case 'delay':
      if ((['tun', 'packet-socket', 'drop'] as const).some(hasFailed)) return null;
      return [missingLinkFaults.delay, fixLinkFaults(system, linkFaultKernels.delay)];
    case 'capture':
      if (hasFailed('packet-socket')) return null;
      return [lacks('Packets cannot be captured.', 'capture'), findKernelUpdate(system) ?? restrictionsFix];
  }
}

function fixAppArmorProfile(system: EngineSystem): SystemFix {
  const { kind, title, version, isDockerCe, operatingSystem } = system;
  const isKnownFault = kind === 'docker' && isOlderVersion(version, dockerWithSignalFix);
  // An engine does not replace a profile that the kernel has loaded already.
  const text = isKnownFault
    ? `Update Docker to ${dockerWithSignalFix} or later, from Docker's own packages if your distribution has none, and restart the computer.`
    : `Update ${title}, and restart the computer, which loads its AppArmor profile again.`;
  if (!/ubuntu|debian|mint|pop!_os/i.test(operatingSystem)) return { text, command: '' };
  const dockerPackage = isDockerCe ? 'docker-ce' : 'docker.io';
  const upgrade = `sudo apt-get install --only-upgrade ${kind === 'docker' ? dockerPackage : 'podman'}`;
  return runOnEngineMachine(system, text, `sudo apt-get update && ${upgrade}`);
}

function fixTunDevice(system: EngineSystem, error: string): SystemFix {
  if (!isDenial(error)) return loadModules(system, 'tun');
  // The mode of a file and SELinux give EACCES, whereas a cgroup or a missing capability gives EPERM.
  if (!/permission denied/i.test(error)) return restrictionsFix;
  return system.hasSelinux
    ? runOnEngineMachine(system, 'Let SELinux allow it.', allowDevicesCommand)
    : runOnEngineMachine(system, 'Give the device its usual mode.', 'sudo chmod 666 /dev/net/tun');
}

function fixLinkFaults(system: EngineSystem, minimumKernel: string): SystemFix {
  if (!isOlderVersion(system.kernel, minimumKernel))
    return loadModules(system, 'nf_tables sch_ingress cls_bpf act_mirred');
  const need = `That needs Linux ${minimumKernel}, and the engine has ${system.kernel}.`;
  const update = findKernelUpdate(system);
  if (update !== null) return { ...update, text: `${need} ${update.text}` };
  const text = `${need} Install a newer kernel, and restart.`;
  // Ubuntu 22.04 has Linux 5.15, and offers a newer one under this name.
  return system.operatingSystem.startsWith('Ubuntu 22.04')
    ? runOnEngineMachine(system, text, 'sudo apt-get install linux-generic-hwe-22.04')
    : { text, command: '' };
}

/** An update of the kernel removes the modules of the running one on some distributions, hence the restart. */
const loadModules = (system: EngineSystem, modules: string): SystemFix =>
  findKernelUpdate(system) ??
  runOnEngineMachine(
    system,
    'If the kernel was just updated, restart. Otherwise load what is missing, and add it to /etc/modules-load.d.',
    `sudo modprobe -a ${modules}`,
  );
