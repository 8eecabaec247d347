import type { NodeAction } from '../model/node-action.ts';

/** What each action on a node is called in buttons, confirmations and the command history. */
export const nodeVerbs: Readonly<Record<NodeAction, string>> = {
  stop: 'Stop',
  start: 'Start',
  restart: 'Restart',
  kill: 'Kill',
  pause: 'Pause',
  resume: 'Resume',
  cut: 'Disconnect',
  reconnect: 'Reconnect',
};
