import type { PreflightCheck } from '../../../../shared/model/engine.ts';
import type { EngineAbility, UnsupportedFeature } from '../../specs.ts';
import { findKernelUpdate, isOlderVersion, runOnEngineMachine, type EngineSystem, type SystemFix } from '../system.ts';
import { allowDevicesCommand, describeMissingLinkFaults, linkFaultKernels, snapFix } from '../system-problems.ts';

/** The first Docker whose AppArmor profile allows signals on the kernels of Ubuntu 26.04 (moby#54099). */
const dockerWithSignalFix = '29.10.1';

const noFix: SystemFix = { text: '', command: '' };

/** Turns the failures of a preflight check into unsupported features, each with the fix for the engine's system. */
export function explainPreflightFailures(
  checks: readonly PreflightCheck[],
  system: EngineSystem,
): readonly UnsupportedFeature[] {
  const works = (wanted: PreflightCheck['ability']) => checks.find(({ ability }) => ability === wanted)?.works;
  return checks.flatMap(({ ability, works: hasWorked, why = '' }) => {
    const explain = (missingAbilities: readonly EngineAbility[], message: string, { text, command }: SystemFix) => [
      {
        missingAbilities,
        message,
        why: `${text} The test container got "${why}".`.trim(),
        fix: command,
        isFromPreflight: true as const,
      },
    ];
    if (hasWorked) return [];
    switch (ability) {
      case 'start':
        return explain(['nodes'], `${system.title} does not let nodes start.`, system.isSnap ? snapFix : noFix);
      case 'signal':
        return works('unconfined-signal') === true
          ? explain(
              ['confined-signals'],
              'Most labs cannot run, because AppArmor does not let the processes in a node signal each other.',
              fixAppArmorProfile(system),
            )
          : explain(
              ['signals'],
              'Labs cannot run, because the processes in a node cannot signal each other.',
              system.hasAppArmor ? fixAppArmorProfile(system) : (findKernelUpdate(system) ?? noFix),
            );
      case 'tun':
        return explain(
          ['tun', 'delay'],
          'Nodes cannot use /dev/net/tun, which virtual switches and delayed links need.',
          fixTunDevice(system, why),
        );
      case 'drop':
      case 'delay':
        // Delays need the tun device and nftables too, and one cause gets one note.
        if (ability === 'delay' && (works('tun') === false || works('drop') === false)) return [];
        return explain(...describeMissingLinkFaults(ability), fixLinkFaults(system, linkFaultKernels[ability]));
      case 'capture':
        return explain(['capture'], 'Packets cannot be captured.', loadModules(system, 'af_packet'));
      default:
        return [];
    }
  });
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
  if (!/permission denied/i.test(error)) return loadModules(system, 'tun');
  return system.hasSelinux
    ? runOnEngineMachine(system, 'Let SELinux allow it.', allowDevicesCommand)
    : runOnEngineMachine(system, 'Give the device its usual mode.', 'sudo chmod 666 /dev/net/tun');
}

function fixLinkFaults(system: EngineSystem, minimumKernel: string): SystemFix {
  if (!isOlderVersion(system.kernel, minimumKernel))
    return loadModules(system, 'nf_tables sch_ingress cls_bpf act_mirred');
  const need = `They need Linux ${minimumKernel}, and the engine has ${system.kernel}.`;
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
    "Load the kernel's modules, or restart if the kernel was updated.",
    `sudo modprobe -a ${modules}`,
  );
