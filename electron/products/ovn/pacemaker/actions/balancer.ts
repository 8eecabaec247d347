import { actionField, LabError } from '../../../../../shared/errors.ts';
import type { LabView } from '../../../../../shared/model/lab.ts';
import { listed } from '../../../../../shared/text/sentences.ts';
import type { NodeCommand, Step } from '../../../../core/steps/step.ts';
import type { OvnSubnets } from '../../info.ts';
import type { ActionRequest } from '../../../../core/recipes/lab.ts';
import type { RecipeAction } from '../../../../core/recipes/recipe.ts';
import { commandsStep, on } from '../../../../core/recipes/commands.ts';
import {
  backends,
  configureStep,
  hasBalancer,
  membersOf,
  plainCheck,
  refuseWithoutBalancer,
  transactCheck,
} from '../balancer.ts';
import { masterIp, remotes } from '../commands.ts';
import { promotedIn, missingPromotion } from '../health.ts';
import type { ServerCheck } from '../haproxy-config.ts';
import { settingsOf } from '../settings.ts';
import { settled, controlNode } from './members.ts';

const where = { setting: 'address', is: 'haproxy' } as const;

/** Show why a load balancer must check for the active server, by replacing its check with a weaker one. */
export const balancerActions: readonly RecipeAction[] = [
  {
    info: {
      id: 'plain-check',
      title: plainCheck,
      help: 'The documentation of OVN says that backups do not listen, so a check that only connects would be enough. But backups that were started before any server was promoted do listen: HAProxy considers all of them active, and writes to a backup are refused.',
      group: 'Load balancer',
      on: 'lab',
      parameters: [],
      where,
      loses: `Writes that reach a backup are refused until "${transactCheck}" runs.`,
    },
    check: refuseVip,
    plan: (asked) => [
      configure(asked, 'Let HAProxy use every server that accepts connections', 'connect'),
      settled(
        controlNode(asked),
        'Wait until HAProxy has checked every server',
        (now) => unchecked(now, membersIn(asked)),
        (now) => tellsChecks(now, membersIn(asked)),
      ),
      commandsStep('writes', 'Write six times', [sixWrites(asked)], {
        note: 'Each write has its own connection. HAProxy uses the servers in turn.',
      }),
    ],
  },
  {
    info: {
      id: 'transact-check',
      title: transactCheck,
      help: `Reverts "${plainCheck}". HAProxy sends each server a delete that matches nothing: the active one returns 0, a backup refuses.`,
      group: 'Load balancer',
      on: 'lab',
      parameters: [],
      where,
    },
    check: refuseVip,
    plan: (asked) => [
      configure(asked, 'Let HAProxy send every server a delete that matches nothing', 'transact'),
      settled(
        controlNode(asked),
        'Wait until HAProxy only sends clients to the promoted server',
        (now) => missingPromotion(now) ?? unanswered(now),
        (now) => `${promotedIn(now).join()} is promoted, and UP`,
      ),
      commandsStep('writes', 'Write six times', [sixWrites(asked)]),
    ],
  },
];

/** @throws LabError 'input/invalid' for a lab without a load balancer */
function refuseVip({ request }: Pick<ActionRequest, 'request'>): void {
  if (hasBalancer(request)) return;
  throw new LabError('input/invalid', `${request.name} has no load balancer, because IPaddr2 moves its address.`, {
    field: actionField,
    fix: 'Deploy a lab with address=haproxy.',
  });
}

const subnetsOf = ({ subnets }: ActionRequest): OvnSubnets => ({ mgmt: '', underlay: '', ...subnets });

const membersIn = (lab: ActionRequest): readonly string[] =>
  membersOf(lab.found)
    .nodes.map(({ node }) => node)
    .toSorted();

function configure(asked: ActionRequest, title: string, check: ServerCheck): Step {
  refuseWithoutBalancer(asked.request, asked.found);
  return configureStep(title, membersIn(asked), subnetsOf(asked), settingsOf(asked.request), { check, reload: true });
}

const northbound = backends[0]?.name;
const backendIn = ({ entities }: LabView) =>
  entities?.entities.find(({ kind, name }) => kind === 'backend' && name === northbound);

const serversUp = (view: LabView): readonly string[] => (backendIn(view)?.on ?? []).map(({ node }) => node);

const serverIn = (view: LabView, node: string) =>
  backendIn(view)?.facts.find(({ id, parts }) => id === 'server' && parts?.['node'] === node);

const factOf = (view: LabView, node: string): string => serverIn(view, node)?.value ?? 'not known';

/** Result of the last check of a server, e.g. `L4CON`. Before the first check, its status in HAProxy. */
const checkOf = (view: LabView, node: string): string => serverIn(view, node)?.parts?.['check'] ?? factOf(view, node);

/** The servers that are UP according to checks that only connect, with the result of each check. */
function tellsChecks(view: LabView, nodes: readonly string[]): string {
  const [up, promoted] = [serversUp(view), promotedIn(view)];
  const checks = nodes.map((node) => `${node} ${checkOf(view, node)}`).join(', ');
  if (up.length <= 1) return `${up.length === 0 ? 'none' : `only ${up.join()}`} is UP: ${checks}`;
  return `${listed(up)} are UP, and ${promoted.length === 0 ? 'none' : listed(promoted)} is promoted: ${checks}`;
}

/**
 * Null if the last check of every server only connected (`L4OK`, `L4CON`, `L4TOUT`), and no server is about to go down
 * (`UP 1/2`).
 */
function unchecked(view: LabView, nodes: readonly string[]): string | null {
  const other = nodes.filter(
    (node) => !checkOf(view, node).startsWith('L4') || serverIn(view, node)?.parts?.['status']?.startsWith('UP 1/'),
  );
  return other.length === 0 ? null : other.map((node) => `${node}: ${factOf(view, node)}`).join('; ');
}

/** Null if the promoted server passed its last check. Other members do not matter. */
function unanswered(view: LabView): string | null {
  const [node = ''] = promotedIn(view);
  return checkOf(view, node) === 'L7OK' ? null : `${node}: ${factOf(view, node)}`;
}

/**
 * Writes a value to the Northbound six times, then removes it on the active server. The address is passed as an
 * argument, not as part of the script.
 */
function sixWrites(asked: ActionRequest): readonly NodeCommand[] {
  const { nb } = remotes(masterIp(subnetsOf(asked), settingsOf(asked.request)), settingsOf(asked.request));
  const loop =
    'for i in 1 2 3 4 5 6; do ovn-nbctl --db="$1" --timeout=5 set NB_Global . external_ids:check=$i && echo "$i written" || echo "$i refused"; done';
  const by = controlNode(asked);
  const active = asked.view === null ? by : (promotedIn(asked.view)[0] ?? by);
  const own = '--db=unix:/var/run/ovn/ovnnb_db.sock --timeout=5 remove NB_Global . external_ids check'.split(' ');
  return [on(by, 'sh', '-c', loop, 'sh', nb), on(active, 'ovn-nbctl', ...own)];
}
