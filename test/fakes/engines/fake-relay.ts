import { encodeFrame, FrameReader } from '../../../electron/engines/commands/frames.ts';
import { buildNodeProgramCommand } from '../../../electron/engines/commands/program.ts';
import type { FakeProgram } from './fake-process.ts';

/** If a program is the relay, makes it say hello and answer pings, so that its node is not silent. */
export function answerPings(program: FakeProgram): void {
  if (program.command.at(-1) !== buildNodeProgramCommand('relay').at(-1)) return;
  const reader = new FrameReader((type) => type === 'P' && program.print(encodeFrame('P', 0)));
  program.onInput((bytes) => reader.feed(bytes));
  program.print(encodeFrame('H', 0));
}
