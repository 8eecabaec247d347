import { encodeFrame, FrameReader } from '../../../electron/engines/commands/frames.ts';
import { endOfFile } from '../../../electron/engines/nodes/byte-stream.ts';
import { deferred } from '../../../electron/lib/deferred.ts';
import { ChannelWatch } from '../../../electron/features/trials/clients/channel-watch.ts';
import type { FakeProgram } from '../engines/fake-process.ts';

/** The channels to the nodes of a fake lab, which a test can hold as a slow engine does. */
export class FakeChannels {
  readonly #releaseByNode = new Map<string, Promise<void>>();

  /** Passes nothing to or from these nodes. @returns a function that ends that */
  hold(...nodes: readonly string[]): () => void {
    const released = deferred();
    for (const node of nodes) this.#releaseByNode.set(node, released.promise);
    return () => released.resolve();
  }

  /** Resolves when the channel to a node passes a request. */
  async pass(node: string): Promise<void> {
    await this.#releaseByNode.get(node);
  }

  readonly createWatch = (node: string): ChannelWatch => new ChannelWatch(() => this.pass(node).then(() => true));

  /** An `onAttach` handler that plays a relay in which each path is an empty file. */
  readonly playRelay = (program: FakeProgram): void => {
    const reader = new FrameReader((type, id) => {
      if (type !== 'O') return;
      void this.pass(program.node.node).then(() => program.print(encodeFrame('E', id, Buffer.from(endOfFile))));
    });
    program.onInput((bytes) => void reader.feed(bytes));
    program.onInputEnd(() => program.exit(0));
    program.print(encodeFrame('H', 0));
  };
}
