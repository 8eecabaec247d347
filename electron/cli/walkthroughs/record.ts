import { fromWireError, LabError, type WireError } from '../../../shared/errors.ts';
import { replaceFile } from '../../lib/files/drafts.ts';
import { Recorder } from '../../features/walkthroughs/record/recorder.ts';
import { needEngine, note, type Cli } from '../cli.ts';

/**
 * Records what is typed and done in a lab until Ctrl-C, then prints it as the draft of a walkthrough. Commands can be
 * typed in the app or with `quorate shell`.
 */
export async function recordWalkthrough(cli: Cli, lab: string, options: { readonly out?: string }): Promise<void> {
  await needEngine(cli);
  const deps = { client: cli.client, engine: cli.engine, recipes: cli.recipes };
  const recorder = await new Promise<Recorder>((resolve, reject) => {
    const end = (error: WireError | null) => (error === null ? resolve(recording) : reject(fromWireError(error)));
    const begin = () =>
      note(
        cli,
        `Recording ${lab}. Work in its terminals, in the app or with \`quorate shell\`. Ctrl-C ends the recording.`,
      );
    const recording = new Recorder(lab, deps, begin, end);
    if (cli.signal.aborted) resolve(recording);
    else cli.signal.addEventListener('abort', () => resolve(recording));
  });
  recorder.close();
  const draft = await recorder.draft();
  if (options.out === undefined) return cli.write(draft);
  await replaceFile(options.out, draft).catch((error: Error) => {
    // The recording cannot be repeated.
    cli.write(draft);
    const message = `Cannot write ${options.out}, so the draft was printed instead.`;
    throw new LabError('input/invalid', message, { field: 'out', detail: error.message, cause: error });
  });
  note(cli, `Written to ${options.out}.`);
}
