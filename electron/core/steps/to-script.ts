import { formatShellLine } from '../../../shared/text/shell-line.ts';
import { assertNever, LabError } from '../../../shared/errors.ts';
import { formatSecretMarker, listMissingSecrets } from '../../../shared/model/secret-markers.ts';
import type { ScriptCommandLines } from '../../engines/traits.ts';
import { formatCommandParts, toShellVariableName } from './command-line.ts';
import { readPlannedRequest } from './labelled-request.ts';
import { listUsedSecrets } from './lab-secrets.ts';
import { listLedgerCommands } from './ledger.ts';
import type { NodeCommand, Step } from './step.ts';

/** What an exported script needs besides the steps. */
export interface ScriptOptions {
  readonly lab: string;
  readonly engineCommands: ScriptCommandLines;
  /** What the script does, for the comment at its start. */
  readonly title: string;
}

/**
 * Exports a plan as a POSIX shell script, for a machine that has the engine and the node image. Captured values become
 * shell variables, and waits become commands that wait. Chains run one after the other, which is slower but easier to
 * follow.
 */
export function formatPlanAsScript(steps: readonly Step[], options: ScriptOptions): string {
  const hasVolumes = steps.some(
    (step) =>
      step.kind === 'nodes' &&
      step.nodes.some(({ volumes = [], sharedVolume }) => volumes.length > 0 || sharedVolume !== undefined),
  );
  const header = [
    '#!/bin/sh',
    `# ${options.title}`,
    '# To remove the lab:',
    ...options.engineCommands.removeLab(options.lab, hasVolumes).map((line) => `#   ${line}`),
    'set -eu',
  ];
  const body = steps.flatMap((step) => ['', `# ${step.title}`, ...formatNote(step), ...formatStep(step, options)]);
  return [...header, ...formatSecretsGuard(steps), ...body, ''].join('\n');
}

/** Formats the line that ends a script with markers, which would otherwise use a marker as a password. */
function formatSecretsGuard(steps: readonly Step[]): readonly string[] {
  const labNames = listMissingSecrets(readPlannedRequest(steps));
  const markers = listUsedSecrets(steps).flatMap((name) => (labNames.includes(name) ? formatSecretMarker(name) : []));
  const advice = `Replace each ${markers.join(' and ')} in this script with its value, except in labels, and delete this line.`;
  return markers.length === 0 ? [] : [`echo ${formatShellLine([advice])} >&2; exit 1`];
}

/** Formats the step's note as comment lines. */
function formatNote({ note }: Step): readonly string[] {
  return note === undefined ? [] : note.split('\n').map((line) => `# ${line}`);
}

/**
 * Formats the shell lines of one step.
 * @throws LabError for a `procedure` step
 */
function formatStep(step: Step, options: ScriptOptions): readonly string[] {
  const { engineCommands, lab } = options;
  switch (step.kind) {
    case 'image':
      return [
        `${engineCommands.findImage(step.tag, step.vm)} >/dev/null 2>&1 || {`,
        `  echo ${formatShellLine([`The image ${step.tag} is missing. Deploy this recipe once with Quorate${step.hasLayer ? ' and the same packages and layer' : ''}, or load the image with \`${engineCommands.loadImage}\`.`])} >&2`,
        '  exit 1',
        '}',
      ];
    case 'nodes':
      return [
        ...step.nodes.flatMap((node) => engineCommands.createNode(node)),
        engineCommands.startAll(step.nodes.map((node) => node.name)),
      ];
    case 'commands':
      return step.chains.flat().map((command) => formatExec(command, options));
    case 'wait':
      return step.exportedCommands.map((command) => formatExec(command, options));
    case 'procedure':
      throw new LabError('internal', `The step "${step.title}" cannot be part of a script.`);
    case 'copy':
    case 'networks':
    case 'work':
    case 'node':
    case 'power-cut':
    case 'remove-nodes':
    case 'remove-networks':
    case 'remove-volumes':
      return listLedgerCommands(step, engineCommands, lab).map(({ line }) => line);
    default:
      return assertNever(step);
  }
}

/**
 * Formats one command in a node, with its here-document. A failure ends the script (`set -e`). There are two special
 * cases:
 * - A command that is expected to fail (`expectsFailure`) ends the script if it succeeds.
 * - Captured output is assigned to a variable. If only its last line is wanted, a separate command extracts that line,
 *   because a pipe would hide the exit code.
 */
function formatExec(command: NodeCommand, { engineCommands, lab }: ScriptOptions): string {
  const { commandLine, hereDocument } = formatCommandParts(command);
  const readsStdin = hereDocument !== null;
  const execPrefix = engineCommands.execPrefix(`${lab}-${command.node}`, readsStdin);
  const line = `${execPrefix} ${commandLine}`;
  const stdinSuffix = readsStdin ? `\n${hereDocument}` : '';
  if (command.expectsFailure === true) {
    const message = formatShellLine([`Expected failure, but it succeeded: ${command.words.join(' ')}`]);
    return `# This command is expected to fail:\nif ${line}; then echo ${message} >&2; exit 1; fi${stdinSuffix}`;
  }
  if (command.capture === undefined) return `${line}${stdinSuffix}`;
  const variable = toShellVariableName(command.capture.name);
  // The delimiter of a here-document must be alone on its line, so the `)` then goes on the next one.
  const closingParenthesis = readsStdin ? '\n)' : ')';
  const assignment = `${variable}=$(${line}${stdinSuffix}${closingParenthesis}`;
  if (command.capture.lastLineOnly !== true) return assignment;
  return `${assignment}\n${variable}=$(printf '%s\\n' "$${variable}" | tail -n 1)`;
}
