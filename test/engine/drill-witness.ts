import type { Engine } from '../../electron/engines/engine.ts';
import type { AttachedProcess } from '../../electron/engines/node-access.ts';

/** The interval between two rounds of writes. */
const writeIntervalMs = 100;

/**
 * A minimal OVSDB client in Perl (JSON-RPC, RFC 7047). Every 100 ms it opens a new connection to each server (the
 * arguments, as `ADDRESS:PORT`) and changes one value. It prints when each round began (`r`) and when a write was
 * acknowledged (`a`), in milliseconds since 1970. These times are taken in the node, so the container engine cannot
 * delay them. All containers share the clock of this process.
 *
 * A connection times out after one second. The client writes to all servers because a follower can take a second longer
 * than the leader: after a pause, it repeats a write that it had forwarded to the paused server only when that
 * connection breaks.
 */
const client = String.raw`
use strict; use Socket; use Fcntl; $| = 1; $SIG{PIPE} = 'IGNORE';
sub up { open my $f, '<', '/proc/uptime'; my ($s) = split ' ', <$f>; $s * 1000 }
my $zero = 0; for (1..5) { my $wall = qx(date +%s%3N); my $least = $wall - up(); $zero = $least if $least > $zero }
my ($n, $next, @open) = (0, 0);
while (1) {
  my $now = up();
  if ($now >= $next) { $next = $now + 100; printf "r %d\n", $zero + $now;
    for (@ARGV) { my ($address, $port) = split ':'; socket my $s, PF_INET, SOCK_STREAM, 0; fcntl $s, F_SETFL, O_NONBLOCK;
      connect $s, pack_sockaddr_in $port, inet_aton $address; push @open, { s => $s, at => $now, said => 0, heard => '' } } }
  my ($read, $write) = ('', '');
  for (@open) { if ($_->{said}) { vec($read, fileno $_->{s}, 1) = 1 } else { vec($write, fileno $_->{s}, 1) = 1 } }
  select $read, $write, undef, 0.02;
  for (@open) { my $f = fileno $_->{s};
    if (!$_->{said} && vec $write, $f, 1) { $n++; $_->{said} = 1;
      syswrite $_->{s}, qq({"id":1,"method":"transact","params":["OVN_Northbound",{"op":"update","table":"NB_Global","where":[],"row":{"name":"w$n"}}]}) or $_->{at} = 0 }
    if (vec $read, $f, 1) { sysread($_->{s}, $_->{heard}, 4096, length $_->{heard}) or $_->{at} = 0;
      if ($_->{heard} =~ /"count":1\}\]/) { printf "a %d\n", $zero + up(); $_->{at} = 0 } } }
  @open = grep { $_->{at} > $now - 1000 } @open;
}`;

/**
 * The last write before an outage or the first one after it: its timestamp, and how many milliseconds late the witness
 * wrote around it.
 */
export interface OutageEdge {
  readonly at: number;
  readonly late: number;
}

/**
 * An independent client that measures the same outage as a drill, to verify the drill's times. It shares no code with
 * the drill.
 */
export class DrillWitness {
  readonly #acknowledged: number[] = [];
  readonly #rounds: number[] = [];

  private constructor(private readonly attached: AttachedProcess) {
    eachLine(attached, (line) => {
      const [what, time] = line.split(' ');
      (what === 'a' ? this.#acknowledged : this.#rounds).push(Number(time));
    });
  }

  /** Starts a witness in a node. @param servers e.g. `172.28.31.11:6641` */
  static async in(engine: Engine, nodeId: string, servers: readonly string[]): Promise<DrillWitness> {
    return new DrillWitness(await engine.attach(nodeId, ['perl', '-e', client, ...servers], { tty: false }));
  }

  get count(): number {
    return this.#acknowledged.length;
  }

  /**
   * Returns the writes around the longest gap that the fault can have caused. Such a gap ends after the fault was
   * requested, and begins before or right after it took effect. Later gaps are delays of the witness itself, and can be
   * as long as a short outage.
   * @param requestedAt when the fault was requested, in milliseconds since 1970
   * @param effectiveAt when it had taken effect
   */
  gap(requestedAt: number, effectiveAt: number): { readonly last: OutageEdge; readonly first: OutageEdge } {
    let longest = { last: 0, first: 0 };
    for (const [index, first] of this.#acknowledged.entries()) {
      const last = this.#acknowledged[index - 1];
      if (last === undefined || first <= requestedAt || last > effectiveAt + writeIntervalMs) continue;
      if (first - last > longest.first - longest.last) longest = { last, first };
    }
    const { last, first } = longest;
    return { last: { at: last, late: this.#late(last, last) }, first: { at: first, late: this.#late(first, first) } };
  }

  close(): Promise<void> {
    return this.attached.kill();
  }

  /** Returns the longest delay of the rounds around a period, in ms. This limits the precision of the witness. */
  #late(from: number, to: number): number {
    const before = this.#rounds.findLastIndex((round) => round <= from - writeIntervalMs);
    const after = this.#rounds.findIndex((round) => round > to);
    const nearbyRounds = this.#rounds.slice(Math.max(0, before), after < 0 ? undefined : after + 1);
    return Math.max(
      0,
      ...nearbyRounds.slice(1).map((round, index) => round - (nearbyRounds[index] ?? round) - writeIntervalMs),
    );
  }
}

/**
 * Checks every 50 ms whether the node has an address (the argument) in the kernel's table. When the address appears, it
 * prints when the last check without it began (`n`) and when the first check with it ended (`y`), in milliseconds since
 * 1970. The address arrived between the two, even if this program was delayed. (`ip -ts monitor` prints when it was
 * woken, which was up to 381 ms late.)
 */
const addressPoller = String.raw`
use strict; $| = 1;
sub up { open my $f, '<', '/proc/uptime'; my ($s) = split ' ', <$f>; $s * 1000 }
my $zero = 0; for (1..5) { my $wall = qx(date +%s%3N); my $least = $wall - up(); $zero = $least if $least > $zero }
my ($had, $without) = (0, 0);
while (1) {
  my $before = up();
  open my $f, '<', '/proc/net/fib_trie'; my $has = grep { /-- \Q$ARGV[0]\E\s*$/ } <$f>; close $f;
  printf "n %d\ny %d\n", $zero + $without, $zero + up() if $has && !$had && $without;
  $without = $before if !$has; $had = $has; select undef, undef, undef, 0.05;
}`;

/** The arrival of an address on a node, at some time between the timestamps `after` and `before`. */
export interface AddressArrival {
  readonly node: string;
  readonly after: number;
  readonly before: number;
}

/** Measures when an IP address arrives on a node, by polling in each node. */
export class AddressWitness {
  readonly #arrivals: AddressArrival[] = [];

  private constructor(private readonly attached: readonly AttachedProcess[]) {}

  /** Starts polling in all given nodes. @param nodes engine IDs by node name @param address e.g. `172.28.4.100` */
  static async in(engine: Engine, nodes: ReadonlyMap<string, string>, address: string): Promise<AddressWitness> {
    const nodeEntries = [...nodes];
    const attached = await Promise.all(
      nodeEntries.map(([, id]) => engine.attach(id, ['perl', '-e', addressPoller, address], { tty: false })),
    );
    const witness = new AddressWitness(attached);
    for (const [index, one] of attached.entries()) {
      let after = 0;
      eachLine(one, (line) => {
        const [what, time] = line.split(' ');
        if (what === 'n') after = Number(time);
        else witness.#arrivals.push({ node: nodeEntries[index]?.[0] ?? '', after, before: Number(time) });
      });
    }
    return witness;
  }

  get arrivals(): readonly AddressArrival[] {
    return this.#arrivals;
  }

  async close(): Promise<void> {
    await Promise.all(this.attached.map((one) => one.kill()));
  }
}

function eachLine(attached: AttachedProcess, onLine: (line: string) => void): void {
  let partialLine = '';
  attached.onData((bytes) => {
    const lines = (partialLine + new TextDecoder().decode(bytes)).split('\n');
    partialLine = lines.pop() ?? '';
    for (const line of lines) onLine(line);
  });
}
