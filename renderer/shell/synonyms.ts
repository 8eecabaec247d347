/**
 * Search synonyms of the command palette. Each pair has words that users may type, and the words that the entries use
 * for the same thing, best first.
 */
export const paletteSynonyms: readonly (readonly [typed: readonly string[], meant: readonly string[]])[] = [
  [['terminal', 'console', 'ssh', 'bash', 'exec', 'login', 'attach', 'psql'], ['shell']],
  [
    ['delete', 'rm', 'erase', 'teardown', 'remove'],
    ['destroy', 'remove'],
  ],
  [
    ['failover', 'election'],
    ['drill', 'promote', 'leader'],
  ],
  [
    ['switchover', 'takeover'],
    ['promote', 'move', 'drill'],
  ],
  [['lag', 'behind', 'delay'], ['replay']],
  [['netsplit'], ['partition']],
  [
    ['unplug', 'cut'],
    ['disconnect', 'cut'],
  ],
  [
    ['heal', 'plug', 'connect'],
    ['heal', 'reconnect'],
  ],
  [['crash', 'poweroff', 'break', 'fail'], ['kill']],
  [['freeze', 'suspend', 'hang'], ['pause']],
  [['unpause', 'unfreeze', 'thaw'], ['resume']],
  [['shutdown', 'halt'], ['stop']],
  [['boot'], ['start']],
  [['reboot'], ['restart']],
  [
    ['repair', 'fix'],
    ['recover', 'start', 'promote'],
  ],
  [['backup', 'save', 'checkpoint'], ['snapshot']],
  [['rollback', 'revert', 'reset'], ['restore']],
  [
    ['new', 'create', 'launch'],
    ['deploy', 'add'],
  ],
  [['scale', 'grow'], ['add']],
  [['shrink'], ['remove']],
  [['export'], ['script']],
  [['yaml', 'load'], ['import']],
  [['journal', 'syslog', 'tail'], ['logs']],
  [
    ['primary', 'master'],
    ['leader', 'promote'],
  ],
  [
    ['help', 'docs', 'documentation', 'guide'],
    ['manual', 'shortcuts'],
  ],
  [['keys', 'hotkeys', 'keybindings'], ['shortcuts']],
  [['tutorial', 'learn', 'course', 'lesson'], ['walkthrough']],
  [['maximize', 'fullscreen', 'enlarge'], ['maximise']],
  [['broadcast'], ['type in all']],
  [['version'], ['about']],
];
