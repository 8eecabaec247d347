import type { LabView } from '../../../../shared/model/lab.ts';
import { listed, plural } from '../../../../shared/text/sentences.ts';
import { actionRemedy, quoted } from '../../../../shared/verdict/remedy.ts';
import type { Copies } from '../../../core/recipes/guard/copies.ts';
import { guardSteps } from '../../../core/recipes/guard/guard.ts';
import { fileIfReadable, type Consent } from '../../../core/recipes/losses.ts';
import { responds } from '../../../core/recipes/promote-by-hand.ts';
import type { Step } from '../../../core/steps/step.ts';
import { ovsdbCopies } from '../ovsdb-copies.ts';
import { clone, resource } from './commands.ts';
import { addressesIn, readCib, type Constraint } from './observe/cib.ts';

/**
 * The file in which Pacemaker stores its configuration, the CIB. Unlike `cibadmin`, it can be read even while Pacemaker
 * hangs.
 */
const cibFile = '/var/lib/pacemaker/cib/cib.xml';

/**
 * By how much the active server's promotion score exceeds a backup's. The agent gives the active server 10, and a
 * backup 5 as soon as it runs (ovndb-servers.ocf).
 */
const activeScoreLead = 5;

/**
 * Finds the location constraints that together make Pacemaker promote `node` instead of `active`. Returns none if their
 * scores do not suffice.
 * @param text the XML of the CIB
 */
export function constraintsFor(text: string, node: string, active: string): readonly Constraint[] {
  const cib = readCib(text);
  const moved = [clone, resource, ...addressesIn(cib, resource)];
  const relevantConstraints = cib.constraints.filter(({ resources }) => resources.some((id) => moved.includes(id)));
  const gains = relevantConstraints.map((constraint) => {
    const { score = 0, on } = constraint.location ?? {};
    // A rule that is not understood may hold for either node.
    const gain = on === undefined ? Math.abs(score) : score * (Number(on(node)) - Number(on(active)));
    return { constraint, gain };
  });
  const sum = gains.reduce((total, { gain }) => total + gain, 0);
  return sum < activeScoreLead ? [] : gains.filter(({ gain }) => gain > 0).map(({ constraint }) => constraint);
}

/**
 * Extends the OVSDB replica comparer with a check of Pacemaker's constraints. Pacemaker promotes the node that a
 * constraint prefers as soon as its servers run, before they have replicated anything, which erases the writes that the
 * node has missed.
 */
export const pacemakerCopies = (lab: string): Copies => ({
  ...ovsdbCopies,
  wasPromoted: async (operator, node) => {
    const text = await fileIfReadable(operator, node, cibFile);
    // The agent records the node that it has promoted in this property.
    return typeof text === 'string' && readCib(text).properties['OVN_REPL_INFO'] === node;
  },
  takesOver: async (operator, { source, keeper }) => {
    const text = await fileIfReadable(operator, source, cibFile);
    if (text === null) return null;
    if (text === undefined)
      return {
        what: `The constraints cannot be read on ${source}, so ${keeper} may be promoted before it has any new write`,
        instead: 'Try again.',
      };
    const constraints = constraintsFor(text, keeper, source);
    if (constraints.length === 0) return null;
    const ids = constraints.map(({ id }) => id);
    const removal = constraints.every(({ leftByMove }) => leftByMove)
      ? quoted(lab, actionRemedy('clear'))
      : quoted(lab, { do: 'type', node: source, command: `pcs constraint delete ${ids.join(' ')}` });
    return {
      what: `Because of the ${plural(ids.length, 'constraint', 'constraints')} ${listed(ids)}, Pacemaker would promote ${keeper} at once, and erase all that ${source} has acknowledged without it`,
      instead: `Remove ${plural(ids.length, 'it', 'them')} first: ${removal}.`,
    };
  },
});

/**
 * Returns the guard steps for a change after which Pacemaker starts the servers on these nodes. They refuse it if a
 * constraint would promote an outdated replica.
 */
export function returnSteps(view: LabView | null, nodes: readonly string[], consent: Consent): readonly Step[] {
  if (view === null) return [];
  const changes = view.databases
    .filter(({ promotedBy }) => promotedBy !== undefined)
    .flatMap((database) =>
      nodes.filter((node) => !responds(database, node)).map((node) => ({ does: 'start', database, node }) as const),
    );
  const title = 'Check that no constraint promotes an old copy';
  return guardSteps('constraints', { changes, copies: pacemakerCopies(view.name), consent }, title);
}
