import { parseAmount } from '../../../shared/amounts/parse-amount.ts';
import {
  applicationTimeoutRange,
  parseStopSignal,
  type ApplicationRequest,
} from '../../../shared/model/application.ts';
import { parseArguments } from '../../../shared/shell/parse-line.ts';
import { formatShellLine } from '../../../shared/text/shell-line.ts';
import { labWords } from '../words.ts';

const words = labWords.test.application;

/** What the user has typed about the application that runs during an experiment. */
export interface ApplicationForm {
  isEnabled: boolean;
  image: string;
  /** Words as in a shell. */
  command: string;
  ready: string;
  /** A duration, in seconds unless it has a unit. */
  timeout: string;
  folder: string;
  /** Words as in a shell, each `NAME=VALUE`. */
  variables: string;
  /** As `kill` takes it, e.g. `TERM`. */
  stopSignal: string;
  allowsMissedFaults: boolean;
}

/** The form before anything is typed. */
export const emptyApplicationForm: Readonly<ApplicationForm> = {
  isEnabled: false,
  image: '',
  command: '',
  ready: '',
  timeout: '',
  folder: '',
  variables: '',
  stopSignal: '',
  allowsMissedFaults: false,
};

const splitWords = (line: string) => (line.trim() === '' ? [] : parseArguments(line.trim()));

/** Returns the form that repeats a stored run. It keeps the typed fields only for the same application. */
export function fillApplicationForm(
  typed: ApplicationForm,
  { image, command }: Pick<ApplicationForm, 'image' | 'command'>,
): ApplicationForm {
  const isSameApplication =
    typed.image.trim() === image && formatShellLine(splitWords(typed.command) ?? []) === command;
  return { ...(isSameApplication ? typed : { ...emptyApplicationForm, image, command }), isEnabled: true };
}

/** The request of a form, or the errors of its fields. The request is also null while the image is missing. */
export interface ParsedApplicationForm {
  readonly request: ApplicationRequest | null;
  readonly errors: Readonly<Partial<Record<keyof ApplicationForm, string>>>;
}

/** Converts the form into a request. */
export function parseApplicationForm({
  image,
  command,
  ready,
  timeout,
  folder,
  variables,
  stopSignal: typedSignal,
  allowsMissedFaults,
}: ApplicationForm): ParsedApplicationForm {
  const [argv, assignments] = [splitWords(command), splitWords(variables)];
  const areAssignmentsValid = assignments?.every((text) => /^[^\s=]+=/.test(text)) === true;
  // The backend's working folder means nothing to the user of the app.
  const isFolderValid = /^(?:$|[/\\]|[A-Za-z]:[/\\])/.test(folder.trim());
  const limit = timeout.trim() === '' ? null : parseAmount(timeout, applicationTimeoutRange);
  const stopSignal = parseStopSignal(typedSignal);
  const errors = {
    ...(stopSignal === null && typedSignal.trim() !== '' && { stopSignal: words.badSignal }),
    ...(limit !== null && 'reason' in limit && { timeout: words.badTimeout(limit.reason) }),
    ...(argv === null && { command: words.needsShell }),
    ...(!areAssignmentsValid && { variables: words.badVariables }),
    ...(!isFolderValid && { folder: words.relativeFolder }),
  };
  if (image.trim() === '' || argv === null || assignments === null || Object.keys(errors).length > 0)
    return { request: null, errors };
  const request = {
    image: image.trim(),
    command: argv,
    mounts: folder.trim() === '' ? [] : [folder.trim()],
    variables: assignments,
    ...(ready !== '' && { ready }),
    ...(limit !== null && 'value' in limit && { timeoutSeconds: limit.value }),
    ...(stopSignal !== null && { stopSignal }),
    ...(allowsMissedFaults && { allowsMissedFaults }),
  };
  return { request, errors };
}

/**
 * Returns the arguments of the `quorate run` that starts the same experiment. A variable's value may be a secret, so it
 * is left out, and the command takes it from the user's shell.
 */
export function formatRunArguments(
  lab: string,
  {
    image,
    command,
    mounts = [],
    variables = [],
    ready,
    timeoutSeconds,
    stopSignal,
    allowsMissedFaults,
  }: ApplicationRequest,
  experimentArguments: readonly string[],
): readonly string[] {
  return [
    ...['run', lab, '--image', image],
    ...mounts.flatMap((folder) => ['--mount', folder]),
    ...variables.flatMap((variable) => ['--env', variable.replace(/=.+/s, '')]),
    ...experimentArguments,
    ...(ready === undefined ? [] : ['--ready', ready]),
    ...(timeoutSeconds === undefined ? [] : ['--timeout', `${timeoutSeconds}s`]),
    ...(allowsMissedFaults ? ['--allow-missed-faults'] : []),
    ...(stopSignal === undefined ? [] : ['--stop-signal', stopSignal]),
    ...(command.length === 0 ? [] : ['--', ...command]),
  ];
}
