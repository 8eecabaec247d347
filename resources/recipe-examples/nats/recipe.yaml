format: 1
name: nats
title: NATS JetStream
summary: One stream with a copy on every node. Its servers elect a leader with Raft.
nodes: { default: 3, min: 2, max: 5 }
needs:
  root: Root manages files, processes and packages, as on a real server.

services:
  nats:
    # With more threads, a race at the start of NATS 2.10.27 can drop all its Raft messages.
    run: GOMAXPROCS=1 exec nats-server -c /etc/nats.conf

prepare:
  - title: Configure the server
    run: |
      # For some minutes, JetStream ignores a server with the name of a removed one.
      cat >/etc/nats.conf <<EOF
      server_name: $node-$(date +%s)
      http: 8222
      jetstream { store_dir: /var/lib/nats }
      cluster { name: lab, port: 6222, routes: [$(printf '"nats://%s:6222",' $addresses)] }
      accounts { \$SYS { users: [{ user: admin, password: admin }] } }
      EOF

founders: all
bootstrap:
  - &start
    title: Start the server
    run: systemctl enable --now nats
  - title: Create the stream
    on: peer
    run: ask-nats '$JS.API.STREAM.CREATE.LAB' "$(stream-config $addresses)"
    retry: true

databases:
  stream:
    title: Stream LAB
    kind: majority
    label: Raft
    service: nats
    ports: { peers: 6222, clients: 4222 }
    forwardsWrites: true
    status: |
      [ -d /var/lib/nats ] || exec echo '{"role":"none"}'
      systemctl is-active -q nats || exec echo '{"role":"stopped"}'
      ask-http 8222 '/raftz?acc=$G' | jq -c --arg node "$node" 'first(.[][]) // null |
        if . == null then {role: "joining"} else {
          role: (if .state == "LEADER" then "leader" elif .catching_up then "joining" elif .leader then "follower" else "candidate" end),
          id, leader, term, index: .applied, needed: .quorum_needed,
          members: ([{id, address: $node}] + [.state as $state | .peers | to_entries[] | {id: .key, address: .value.name,
            # Only the leader hears all others. last_seen is an age such as 950ms, and has to be below 5s.
            reachable: ($state != "LEADER" or (.value.last_seen // "" | test("^[0-4][.s]|[^0-9]s$")))}])} end'

join:
  - *start
  - &resize
    title: Keep a copy of the stream on every node
    on: peer
    run: ask-nats '$JS.API.STREAM.UPDATE.LAB' "$(stream-config $addresses)"
    retry: true
  # A new server reads its peers from the log, and only a new leader writes the present ones there.
  - &step-down
    title: Elect another leader
    on: peer
    run: ask-nats '$JS.API.STREAM.LEADER.STEPDOWN.LAB'
    retry: true

forget:
  - title: Remove the server from JetStream
    on: peer
    run: |
      id=$(ask-http 8222 /raftz | jq -r --arg node "$node" '.[][].peers | to_entries[] |
        select(.value.name // "" | startswith($node + "-")) | .key')
      [ -z "$id" ] || ask-nats '$JS.API.SERVER.REMOVE' "{\"peer_id\":\"$id\"}"
    retry: true
  - *resize

canary:
  failover: 30
  write: ask-nats "canary.$drill.$n" =
  refused: [no responders, Connection refused]
  has: grep -rqaF "canary.$drill.$n=" /var/lib/nats/jetstream/\$G/streams/LAB/msgs
  list: |
    ask-nats '$JS.API.STREAM.INFO.LAB' '{"subjects_filter":"canary.>"}' |
      jq -r '.state.subjects // {} | keys[] | sub("^canary[.](?<drill>.*)[.]"; "\(.drill) ")'
  remove: ask-nats '$JS.API.STREAM.PURGE.LAB' "{\"filter\":\"canary.$drill.*\"}"

actions:
  step-down:
    title: Elect another leader
    help: The leader of the stream hands over to a follower.
    on: lab
    needs: stream
    steps: [*step-down]

console:
  - ask-nats lab.greeting hello
  - ask-nats '$JS.API.STREAM.INFO.LAB' | jq .cluster

connect:
  - title: NATS
    port: 4222
    commands: ['nats --server 127.0.0.1:$port stream info LAB']

application: |
  echo "NATS_URL=nats://${addresses// /:4222,nats://}:4222"
