import { fromWireError, LabError, type WireError } from '../../../shared/errors.ts';
import { replaceFile } from '../../lib/files/drafts.ts';
import { WalkthroughRecorder } from '../../features/walkthroughs/record/recorder.ts';
import { requireEngine, printNote, type CliContext } from '../cli.ts';

/**
 * Runs `quorate walkthrough record`: records the commands and actions in a lab until Ctrl-C, then prints them as the
 * draft of a walkthrough. Commands can be typed in the app or with `quorate shell`.
 */
export async function recordWalkthrough(
  cli: CliContext,
  lab: string,
  options: { readonly out?: string },
): Promise<void> {
  await requireEngine(cli);
  const deps = { client: cli.client, engine: cli.engine, recipes: cli.recipes };
  const finishedRecorder = await new Promise<WalkthroughRecorder>((resolve, reject) => {
    const onEnd = (error: WireError | null) => (error === null ? resolve(recorder) : reject(fromWireError(error)));
    const onStart = () =>
      printNote(
        cli,
        `Recording ${lab}. Work in its terminals, in the app or with \`quorate shell\`. Ctrl-C ends the recording.`,
      );
    const recorder = new WalkthroughRecorder(lab, deps, onStart, onEnd);
    if (cli.signal.aborted) resolve(recorder);
    else cli.signal.addEventListener('abort', () => resolve(recorder));
  });
  finishedRecorder.close();
  const draft = await finishedRecorder.buildDraft();
  if (options.out === undefined) return cli.write(draft);
  await replaceFile(options.out, draft).catch((error: Error) => {
    // Print the draft so that it is not lost, since the recording cannot be repeated.
    cli.write(draft);
    const message = `Cannot write ${options.out}, so the draft was printed instead.`;
    throw new LabError('input/invalid', message, { field: 'out', detail: error.message, cause: error });
  });
  printNote(cli, `Written to ${options.out}.`);
}
