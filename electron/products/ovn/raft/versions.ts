import type { LabView } from '../../../../shared/model/lab.ts';
import type { Parameter } from '../../../../shared/model/request.ts';
import { listed, plural } from '../../../../shared/text/sentences.ts';
import { commandsStep, on } from '../../../core/recipes/commands.ts';
import type { ActionRequest, NodeActionRequest } from '../../../core/recipes/lab.ts';
import { refuseRestart, upgradedStep } from '../../../core/recipes/upgrade.ts';
import { isRelease, type Versions } from '../../../core/recipes/versions.ts';
import type { NodeCommand, Step } from '../../../core/steps/step.ts';
import { hasNoLeader } from '../health.ts';
import { clientSocket, databases, services } from './commands.ts';
import { hasServers } from './servers.ts';

const current = '25.03';
const pin = 'ovn-match-northd-version';

const programs = { central: 'ovn-northd', chassis: 'ovn-controller' } as const;
type Part = keyof typeof programs;

const packages: Readonly<Record<Part, readonly string[]>> = {
  central: ['ovn-central'],
  chassis: ['openvswitch-switch', 'ovn-host'],
};

const parameters: readonly Parameter[] = [
  {
    key: 'part',
    title: 'Part',
    help: 'A real site has them on different machines, and upgrades them one after the other.',
    type: 'choice',
    default: 'both',
    choices: [
      { value: 'both', title: 'both' },
      { value: 'central', title: 'central: the databases and ovn-northd' },
      { value: 'chassis', title: 'chassis: ovn-controller' },
    ],
  },
  {
    key: 'pin',
    title: 'Pin the older controllers',
    help: `With the part central: sets ${pin}, so that they keep their flows until they are upgraded.`,
    type: 'boolean',
    default: true,
  },
  {
    key: 'convert',
    title: 'Convert the schemas',
    help: 'The newer ovn-northd needs them, and an older server cannot read the conversion.',
    type: 'choice',
    default: 'last',
    choices: [
      { value: 'last', title: 'last: with the last server' },
      { value: 'now', title: 'now' },
      { value: 'no', title: 'no' },
    ],
  },
];

/** The nodes whose part is not known to be current. */
function olderIn({ view, request }: ActionRequest, part: Part): readonly string[] {
  const nodes = (view?.nodes ?? []).filter(({ name }) => part === 'chassis' || hasServers(request, name));
  return nodes.filter(({ versions }) => !isRelease(versions?.[programs[part]], current)).map(({ name }) => name);
}

const hasOldSchema = (view: LabView | null) =>
  view?.warnings.some(({ code }) => code === 'database/old-schema') === true;

/** What an upgrade with these settings does. */
function workOf(asked: NodeActionRequest) {
  const { node, settings, request } = asked;
  const wanted = (['central', 'chassis'] as const).filter((part) => ['both', part].includes(String(settings['part'])));
  const parts = wanted.filter((part) => olderIn(asked, part).includes(node));
  const others = (part: Part) => olderIn(asked, part).filter((one) => one !== node || !parts.includes(part));
  const [servers, controllers] = [others('central'), others('chassis')];
  const isCentral = wanted.includes('central') && hasServers(request, node);
  const converts =
    isCentral && (settings['convert'] === 'now' || (settings['convert'] === 'last' && servers.length === 0));
  const pins = settings['part'] === 'central' && settings['pin'] === true;
  return { parts, servers, controllers, isCentral, converts, pins };
}

/** Debian's packages of one node ask for the same version of each other, which the parts of a real site need not. */
const install = (node: string, parts: readonly Part[]): NodeCommand => {
  const files = ['openvswitch-common', 'ovn-common', ...parts.flatMap((part) => packages[part])];
  const options = parts.length === 1 ? ' --force-depends' : '';
  return on(
    node,
    'sh',
    '-c',
    `cd /var/cache/upgrade && dpkg --install${options} ${files.map((name) => `${name}_*.deb`).join(' ')}`,
  );
};

function steps(asked: NodeActionRequest): readonly Step[] {
  refuseRestart(asked);
  const { node, view } = asked;
  const { parts, controllers, converts, pins } = workOf(asked);
  const running = controllers.filter((one) =>
    view?.nodes.some(({ name, state }) => name === one && state === 'running'),
  );
  const restart: Readonly<Record<Part, Step>> = {
    central: commandsStep('central', `Restart the databases and ovn-northd of ${node}`, [
      [on(node, 'sv', '-w', '30', 'restart', ...services.servers, 'ovn-northd')],
    ]),
    chassis: commandsStep(
      'chassis',
      `Restart ovn-controller of ${node}`,
      [
        [
          on(node, 'ovs-vsctl', 'remove', 'open_vswitch', '.', 'external_ids', pin),
          on(node, 'sv', 'kill', 'ovn-controller'),
        ],
      ],
      { note: 'Its flows stay in place. ovs-vswitchd keeps the older version until the node restarts.' },
    ),
  };
  const pinning = running.map((one) => [on(one, 'ovs-vsctl', 'set', 'open_vswitch', '.', `external_ids:${pin}=true`)]);
  const conversion = databases.map((database) => [
    on(node, 'ovsdb-client', '--timeout=60', 'wait', clientSocket(database), database.name, 'connected'),
    on(
      node,
      'ovsdb-client',
      '--timeout=60',
      '--no-leader-only',
      'convert',
      clientSocket(database),
      `/usr/share/ovn/ovn-${database.id}.ovsschema`,
    ),
  ]);
  return [
    ...(pins && running.length > 0 ? [commandsStep('pin', 'Pin the older controllers to their version', pinning)] : []),
    ...(parts.length === 0
      ? []
      : [
          commandsStep('install', `Install OVN ${current} on ${node}`, [[install(node, parts)]], { timeout: 180_000 }),
          ...parts.map((part) => restart[part]),
          upgradedStep(
            asked,
            current,
            parts.map((part) => programs[part]),
          ),
        ]),
    ...(converts
      ? [
          commandsStep('convert', 'Convert the schemas', conversion, { timeout: 150_000, busy: hasNoLeader }),
          commandsStep(
            'sync',
            'Wait until ovn-northd works with them',
            [[on(node, 'ovn-nbctl', '--timeout=60', '--wait=sb', 'sync')]],
            {
              timeout: 90_000,
              busy: hasNoLeader,
            },
          ),
        ]
      : []),
  ];
}

function caution(asked: NodeActionRequest): string | null {
  const { servers, controllers, isCentral, converts, pins } = workOf(asked);
  if (converts && servers.length > 0)
    return `The older servers on ${listed(servers)} cannot read the conversion, and crash at each start until they are upgraded.`;
  if (isCentral && !converts && servers.length === 0)
    return 'Without the conversion, the newer ovn-northd cannot commit, so no change takes effect.';
  const left = controllers.filter((one) => !servers.includes(one));
  if (!isCentral || pins || left.length === 0) return null;
  return `OVN documents another order. The older ovn-controller on ${listed(left)} cannot parse some flows of the newer ovn-northd, so ${plural(left.length, 'its', 'their')} workloads can lose traffic. Upgrade the chassis first, or use the part central, which pins them.`;
}

/**
 * 23.03 to 25.03 skips a long-term release, for which OVN only supports its fail-safe order: pin the controllers,
 * upgrade the central part, then the controllers (OVN 25.03, "OVN Upgrades").
 */
export const versions: Versions = {
  product: 'OVN',
  previous: '23.03',
  current,
  other: { is: 'previous', image: 'ovn-previous' },
  help: "Installs Debian's newer packages, and restarts OVN's daemons. With the last server, it converts the schemas.",
  parameters,
  older: (asked) => [...new Set([...olderIn(asked, 'central'), ...olderIn(asked, 'chassis')])],
  isUnfinished: (asked) => hasOldSchema(asked.view) && workOf(asked).converts,
  caution,
  steps,
  order: (asked, older) => {
    const of = (part: Part) =>
      older.filter((node) => olderIn(asked, part).includes(node)).map((node) => ({ node, settings: { part } }));
    const server = asked.view?.nodes.find(({ name }) => hasServers(asked.request, name))?.name;
    const needsSchemas = of('central').length === 0 && hasOldSchema(asked.view) && server !== undefined;
    return [...(needsSchemas ? [{ node: server, settings: { part: 'central' } }] : of('central')), ...of('chassis')];
  },
  install: (node) => [install(node, ['central', 'chassis'])],
};
