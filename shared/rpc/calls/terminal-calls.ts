import * as v from 'valibot';
import type { TerminalInfo } from '../../model/terminal.ts';
import { labNameInput, terminalIdInput } from '../names.ts';

const size = {
  cols: v.pipe(v.number(), v.integer(), v.minValue(2), v.maxValue(1000)),
  rows: v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(500)),
};

/** The calls for terminals. */
export const terminalCalls = {
  /**
   * Opens a shell, or returns the existing one with this key. The user interface chooses the key, and reuses it after a
   * reload.
   */
  'terminal.open': v.strictObject({ lab: v.string(), node: v.string(), key: v.string(), ...size }),
  'terminal.resize': v.strictObject({ terminalId: v.string(), ...size }),
  'terminal.close': terminalIdInput,
  /** Whether a command is running in the foreground. */
  'terminal.busy': terminalIdInput,
  'terminal.list': labNameInput,
} as const;

/** The results of {@link terminalCalls}. */
export interface TerminalOutputs {
  'terminal.open': TerminalInfo;
  'terminal.resize': void;
  'terminal.close': void;
  'terminal.busy': { readonly busy: boolean; readonly command: string };
  'terminal.list': readonly TerminalInfo[];
}
