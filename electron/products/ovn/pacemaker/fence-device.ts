import type { LabView } from '../../../../shared/model/lab.ts';
import { commandsStep } from '../../../core/recipes/commands.ts';
import type { Step } from '../../../core/steps/step.ts';
import { ovndbResource, pcs, buildCibProbe } from './commands.ts';
import { guided, onlyByProbe } from '../../../core/steps/guide.ts';

/** The fence agent for the lab's power switch (`resources/images/pacemaker/node/usr/sbin/fence_lab`). */
export const fenceAgent = 'fence_lab';
/** The name of the fence device that a deploy creates. */
export const fenceDevice = 'power-switch';
/** The folder that the nodes of a lab with fencing share. It stands for their power switch. */
export const powerSwitchFolder = '/var/lib/power-switch';

/** Whether the lab's cluster has the fence device that a deploy creates. The view lists resources as its entities. */
export const hasFenceDevice = (view: LabView | null): boolean =>
  view?.entities?.entities.some(({ name }) => name === fenceDevice) === true;

/**
 * Plans the steps that create the fence device and turn fencing on (pcs 0.11, Pacemaker 2.1). All nodes must be online
 * before, because Pacemaker fences a node that it has never seen.
 */
export function planFencingSteps(executingNode: string, view: LabView | null): readonly Step[] {
  const describe = (id: string, title: string, explanation: string, xpath: string) => {
    const probe = buildCibProbe(executingNode, xpath);
    return { id, result: 'Set up fencing', subject: executingNode, title, explanation, probe, isDone: onlyByProbe };
  };
  const deviceGuide = describe(
    'fence-device',
    'Create the fence device',
    'With it, Pacemaker can turn off a node that it has lost contact with.',
    "//primitive[@class='stonith']",
  );
  const fencingGuide = describe(
    'fencing',
    'Turn fencing on',
    'From now on, Pacemaker only promotes a backup once the old active node is off.',
    "/cib[not(.//nvpair[@name='stonith-enabled' and @value='false'])]",
  );
  const createDeviceStep = commandsStep(
    'fence-device',
    'Create the fence device',
    [guided(deviceGuide, [pcs(executingNode, `stonith create ${fenceDevice} ${fenceAgent} op monitor interval=60s`)])],
    {
      note: `${fenceAgent} stands in for an agent such as fence_ipmilan. It operates a power switch that the nodes reach without the network.`,
    },
  );
  return [
    ...(hasFenceDevice(view) ? [] : [createDeviceStep]),
    commandsStep(
      'fencing',
      'Turn fencing on',
      [
        guided(fencingGuide, [
          pcs(executingNode, `resource meta ${ovndbResource} priority=1`),
          pcs(
            executingNode,
            'property set stonith-enabled=true stonith-action=off priority-fencing-delay=5s dc-deadtime=20s',
          ),
        ]),
      ],
      {
        note: 'The switch cannot turn a node on, so the action is off. If two sides without a majority fence each other, the delay lets the promoted one win. The nodes wait the usual 20 s for a DC again, so that a node that starts late is not fenced.',
      },
    ),
  ];
}
