import { ovsLogFile } from '../../../electron/products/ovn/logs.ts';
import { parseLogLines } from '../../../electron/core/recipes/log-file.ts';

/** Parses text in Open vSwitch's log format, as if it were the file `some.log` on node-1. */
export const parseOvsLogText = (text: string) =>
  parseLogLines(text, ovsLogFile('/some.log'), { node: 'node-1', previousLine: null, modifiedAt: 0 });
