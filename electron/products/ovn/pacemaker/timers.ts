import type { LabRequest } from '../../../../shared/model/request.ts';
import { nodeCommand } from '../../../core/recipes/commands.ts';
import { parseTimerMs, type ProductTimer } from '../../../core/recipes/timers.ts';
import { balancerNode, hasBalancer } from './balancer.ts';
import { ovndbResource, virtualIpResource } from './commands.ts';

/** The default is that of corosync.conf(5) in Corosync 3.1. */
const tokenTimer: ProductTimer = {
  name: 'token of Corosync',
  defaultMs: 3000,
  setting: 'token',
  restoreCommand: 'pcs cluster config update totem token=3000',
  read: async ({ operator, node }) => {
    const keys = await operator.run(nodeCommand(node, 'corosync-cmapctl', 'totem.'));
    return Number(/^totem\.token \(\w+\) = (\d+)$/m.exec(keys)?.[1] ?? tokenTimer.defaultMs);
  },
};

/** The default is that in the metadata of pacemaker-controld 2.1. */
const deadtimeTimer: ProductTimer = {
  name: 'dc-deadtime',
  defaultMs: 20_000,
  restoreCommand: 'pcs property set dc-deadtime=20s',
  read: async ({ operator, node }) => {
    const query = ['--type', 'crm_config', '--name', 'dc-deadtime', '--query', '--quiet', '--default', '20s'];
    return parseTimerMs(await operator.run(nodeCommand(node, 'crm_attribute', ...query)), 's');
  },
};

/** Pacemaker has no default for monitors, so the intervals in OVN's documentation count as such. */
function buildMonitorTimer(
  resource: string,
  setting: string,
  defaultSeconds: number,
  isPromoted = false,
): ProductTimer {
  const hasRole = "(@role='Promoted' or @role='Master')";
  const xpath = `//primitive[@id='${resource}']//op[@name='monitor' and ${isPromoted ? hasRole : `not${hasRole}`}]`;
  return {
    name: `monitor interval of ${isPromoted ? 'the promoted ' : ''}${resource}`,
    defaultMs: defaultSeconds * 1000,
    setting,
    read: async ({ operator, node }) => {
      const operation = await operator.run(nodeCommand(node, 'cibadmin', '--query', '--xpath', xpath));
      return parseTimerMs(/ interval="([^"]*)"/.exec(operation)?.[1] ?? '', 's');
    },
  };
}

const haproxyConfigFile = '/etc/haproxy/haproxy.cfg';

/** `inter` defaults to 2000 ms, and the other two intervals to `inter` (HAProxy's configuration manual, 5.2). */
const haproxyTimers = ['inter', 'fastinter', 'downinter'].map((name): ProductTimer => ({
  name: `${name} of HAProxy`,
  defaultMs: 2000,
  scope: { node: balancerNode },
  restoreCommand: `sed -Ei 's/ ((fast|down)?inter|fall|rise) [0-9a-z]+//g' ${haproxyConfigFile} && systemctl reload haproxy`,
  read: async ({ operator, node }) => {
    const config = (await operator.readFile(node, haproxyConfigFile))?.replaceAll(/#.*/g, '');
    // The option of a server comes after that of `default-server`, and overrides it.
    const findLast = (option: string) => config?.match(new RegExp(`(?<=\\s${option}\\s+)\\S+`, 'g'))?.at(-1);
    return config === undefined ? null : parseTimerMs(findLast(name) ?? findLast('inter') ?? '2000');
  },
}));

/** Lists the timers by which a Pacemaker lab notices a failure. */
export const listPacemakerTimers = (request: LabRequest): readonly ProductTimer[] => [
  tokenTimer,
  deadtimeTimer,
  buildMonitorTimer(ovndbResource, 'monitorInterval', 10),
  buildMonitorTimer(ovndbResource, 'monitorPromoted', 15, /* isPromoted */ true),
  ...(hasBalancer(request) ? haproxyTimers : [buildMonitorTimer(virtualIpResource, 'monitorAddress', 30)]),
];
