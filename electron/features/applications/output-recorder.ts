import { StringDecoder } from 'node:string_decoder';
import { stripVTControlCharacters } from 'node:util';
import type { ApplicationLine } from '../../../shared/model/application.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import { escapeControlCharacters } from '../../../shared/text/printable.ts';
import { createLineMasker, maskSecrets } from '../../lib/secrets/mask-secrets.ts';

/** How much of an application's output is stored. The first and the last lines are never thinned out. */
export const outputLimits = { lines: 1000, firstLines: 50, lastLines: 200, charactersPerLine: 400 } as const;

/** More than is stored, so that a secret at the end of the stored part is still whole when it is masked. */
const maxBufferedCharacters = 8192;

export type OutputStream = ApplicationLine['stream'];

interface RecordedLine {
  /** Counted from 0. */
  readonly index: number;
  readonly at: Millis;
  readonly stream: OutputStream;
  readonly rawText: string;
  /** Masking is slow, so it is left until the line is read. Most lines of a flood never are. */
  text?: string;
}

/**
 * Records an application's output as lines with their times, in bounded memory. If there are too many, it keeps the
 * first and last line of each time slot, so that the pauses in the output stay visible.
 */
export class OutputRecorder {
  /** The number of lines so far, including those that were dropped. */
  lineCount = 0;
  #lines: RecordedLine[] = [];
  #slotMs = 1;
  readonly #streams = { stdout: createStreamState(), stderr: createStreamState() };

  /**
   * @param mask removes the secrets that are known
   * @param onText is called with each line, and with the beginning of a line whose end has not arrived yet
   */
  constructor(
    private readonly mask: (text: string) => string,
    private readonly onText: (text: string, at: Millis) => void,
  ) {}

  add(stream: OutputStream, bytes: Uint8Array, at: Millis): void {
    const state = this.#streams[stream];
    // A carriage return ends a line too, as in a progress bar.
    const parts = state.decoder.write(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)).split(/[\r\n]/);
    for (const [index, part] of parts.entries()) {
      state.partialLine = (state.partialLine + part).slice(0, maxBufferedCharacters);
      if (part !== '') this.onText(state.partialLine, at);
      if (index < parts.length - 1) this.#endLine(stream, at);
    }
  }

  /** Records the last line of each stream, if it has no line end. */
  end(at: Millis): void {
    for (const stream of ['stdout', 'stderr'] as const) this.#endLine(stream, at);
  }

  /** Returns the stored lines as plain text. @param originAt the time to which their times are relative */
  listLines(originAt: Millis): readonly ApplicationLine[] {
    this.#thinOut();
    return this.#lines.map((line, position) => {
      const omittedBefore = line.index - (this.#lines[position - 1]?.index ?? -1) - 1;
      line.text ??= this.#toPlainText(line);
      return {
        ms: line.at - originAt,
        stream: line.stream,
        text: line.text,
        ...(omittedBefore > 0 && { omittedBefore }),
      };
    });
  }

  #endLine(stream: OutputStream, at: Millis): void {
    const state = this.#streams[stream];
    const text = state.partialLine;
    state.partialLine = '';
    if (text === '') return;
    // A private key spans several lines, so it has to be masked while none of them has been dropped yet.
    state.isInsideKey ||= text.includes('PRIVATE KEY-----');
    const rawText = state.isInsideKey ? state.maskLine(text) : text;
    state.isInsideKey &&= rawText.includes('$PRIVATE_KEY');
    this.#lines.push({ index: this.lineCount++, at, stream, rawText });
    if (this.#lines.length >= 4 * outputLimits.lines) this.#thinOut();
  }

  #toPlainText({ rawText }: RecordedLine): string {
    const text = escapeControlCharacters(maskSecrets(this.mask(stripVTControlCharacters(rawText))));
    const { charactersPerLine } = outputLimits;
    // The cut must not leave half of a surrogate pair.
    return text.length <= charactersPerLine
      ? text
      : `${text.slice(0, charactersPerLine).replace(/[\ud800-\udbff]$/, '')}…`;
  }

  #thinOut(): void {
    const { lines: maxLines, firstLines, lastLines } = outputLimits;
    while (this.#lines.length > maxLines) {
      const middle = this.#lines.slice(firstLines, -lastLines);
      const isInSameSlot = (line: RecordedLine, other: RecordedLine | undefined) =>
        other !== undefined && Math.floor(other.at / this.#slotMs) === Math.floor(line.at / this.#slotMs);
      const kept = ['stdout', 'stderr'].flatMap((stream) =>
        middle
          .filter((line) => line.stream === stream)
          .filter(
            (line, position, all) => !isInSameSlot(line, all[position - 1]) || !isInSameSlot(line, all[position + 1]),
          ),
      );
      this.#lines = [
        ...this.#lines.slice(0, firstLines),
        ...kept.sort((a, b) => a.index - b.index),
        ...this.#lines.slice(-lastLines),
      ];
      if (this.#lines.length > maxLines) this.#slotMs *= 2;
    }
  }
}

const createStreamState = () => ({
  decoder: new StringDecoder('utf8'),
  partialLine: '',
  maskLine: createLineMasker(),
  isInsideKey: false,
});
