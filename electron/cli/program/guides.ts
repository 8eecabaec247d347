import { translateCommandLine } from '../../../shared/shell/translate-line.ts';
import type { UserShell } from '../../../shared/shell/user-shell.ts';

/** The notes and examples that `--help` and the reference manual show for a command, after its options. */
export interface CommandGuide {
  /** Explanatory paragraphs. */
  readonly notes?: readonly string[];
  /** Example command lines without the leading `quorate`, each mapped to a comment that says what it does. */
  readonly examples?: Readonly<Record<string, string>>;
}

/**
 * The notes and examples of each command. The key is the command's path after `quorate`, e.g. `recipe add`; the empty
 * key is `quorate` itself.
 */
export const commandGuides: Readonly<Record<string, CommandGuide>> = {
  '': {
    examples: {
      'deploy ovn-raft --name demo': 'a cluster of three nodes',
      'kill demo leader': 'break it',
      'inspect demo': 'see which node is the leader now',
      'destroy demo': 'remove it',
    },
    notes: [
      'You can give a role instead of the name of a node: `leader` (`primary`, `active`, `promoted`), `follower` (`standby`, `replica`, `backup`, `unpromoted`), `gateway`, or the role name that `inspect` prints for a leader or a follower. `leader-sb` is the leader of the database `sb`.',
      '`quorate COMMAND --help` describes a command.',
    ],
  },
  recipes: { examples: { recipes: 'everything that you can deploy', 'recipes postgres': 'its settings and actions' } },
  'recipe add': {
    notes: [
      'Quorate keeps a copy, so the folder is no longer needed. After you change the folder, add it again; existing labs keep their version. Without a terminal, the command needs `--yes`.',
    ],
    examples: {
      'recipe add ./nats': 'then `quorate deploy nats`',
      'recipe add ./nats --trust': 'for its author: also approve later changes',
    },
  },
  'recipe test': {
    notes: [
      'Deploys labs named `recipe-test-…`, kills nodes while the canary writes, and removes the labs. A full test takes minutes. This version is recorded as having passed only if all cases run and pass.',
      'The exit code is 1 if a case fails, and 2 if the recipe is invalid. A headline that is too pessimistic is only a warning.',
    ],
    examples: {
      'recipe test ./my-recipe --quick': 'a short test, while you write the recipe',
      'recipe test ./my-recipe': 'all cases',
      'recipe test ./my-recipe --only members --keep': 'one group, and keep the lab if it fails',
    },
  },
  deploy: {
    notes: [
      'Progress goes to stderr, and the name of the lab to stdout. With `--json`, each line is one event of the deploy. Options override the lab file.',
    ],
    examples: {
      'deploy microovn': 'with the defaults',
      'deploy ovn-raft --name demo --nodes 5': 'with a name and five nodes',
      'deploy lxd --set form=false': 'nodes that you join by hand',
      'deploy ./my-recipe': 'a recipe of your own, after you have approved it',
      'deploy demo.quorate.yaml --replace': 'from a lab file, replacing the existing lab',
    },
  },
  list: {
    notes: [
      'The state is `complete` if every node has joined, and `incomplete` if a deploy or another change was interrupted, has failed, or is still running in another process. It is `unknown` if no node is running, or none responds. `unreachable` means that the engine or the hosts do not respond. The headline is computed as in `quorate inspect`, so listing a lab with a fault can take 10 seconds.',
      'With `--json`, it prints a list. Each lab has `name`, `recipe`, `recipeTitle`, `state`, `verdict`, `createdAt` (milliseconds since 1970), and `nodes` with `name`, `state` and `cut`. `owner` and `place` can be missing. For databases and warnings, use `quorate inspect`.',
    ],
  },
  inspect: {
    notes: ['Waits until every node has responded or timed out. The exit code is 0 even if the lab is broken.'],
    examples: { 'inspect demo': 'as tables', 'inspect demo --json | jq .verdict': 'in a script' },
  },
  wait: {
    notes: [
      'A lab is healthy if every node and server works, clients can write, and no warning reports a fault. On a timeout, it prints the last observed state and exits with 1. The exit code is 2 for a condition that this lab can never fulfil.',
      'With `--json`, it prints `lab`, `for` and `seconds`. It also prints `verdict`, unless the condition is a command.',
    ],
    examples: {
      'wait demo --for healthy --timeout 5m': 'after a repair',
      "wait demo --for 'databases.nb.quorum.leader != node-1'": 'until another node leads',
      "wait demo --for 'node-2$ ovn-nbctl ls-list | grep -q web'": 'until a command succeeds',
    },
  },
  destroy: {
    notes: ['In a terminal, it asks for confirmation first. Node images are kept.'],
    examples: { 'destroy demo': 'one lab, with its snapshots', 'destroy --mine --yes': 'all your labs' },
  },
  finish: { examples: { 'finish demo': 'create only what is missing' } },
  snapshot: {
    notes: [
      'All nodes are paused briefly and saved with their disks and data volumes. Virtual machines are saved with their memory, and resume where they left off. The memory of containers is not saved: a restored lab starts as if all its programs had crashed, with everything that they had written to files.',
    ],
    examples: {
      'snapshot take demo before-upgrade': 'save the lab',
      'snapshot restore demo before-upgrade': 'discard all changes since then',
      'destroy demo --keep-snapshots': 'restore the lab later',
    },
  },
  data: {
    notes: [
      'Works with PostgreSQL, Patroni, etcd, Valkey, the Northbound database of OVN, and recipe folders that have the key `data`. `load` shows what the files contain, what they replace and what is left out; in a terminal, it then asks for confirmation. It never changes the files. It saves the data that it replaces to a file, and prints the path of that file. A file that the lab cannot load or hold is refused with exit code 2 before anything changes.',
    ],
    examples: {
      'data save demo before.db': 'save the current data of the lab',
      'data load demo ovnnb_db.db': 'replace it with the network of a real site',
    },
  },
  shell: { examples: { 'shell demo node-1': 'Ctrl-D ends it' } },
  exec: {
    notes: ['All arguments after the node belong to the command. It runs without a shell and without a terminal.'],
    examples: {
      'exec demo node-1 ovn-nbctl show': 'one program',
      "exec demo node-1 -- sh -c 'ps -e | wc -l'": 'a pipe on the node',
      'exec -n demo node-1 hostname': 'in a loop that reads lines',
    },
  },
  cp: {
    notes: ['If the target is a folder, the copy goes into it. An existing file is overwritten, and keeps its owner.'],
    examples: {
      'cp demo schema.sql node-1:/root': 'a file into a node',
      'cp demo node-1:/var/log/ovn logs': 'a folder out of it',
    },
  },
  forward: {
    notes: [
      'It prints the local address once it listens; with `--json`, one line with `lab`, `node`, `port` and `address`. The exit code is 0 after Ctrl-C, and 1 if the lab is destroyed.',
      'With `all` or several ports, it prints a line for each address; with `--json`, one line with `lab` and `forwards`, a list of `node`, `port` and `address`. With `all`, node-1 gets LOCAL, node-2 the next port, and so on.',
      "A node's address refuses connections while the node is down, or nothing listens on its port.",
    ],
    examples: {
      'forward demo node-1 6641': 'the same port on this computer',
      'forward demo leader 5432:15432': 'the primary, even after a failover',
      'forward demo all 5432:15432': 'node-1 on 15432, node-2 on 15433, and so on',
    },
  },
  logs: {
    notes: [
      'Times are in UTC. With `--json`, each line is one JSON object. Without `--follow`, the exit code is 1 if a log could not be read.',
    ],
    examples: {
      'logs demo --since 2m --level warning': 'recent warnings and errors',
      'logs demo node-1 --file ovn-northd -f': 'one log, as it is written',
    },
  },
  events: {
    notes: [
      'With `--json`, each line is one JSON object, with the keys that containerlab uses for its events: `timestamp` (UTC), `type` (`node`, `database`, `member`, `entity`, `link`, `run`, `terminal` or `recorder`), `action` (e.g. `die` or `leader`), `actor_id` and `actor_name` (what it happened to), and `attributes` (details, all as text).',
    ],
    examples: { 'events demo --json > events.jsonl': 'record a failover' },
  },
  do: {
    notes: [
      'The output of the commands goes to stdout, progress to stderr. With `--json`, stdout is one JSON document with all steps. In a terminal, actions that lose data ask first, unless you pass `--yes`.',
      'Lab files can run the same actions after a deploy: `then: [{ do: ACTION, on: NODE, with: { key: value } }]`. They also accept `add-member` and `remove-member`, which are `quorate member add` and `quorate member remove` on the command line.',
    ],
    examples: {
      'do lxd-1': 'list the actions for this lab',
      'do lxd-1 max-voters --set value=5': 'change a setting',
      'do lxd-1 evacuate node-2': 'run an action on a node',
    },
  },
  member: {
    notes: [
      'A stopped or killed node is removed without `--force`, unless it has, or may have, data that no other node has. The error then says what would be lost (`docs/headline.md`).',
    ],
    examples: {
      'member add demo': 'one more node',
      'member remove demo node-2': 'one less',
      'member replace demo node-3': 'a new node-3, which copies the data from the others',
    },
  },
  capture: {
    notes: [
      'Without `-w`, it prints a list of packets to a terminal, and writes pcap to a pipe. Packets of several nodes are merged by time, and each appears once. With `--json`, each line is one packet, with `number`, `micros` (since 1970), `network`, `from`, `to`, `service`, `bytes` and `text`.',
      'The exit code is 0 when a limit is reached and after Ctrl-C, 1 if the nodes have stopped or the capture has failed, and 2 for a filter that tcpdump refuses.',
    ],
    examples: {
      'capture demo node-1': 'a live list',
      "capture demo all 'tcp port 6643' -w raft.pcap": 'an election, from every side',
      'capture demo node-1,node-2 --link --network underlay': 'a tunnel',
      'capture demo node-1 | wireshark -k -i -': 'live in Wireshark',
    },
  },
  trace: {
    notes: [
      'Without `--tcp` or `--udp` the packet is a ping. The exit code is 0 if the packet is delivered and its reply gets back, and 1 if not or if that is unknown. UDP needs no reply. With `--send`, the real packet must arrive, too.',
    ],
    examples: {
      'trace demo vm1 vm2': 'a ping between two ports',
      'trace demo web-1 db-1 --tcp 5432 --send': 'simulated, and for real',
      'trace demo web-1 db-1 --tcp 22 --rules': 'check only the rules, even for unbound ports',
      'trace demo web-1 203.0.113.1': 'to an address outside',
    },
  },
  graph: { examples: { 'graph demo | dot -Tsvg > network.svg': 'a picture, with Graphviz' } },
  kill: {
    notes: [
      'Without `--power`, this is not a power failure: in a container, what was written to files survives, even without fsync. A virtual machine can lose about the last second of writes.',
    ],
    examples: { 'kill demo node-1': 'a crash of one node', 'start demo node-1': 'bring it back' },
  },
  cut: {
    examples: {
      'cut demo node-1': 'the node keeps running, but reaches no other node',
      'reconnect demo node-1': 'undo it',
    },
  },
  link: {
    notes: [
      'The options replace any earlier fault on this link and port. With `--for`, the temporary fault is added on top of a persistent one.',
    ],
    examples: {
      'link demo node-1 node-2 --delay 200': 'a slow link',
      'link demo node-1 node-2 --delay 50 --jitter 10 --loss 1 --rate 10mbit': 'a poor connection to another site',
      'link demo node-1 node-2 --cut --port 6643 --for 30s': 'a firewall blocks one port for a while',
      'link demo node-1 node-2 --cut --one-way': 'node-2 receives nothing',
      'link demo node-1 node-2': 'repair it',
    },
  },
  partition: {
    notes: ['Auxiliary nodes, such as a load balancer, keep all their links unless you name them.'],
    examples: {
      'partition demo node-1 node-2,node-3': 'one node against two',
      'partition demo --isolate leader --for 30s': 'heals by itself',
      'partition demo --bridge node-2': 'node-1 and node-3 only reach node-2',
    },
  },
  heal: {
    notes: ['It does not start, resume or reconnect nodes that are stopped, paused or disconnected.'],
    examples: { 'heal demo': 'all links are normal again' },
  },
  repair: {
    notes: [
      'It inspects the lab again, and prints the repair before it runs it, because the numbers change with the state of the lab. It asks for confirmation whenever the button in the app does. Without a terminal, such a repair needs `--yes`. A repair that can lose or delete data only runs if you give its number.',
      'The exit code is 0 if the lab is healthy in the end, 1 if it is not or the repair has failed, and 2 if the repair was refused before it began.',
    ],
    examples: {
      'repair demo': 'the recommended repair',
      'repair demo 2': 'the second one that `quorate inspect demo` lists',
      'repair demo --yes --timeout 5m': 'in a script',
    },
  },
  prove: {
    notes: [
      'Takes a snapshot, and kills one node at a time while a test client on another node writes and reads its earlier rows back. The table compares the outcome with the headline as it was just before each kill. The exit code is 1 if the headline promised too much.',
      'Each node is started again afterwards, even after Ctrl-C. If Quorate itself is killed, `quorate finish` starts it. Afterwards another node may lead, and daemons that you stopped or paused run again. The result lists such differences.',
      'A proof never restores its snapshot, since that would erase what you write meanwhile. It keeps the snapshot for you if writes were lost or the lab has not recovered, and otherwise removes it.',
    ],
    examples: {
      'prove demo': 'try every node',
      'prove demo node-2 --yes --json': 'only one node, for a script',
    },
  },
  experiment: {
    notes: [
      "A client on every node writes to that node's server, and reads all rows from it. Each write is acknowledged, refused or unknown. After the schedule, Quorate ends the faults, repairs any split brain, checks that every acknowledged write exists, and removes the rows. It also does that after Ctrl-C. If Quorate is killed, `quorate finish` ends the faults and removes the rows.",
      'The exit code is 1 if an acknowledged write was lost, if that is unknown, or if the lab could not be restored. Without `--force`, no action erases anything but the rows of the clients.',
    ],
    examples: {
      experiment: 'list the built-in experiments',
      'experiment demo split-brain --html report.html': 'isolate the leader, and save the report with its plot',
      'experiment demo --seed 7': 'three random faults',
      'experiment demo my.experiment.yaml --yes --json': 'your own schedule, for a script',
    },
  },
  run: {
    notes: [
      "The container gets the variables that the cluster's drivers read, such as `PGHOST`. `partition`, `link`, `capture` and `logs` can name it. In a partition, it stays with the majority unless it is named.",
      'With `--during`, its standard input is closed when the faults have ended, and its exit code is the verdict. If it hangs, never gets ready, or exits before it has met every fault, that is a failure too. With `--allow-missed-faults`, it only has to meet the first.',
      'With a lab file, the lab is deployed first and destroyed afterwards. If Quorate is killed, the next `quorate run` removes what this one has left.',
    ],
    examples: {
      'run demo --image shop-tests -- env': 'print the variables that an application gets',
      'run demo --image node:22 --mount . -- npm test': 'run the tests in this folder against the lab',
      'run ha.quorate.yaml --image shop-tests --during split-brain --ready connected -- npm test':
        'deploy a lab, and test a failover',
    },
  },
  report: {
    examples: {
      report: 'compare all experiments',
      'report 3fa9c2d1 --html report.html': 'save one with its plot',
    },
  },
  disk: {
    notes: [
      'All faults except `--wipe` need a lab that was deployed with `--set diskFaults=true`. `quorate heal` ends them.',
    ],
    examples: {
      'disk demo leader --slow 300ms': 'make each sync take 300 ms longer',
      'disk demo node-2 --full': 'let writes fail with ENOSPC',
    },
  },
  drill: {
    notes: [
      "A test client, the canary, writes to the database every 200 ms. So does a client on every node, to that node's own server. Once the canary's writes succeed, the node is broken. The result shows the last successful write before the fault and the first one after it, the leader at each moment, and every acknowledged write that was lost. Times are seconds since the drill began to inject the fault. The drill ends when writes work again and the roles are stable, or when `--limit` is reached. Then it removes the canary's rows.",
      'Faults: `kill`, `pause`, `cut` (disconnect from the networks), `process` (kill only the database server).',
    ],
    examples: {
      'drill demo --restore': 'kill the leader, and bring it back',
      'drill demo --fault pause --target node-2': 'freeze one node',
    },
  },
  walkthrough: {
    notes: [
      'A walkthrough is one Markdown file. `validate` and `run` accept a file, or the name of a built-in walkthrough.',
      'Exit codes of `run`: 0 if everything worked, 1 if a command or check failed, 2 if the file is invalid.',
    ],
    examples: { 'walkthrough start first-lab': 'follow it in the app', 'walkthrough run mine.md': 'test your own' },
  },
  challenge: {
    notes: [
      'Until you solve the challenge or give up, Quorate hides the warnings, repairs and roles of the lab. Shells, logs and the tools of the product remain available.',
      '`easy` has one trouble, which a restart may repair. `medium` has one that survives a restart of all nodes. `hard` has two troubles.',
    ],
    examples: {
      'challenge postgres --name quiz': 'any easy one',
      'challenge ovn-raft --level medium --seed 7': 'the same one for a whole class',
    },
  },
  'challenge check': {
    notes: ['The exit code is 0 if the challenge is solved, and 1 if it is not.'],
    examples: { 'challenge check quiz': 'after your repair' },
  },
  validate: {
    notes: [
      'Creates nothing and needs no container engine. The exit code is 0 if the file is valid, and 2 if it has errors.',
    ],
    examples: { 'validate demo.quorate.yaml': 'before you deploy it', 'validate ./mine': 'the folder of a recipe' },
  },
  export: {
    notes: [
      'Each secret is replaced by a marker such as `<secret:requirepass>`. `quorate deploy` asks for its value, or takes it from `--secret`.',
    ],
    examples: { 'export demo > demo.quorate.yaml': 'to share or to edit' },
  },
  apply: {
    notes: [
      'The exit code is 2 if a difference can only be applied by deploying a new lab. With `--json`, it prints `lab`, `needsReplace`, `add`, `remove` and `actions` before it changes anything.',
    ],
    examples: { 'apply demo.quorate.yaml --dry-run': 'what would change', 'apply demo.quorate.yaml': 'change it' },
  },
  script: { examples: { 'script microovn > deploy.sh': 'what a deploy would run' } },
  files: {
    notes: [
      'A single file, or the file of one node, is printed unchanged. Several files are printed as one YAML stream. Secrets are not stored, so the files contain `$TOKEN`, `$PASSWORD` or `$CERTIFICATE` instead, and a marker for each of your own.',
    ],
    examples: {
      'files lxd-1 --node node-2': 'the preseed of node-2',
      'files lxd-1 join.yaml > join.yaml': 'save a preseed',
      'deploy lxd --set-file joinPreseed=join.yaml': 'use it for another lab',
    },
  },
  remote: {
    notes: [
      'An administrator of the cluster creates a project with networks for labs, and a token for it (`docs/engines.md`). The key for the cluster is generated on this computer, in a file that only you can read.',
    ],
    examples: {
      'remote add lab TOKEN': 'register the cluster, once',
      'deploy ovn-raft --on incus:lab': 'a lab on that cluster',
    },
  },
  completion: { examples: { 'completion bash >> ~/.bashrc': 'complete commands, labs and nodes with Tab' } },
};

/** Formats the examples of a guide as command lines of a shell, with aligned comments. */
export function formatGuideExamples({ examples = {} }: CommandGuide, shell: UserShell = 'posix'): string[] {
  const rows = Object.entries(examples).map(([args, comment]) => {
    const line = translateCommandLine(`quorate ${args}`, shell);
    return line === null ? { line: `quorate ${args}`, comment: `${comment} (in a POSIX shell)` } : { line, comment };
  });
  const width = Math.max(...rows.map(({ line }) => line.length));
  return rows.map(({ line, comment }) => `${line.padEnd(width)}  # ${comment}`);
}
