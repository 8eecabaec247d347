import { LabError } from '../../../shared/errors.ts';
import type { LabConfig } from '../../../shared/model/request.ts';
import { ErrorCollector } from '../../lib/error-collector.ts';
import { findFounder } from '../../core/recipes/by-hand.ts';
import { commandsStep, nodeCommand } from '../../core/recipes/commands.ts';
import { explainRefusedConfig, findReservedParameter, type RecipeConfig } from '../../core/recipes/config.ts';
import { listNodesToDeploy } from '../../core/recipes/lab-objects.ts';
import type { LabContext } from '../../core/recipes/lab.ts';
import { guided, onlyByProbe } from '../../core/steps/guide.ts';
import type { NodeCommand, Step } from '../../core/steps/step.ts';
import { hasNoLeader } from './health.ts';

/** A parameter is named by its column and its key, as in OVN's manuals and in the arguments of its clients. */
const parameterPattern = /^(options|external[_-]ids):([\w-]+)$/;

type Column = 'options' | 'external_ids';
type Entries = readonly (readonly [name: string, value: string])[];

/** Whether a key of `config` names one of the two columns in which OVN has its parameters. */
export const isOvnParameter = (key: string): boolean => /^(?:options|external[_-]ids):/.test(key);

/** Lists a lab's parameters in one column, without the column's name. */
export const listOvnParameters = (config: LabConfig | undefined, column: Column): Entries =>
  Object.entries(config ?? {}).flatMap(([key, value]) => {
    const [, written, name = ''] = parameterPattern.exec(key) ?? [];
    return written?.replace('-', '_') === column ? [[name, value] as const] : [];
  });

const reserved = [
  { pattern: 'external_ids:ovn-bridge-datapath-type', setting: 'datapath' },
  // These identify a chassis, connect it, or must differ between chassis.
  ...['system-id', 'hostname', 'ovn-remote', 'ovn-nb', 'ovn-bridge', 'ovn-bridge-remote', 'ovn-encap-type']
    .concat('ovn-encap-ip*', 'ovn-chassis-mac-mappings')
    .map((name) => ({ pattern: `external_ids:${name}`, setting: null })),
  // ovn-northd overwrites these.
  ...['max_tunid', 'northd_internal_version'].map((name) => ({ pattern: `options:${name}`, setting: null })),
];

/**
 * The formats of values, by the names of ovn-nb(5) and ovn-controller(8) of OVN 23.03 and 25.03. OVN silently uses the
 * default in place of a value that it cannot read, and its manuals declare most of them as strings.
 */
const valueFormats = [
  {
    name: /^(?:use_|ignore_|ic-route-(?:adv|learn))|_enable$|^(?:controller_event|default_acl_drop|vxlan_mode|always_tunnel)$|^ovn-(?:monitor-all|encap-(?:csum|df_default)|is-interconn|match-northd-version|enable-.*)$/,
    value: /^(?:true|false)$/,
    expected: '`true` or `false`',
  },
  {
    name: /interval|timeout|limit|^bfd-|^debug_drop_|-perc-|-wait-before-/,
    value: /^(?:0|[1-9]\d{0,8})$/,
    expected: 'a whole number without a unit',
  },
  { name: /^mac_prefix$/, value: /^[\da-f]{2}(?::[\da-f]{2}){2}$/i, expected: 'three bytes, such as `0a:00:00`' },
  { name: /^ovn-encap-tos$/, value: /^(?:\d{1,3}|inherit|none)$/, expected: 'a number, `inherit` or `none`' },
  {
    name: /-mappings?$/,
    value: /^[^:=,]+[:=][^:=,]+(?:,[^:=,]+[:=][^:=,]+)*$/,
    expected: 'a list of pairs, such as `physnet:br-ex`',
  },
];

function checkParameter(key: string, value: string, hasChassis: boolean): void {
  const refuse = (message: string, fix: string): never => {
    throw new LabError('input/invalid', message, { field: `config.${key}`, fix });
  };
  const [, column, name = ''] = parameterPattern.exec(key) ?? [];
  if (column === undefined)
    refuse(
      `${key} does not say where OVN has it.`,
      `Write \`options:NAME\` for NB_Global${hasChassis ? ', or `external_ids:NAME` for ovn-controller' : ''}.`,
    );
  if (column !== 'options' && !hasChassis)
    refuse(`This recipe runs no ovn-controller, which would read ${key}.`, 'Leave it out.');
  const format = valueFormats.find((one) => one.name.test(name));
  if (format !== undefined && !format.value.test(value))
    refuse(`OVN would ignore this value of ${key}.`, `Write ${format.expected}.`);
}

/**
 * Fails unless the node's manual page documents each of its arguments, and one of the programs that run here contains
 * the name. OVN stores any key without complaint. The second test refuses the options of ovn-ic, obsolete ones, and
 * those that a replaced program lacks.
 */
const checkNamesScript = String.raw`programs=$(type -aP ovn-northd ovn-controller ovn-nbctl)
for key; do
  name=${'${key#*:}'} page=ovn-nb.5 range='/^.SH "NB_Global TABLE/,/^.SH/'
  [[ $key == options:* ]] || page=ovn-controller.8 range='/^.SH "CONFIGURATION/,/^.SH "OVN SOUTHBOUND/'
  file=$(ls /usr/{local/,}share/man/man?/$page* 2>/dev/null | head -n 1)
  [ -n "$file" ] || { echo "The node has no manual page $page to look up $key in." >&2; exit 1; }
  zcat -f "$file" | sed -n "$range"p | sed 's/\\f[BRI]/ /g; s/\\//g; s/ : /:/' |
    grep -vE 'in the +(Port|Bridge|Interface) +table' | grep -qF " $key " ||
    { echo "The manual page $page of this node has no $key." >&2; exit 1; }
  grep -qaP "\Q$name\E\x00" $programs ||
    { echo "$page has $key, but neither ovn-northd nor ovn-controller of this node reads it." >&2; exit 1; }
done`;

const formatAssignments = (column: Column, entries: Entries) =>
  entries.map(([name, value]) => `${column}:${name}=${JSON.stringify(value)}`);

const escapeSecret = (value: string): string => JSON.stringify(value).slice(1, -1);

const buildVsctlCommand = (node: string, entries: Entries): NodeCommand =>
  nodeCommand(
    node,
    ...'ovs-vsctl --timeout=20 --retry --no-wait set open_vswitch .'.split(' '),
    ...formatAssignments('external_ids', entries),
  );

/** Plans the step that sets the options of NB_Global. It is guided, so that it is not lost in a lab formed by hand. */
function planGlobalOptions(lab: LabContext, config: LabConfig, programPrefix: string): readonly Step[] {
  const entries = listOvnParameters(config, 'options');
  if (entries.length === 0) return [];
  const northbound = (lab.byHand?.view ?? lab.view)?.databases.find(({ id }) => id === 'nb');
  // Without a leader, the clients of a node can only write if its own server is the active one.
  const [firstNode = ''] = listNodesToDeploy(lab);
  const node = findFounder(northbound, firstNode) ?? firstNode;
  const nbctl = (timeoutSeconds: number, verb: string) =>
    nodeCommand(
      node,
      `${programPrefix}ovn-nbctl`,
      `--timeout=${timeoutSeconds}`,
      verb,
      'NB_Global',
      '.',
      ...formatAssignments('options', entries),
    );
  const title = 'Set your options of NB_Global';
  const guide = {
    id: 'config:options',
    result: title,
    subject: node,
    title,
    explanation: 'The Northbound stores them for the whole cluster, and ovn-northd applies them at once.',
    probe: nbctl(1, 'wait-until'),
    isDone: onlyByProbe,
  };
  return [
    commandsStep(guide.id, title, [guided(guide, [{ ...nbctl(30, 'set'), escapeSecret }])], {
      isTemporaryRefusal: hasNoLeader,
    }),
  ];
}

/** How the OVN recipes differ in their `config`. */
export interface OvnConfigOptions {
  /** Builds the command that sets `external_ids` before ovn-controller starts. Null if the nodes are no chassis. */
  readonly buildChassisCommand?: ((node: string, entries: Entries) => NodeCommand) | null;
  /** The prefix of OVN's program names, e.g. `microovn.` */
  readonly programPrefix?: string;
}

/** Describes the key `config` for OVN: the `options` of NB_Global, and the `external_ids` of ovn-controller. */
export function describeOvnConfig({
  buildChassisCommand = buildVsctlCommand,
  programPrefix = '',
}: OvnConfigOptions = {}): RecipeConfig {
  const hasChassis = buildChassisCommand !== null;
  return {
    about: `\`options:NAME\` of NB_Global (ovn-nb(5))${hasChassis ? ', and `external_ids:NAME` of every ovn-controller (ovn-controller(8))' : ''}`,
    example: 'options:northd_probe_interval=10000',
    findReserved: (key) => findReservedParameter(reserved, key),
    check(config) {
      const errors = new ErrorCollector();
      for (const [key, value] of Object.entries(config))
        errors.attempt(() => checkParameter(key, value, hasChassis), undefined);
      errors.throwIfAny();
    },
    buildNodeCommands(node, config) {
      const keys = Object.keys(config).map((key) => key.replace(/^external-ids/, 'external_ids'));
      const entries = listOvnParameters(config, 'external_ids');
      return [
        {
          ...nodeCommand(node, 'bash', '-s', ...keys),
          stdin: [checkNamesScript],
          explainFailure: explainRefusedConfig(node),
        },
        ...(entries.length > 0 && hasChassis ? [{ ...buildChassisCommand(node, entries), escapeSecret }] : []),
      ];
    },
    planClusterSteps: (lab, config) => planGlobalOptions(lab, config, programPrefix),
  };
}
