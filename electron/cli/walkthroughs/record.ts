import { fromWireError, LabError, type WireError } from '../../../shared/errors.ts';
import { replaceFile } from '../../lib/files/drafts.ts';
import { Recorder } from '../../features/walkthroughs/record/recorder.ts';
import { needEngine, note, type Cli } from '../cli.ts';

/**
 * Runs `quorate walkthrough record`: records the commands and actions in a lab until Ctrl-C, then prints them as the
 * draft of a walkthrough. Commands can be typed in the app or with `quorate shell`.
 */
export async function recordWalkthrough(cli: Cli, lab: string, options: { readonly out?: string }): Promise<void> {
  await needEngine(cli);
  const deps = { client: cli.client, engine: cli.engine, recipes: cli.recipes };
  const recorder = await new Promise<Recorder>((resolve, reject) => {
    const onEnd = (error: WireError | null) => (error === null ? resolve(recording) : reject(fromWireError(error)));
    const onStart = () =>
      note(
        cli,
        `Recording ${lab}. Work in its terminals, in the app or with \`quorate shell\`. Ctrl-C ends the recording.`,
      );
    const recording = new Recorder(lab, deps, onStart, onEnd);
    if (cli.signal.aborted) resolve(recording);
    else cli.signal.addEventListener('abort', () => resolve(recording));
  });
  recorder.close();
  const draft = await recorder.draft();
  if (options.out === undefined) return cli.write(draft);
  await replaceFile(options.out, draft).catch((error: Error) => {
    // Print the draft so that it is not lost, since the recording cannot be repeated.
    cli.write(draft);
    const message = `Cannot write ${options.out}, so the draft was printed instead.`;
    throw new LabError('input/invalid', message, { field: 'out', detail: error.message, cause: error });
  });
  note(cli, `Written to ${options.out}.`);
}
