import { captureLimits, type StoredCapture } from '../../../shared/model/capture.ts';
import { formatByteSize, formatPacketCount } from '../../../shared/text/capture-text.ts';
import type { ResultKindFormatter } from '../kind.ts';
import { resultWords } from '../words.ts';

const words = resultWords.capture;

/** Formats a stored packet capture for the Results page. */
export const captureText: ResultKindFormatter<StoredCapture> = {
  getOutcome: ({ packets, place, hasFailed }) => ({
    mark: hasFailed ? 'warn' : null,
    // `place` is a phrase that says where the packets were captured.
    title: `${formatPacketCount(packets)} ${place}`,
  }),
  // A capture tests nothing, so it has no subject.
  getSubject: () => '',
  getSummary: ({ notes }) => `${notes} ${words.retentionNote(captureLimits.files)}`.trim(),
  listFigures: ({ packets, bytes }) => [
    { name: words.figures.packets, value: packets.toLocaleString('en-US') },
    { name: words.figures.size, value: formatByteSize(bytes) },
  ],
};
