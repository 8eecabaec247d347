format: 1
name: etcd
title: etcd
purpose: A key-value store for the configuration of clusters, e.g. of Kubernetes.
summary: A Raft cluster. New members join as learners, and get their vote when they have caught up.
nodes: { default: 3, max: 7 }
needs:
  root: Guides to etcd manage files and packages as root.
programs: [etcd, etcdctl, etcdutl]

settings:
  electionTimeout:
    title: Election timeout
    help: A follower starts an election after this time without its leader.
    type: integer
    default: 1000
    min: 500
    max: 50000
    unit: ms
  quota:
    title: Space quota
    help: Above it, etcd raises the alarm NOSPACE and refuses writes. etcd itself uses 2048 MiB.
    type: integer
    default: 16
    min: 1
    max: 2048
    unit: MiB

config:
  about: the flags of etcd, without their dashes
  example: snapshot-count=10000
  reserved:
    election-timeout: electionTimeout
    quota-backend-bytes: quota
    name: none
    config-file: none
    '*-dir': none
    listen-client-*: none
    listen-peer-urls: none
    '*advertise-*': none
    initial-cluster*: none
    force-new-cluster: none
    discovery*: none
    proxy*: none
    enable-grpc-gateway: none
    # The status script reads the log.
    logger: none
    log-format: none
    log-outputs: none
    # The recipe's URLs have no TLS.
    '*cert-*': none
    '*key-file': none
    '*-ca-file': none
    '*crl-file': none
    '*auto-tls': none
  set: etcd-config line "$key" "$value" >>/var/lib/quorate/config.yaml
  check: |
    # The flag for the mode has a default, but the file has none, and etcd then ignores the retention.
    [[ $keys != *auto-compaction-retention* || $keys == *auto-compaction-mode* ]] ||
      echo 'auto-compaction-mode: periodic' >>/var/lib/quorate/config.yaml
    { echo "election-timeout: $electionTimeout"; cat /var/lib/quorate/config.yaml; } | etcd-config check

services:
  etcd: { run: exec etcd --config-file /etc/etcd.yaml }

databases:
  etcd:
    kind: majority
    label: Raft
    service: etcd
    ports: { peers: 2380, clients: 2379 }
    data: /var/lib/etcd
    writtenBy: etcd
    forwardsWrites: true
    words: { id: Member ID }
    forecast: { timeoutName: election timeout, handsOverOnStop: true, afterWipe: replace }
    status: exec etcd-status
    stored: { files: [/etc/etcd.yaml, /var/lib/etcd/member/snap/db], status: stored-members "$file" }

prepare:
  - title: Configure etcd
    run: |
      cat >/etc/etcd.yaml <<EOF
      name: $node
      data-dir: /var/lib/etcd
      listen-peer-urls: http://0.0.0.0:2380
      listen-client-urls: http://0.0.0.0:2379
      initial-advertise-peer-urls: http://$address:2380
      advertise-client-urls: http://$address:2379
      initial-cluster-token: $lab
      election-timeout: $electionTimeout
      quota-backend-bytes: $((quota * 1024 * 1024))
      enable-grpc-gateway: true
      EOF
      [ ! -e /var/lib/quorate/config.yaml ] || cat /var/lib/quorate/config.yaml >>/etc/etcd.yaml

bootstrap:
  - title: Start a cluster of one member
    explanation: etcd finds only itself in its initial cluster, and elects itself.
    run: |
      echo "initial-cluster: $node=http://$address:2380" >>/etc/etcd.yaml
      systemctl enable --now etcd
    done: &started systemctl -q is-enabled etcd

join:
  # etcd adds no member while a voter is away, or while it has a learner.
  - title: Check that etcd accepts a member
    on: peer
    check: true
    run: |
      refuse() { echo "$*" >&2; exit 1; }
      # With authentication, this needs the role root, as a change of members does.
      etcdctl user list >/dev/null
      list=$(etcdctl member list)
      while IFS=, read -r id _ name url _; do
        [[ $url != *"//$address:"* ]] || continue
        name=${name# } host=${url#*//}
        ! grep -q "^$id,.*true$" <<<"$list" || refuse "etcd already has the learner ${name:-$id}. Promote or remove it first."
        # With these exit codes, the member has responded, but wants the certificate of a peer.
        curl -skm 5 -o /dev/null "${url# }/version" || [[ $? =~ ^(35|55|56|16)$ && $url == *https:* ]] ||
          refuse "etcd adds no member while ${name:-$host} does not respond. Start or remove it first."
      done <<<"$list"
  - title: Read the settings
    on: leader
    readOnly: true
    save: secretSettings
    run: |
      # They can name more files, e.g. keys.
      for path in /etc/etcd.yaml /etc/default/etcdctl ${ETCDCTL_CACERT:-} ${ETCDCTL_CERT:-} ${ETCDCTL_KEY:-} \
        $(grep -oP '(-file: *|-key=)"?\K/[\w./-]+' /etc/etcd.yaml); do
        if [[ -f $path && -r $path ]]; then echo "$path"; fi
      done | sort -u | tar -czhP -T - | base64 -w0
  - title: Choose the address for peers
    on: peer
    readOnly: true
    save: peerUrl
    run: |
      url=$(etcdctl member list -w json | jq -r '.members[0].peerURLs[0]')
      echo "${url%%:*}://$address:${url##*:}"
  # etcd refuses this until all members have been connected for 5 s.
  - title: Add a learner
    explanation: A learner gets the log but has no vote, so a mistake in its join cannot cost the quorum.
    on: peer
    run: etcdctl member add "$node" --learner --peer-urls="$peerUrl"
    done: |
      etcdctl member list -w json | jq -er --arg own "//$address:" --arg node "$node" '
        select(any(.members[].peerURLs[]; contains($own)))
        | "ETCD_INITIAL_CLUSTER=" + ([.members[] | "\(.name // $node)=\(.peerURLs[0])"] | join(",") | @json)'
    save: added
    retry: [unhealthy cluster]
    timeout: 30
  - title: Start etcd
    explanation: etcd needs the printed initial-cluster, and initial-cluster-state existing, in /etc/etcd.yaml. Without them it starts a cluster of its own.
    done: *started
    run: |
      cluster=$(sed -n 's/^ETCD_INITIAL_CLUSTER=//p' <<<"$added")
      base64 -d <<<"$secretSettings" | tar -xzP --no-same-owner
      sed -i -E "s/^name:.*/name: $node/; /^(initial-cluster|initial-cluster-state|force-new-cluster):/d; s/\b$leaderAddress\b/$address/g" /etc/etcd.yaml
      [ ! -e /etc/default/etcdctl ] || sed -i "s/\b$leaderAddress\b/$address/g" /etc/default/etcdctl
      printf 'initial-cluster: %s\ninitial-cluster-state: existing\n' "$cluster" >>/etc/etcd.yaml
      systemctl enable --now etcd
  - &promote
    title: Promote the learner
    explanation: The learner gets a vote. etcd allows this once it has caught up with the leader.
    on: peer
    done: etcdctl member list | grep -F "//$address:" | grep 'false$'
    run: etcdctl member promote "$(etcdctl member list | grep -F "//$address:" | cut -d, -f1)"
    retry: [in sync with leader]

leave:
  - title: Remove the member
    on: peer
    run: |
      list=$(etcdctl member list)
      for id in $(awk -F, -v url="//$address:" 'index($4, url) { print $1 }' <<<"$list"); do
        etcdctl member remove "$id"
      done
    # If the leader is removed, it can stop before it has responded.
    retry: [unhealthy cluster, deadline exceeded, leader changed, server stopped, timed out]

actions:
  move-leader:
    title: Make this node the leader
    help: The leader hands over without an election timeout.
    on: node
    needs: etcd
    steps:
      - title: Move the leader
        on: leader
        run: etcdctl move-leader "$(etcdctl member list | grep -F "//$address:" | cut -d, -f1)"
  promote:
    title: Promote this learner
    help: Gives a learner its vote, as soon as it has caught up.
    on: node
    needs: etcd
    steps: [*promote]
  fill:
    title: Fill the database
    help: Overwrites the key ballast until etcd raises the alarm NOSPACE.
    group: Space
    on: lab
    needs: etcd
    steps:
      - title: Write until the quota is used up
        timeout: 300
        run: |
          while head -c 750000 /dev/zero | base64 -w0 | etcdctl put ballast >/dev/null; do :; done
          etcdctl alarm list | grep NOSPACE
  free-space:
    title: Free space
    help: Drops the old revisions of all keys, shrinks the files, and clears the alarm.
    group: Space
    on: lab
    needs: etcd
    steps:
      - title: Drop old revisions
        # If nothing was written since the last time, etcd says that the revision has been compacted.
        run: |
          revision=$(etcdctl endpoint status -w json | jq '.[0].Status.header.revision')
          said=$(etcdctl --command-timeout=50s compact --physical "$revision" 2>&1 | tail -n 1 || :)
          echo "$said"
          [[ $said == *compacted* ]]
      - { title: Shrink the files, on: all, run: etcdctl --command-timeout=50s defrag }
      - { title: Clear the alarm, run: etcdctl alarm disarm }

# etcd can be upgraded in any order, one member at a time. The cluster keeps the older protocol until all have the newer version.
upgrade:
  from: '3.4'
  to: '3.5'
  install: dpkg --install /var/cache/upgrade/*.deb
  steps:
    - title: Check that authentication is off
      check: true
      run: |
        [[ $(env -u ETCDCTL_USER -u ETCDCTL_PASSWORD etcdctl get --consistency=s quorate/ 2>&1) == *'user name is empty'* ]] || exit 0
        echo 'With authentication, etcd does not support a rolling upgrade from 3.4 to 3.5, whose log has other entries for it. Run etcdctl auth disable first, or go on with --set force=true.'
        [ "$force" = true ]
    - { title: Restart etcd, run: systemctl restart etcd }

recoverQuorum:
  log: { folder: /var/lib/etcd/member/wal, lastWrite: last-write "$file" }
  steps:
    - title: Check that etcd's database can be restored
      check: true
      timeout: 120
      run: |
        trap 'rm -rf /var/tmp/restore-check' EXIT
        rm -rf /var/tmp/restore-check
        data=$(grep -oP '^data-dir:\W*?\K/[\w/.-]+' /etc/etcd.yaml)
        etcdctl snapshot restore "$data/member/snap/db" --skip-hash-check --data-dir /var/tmp/restore-check
    # force-new-cluster can cut writes from the log that the database has, and members that join later would lack them.
    - title: Restore etcd's database as a cluster of one
      timeout: 120
      run: |
        url=$(grep -oP '^initial-advertise-peer-urls:\W*\K[\w:/.-]+' /etc/etcd.yaml)
        data=$(grep -oP '^data-dir:\W*?\K/[\w/.-]+' /etc/etcd.yaml)
        wal=$(grep -oP '^wal-dir:\W*?\K/[\w/.-]+' /etc/etcd.yaml) || wal=
        trap 'systemctl start etcd' EXIT
        systemctl stop etcd
        cd "$data" && rm -rf alone
        etcdctl snapshot restore member/snap/db --skip-hash-check --data-dir alone --name "$node" \
          --initial-advertise-peer-urls "$url" --initial-cluster "$node=$url" \
          --initial-cluster-token "$lab-$EPOCHSECONDS" 2>&1 | tail -n 1
        # One rename, so that member has all the data whenever this is interrupted.
        mv -T --exchange alone/member member
        [[ -z $wal || $wal -ef member/wal ]] || { rm -f "$wal"/*.{wal,tmp} && mv member/wal/*.wal "$wal"/ && rm -r member/wal; }
        rm -r alone

data:
  accepts: [archives]
  save: etcd-data save "$file"
  check: etcd-data check "$1"
  prepare: etcd-data prepare
  load: |
    etcd-data load "$1" "$lab-$loadId" $members
    # The link gets every write until etcd stops, and outlasts the switch.
    ln /var/lib/etcd/member/snap/db "$work/replaced" || echo 'note The earlier data may lack the last writes before the switch.'
  switch:
    # The leader stops last, so that its database has every acknowledged write.
    - title: Stop the followers
      on: all
      run: |
        [ -d /var/lib/etcd.new/member ] && systemctl is-active --quiet etcd || exit 0
        etcdctl endpoint status -w json | jq -e '.[0].Status | .leader == .header.member_id' || systemctl stop etcd
    - { title: Stop etcd, on: all, run: '[ ! -d /var/lib/etcd.new/member ] || systemctl stop etcd' }
    - title: Put the restored data in place
      on: all
      run: |
        if [ -d /var/lib/etcd.new/member ]; then rm -rf /var/lib/etcd/member && mv /var/lib/etcd.new/member /var/lib/etcd/; fi
        rm -rf /var/lib/etcd.new
    - { title: Start etcd, on: all, run: systemctl start etcd }

# etcd only reports its timers when it starts. Its configuration file may have changed since.
timers:
  election-timeout:
    default: 1s
    perNode: true
    read: grep -ho '"election-timeout":"[^"]*' /var/log/services/etcd/[@c]* | tail -n 1 | cut -d'"' -f4
    setting: electionTimeout
    # etcd does not start with an election timeout of less than five heartbeats.
    restore: sed -i -e /^election-timeout:/d -e /^heartbeat-interval:/d /etc/etcd.yaml && systemctl restart etcd
  heartbeat-interval:
    default: 100ms
    perNode: true
    read: grep -ho '"heartbeat-interval":"[^"]*' /var/log/services/etcd/[@c]* | tail -n 1 | cut -d'"' -f4
    restore: sed -i /^heartbeat-interval:/d /etc/etcd.yaml && systemctl restart etcd

canary:
  failover: 15
  write: etcdctl put "quorate/$drill/$n" ''
  refused: [database space exceeded, not supported for learner]
  has: |
    # With several endpoints, any member could respond.
    [[ ! ${ETCDCTL_ENDPOINTS:-} =~ [^,]*"$address":[0-9]+ ]] || ETCDCTL_ENDPOINTS=$BASH_REMATCH
    etcdctl get --consistency=s --keys-only "quorate/$drill/$n" | grep .
  list: etcdctl get --prefix --keys-only quorate/ | sed -n 's|^quorate/||p'
  remove: etcdctl del --prefix "quorate/$drill/"
  # A read that needs the quorum, as a write does. The spaces fill more than one packet, so that a path fails that only loses large ones.
  probe: |
    printf -v range '{%3000s"key":"AA==","count_only":true}'
    target=$server:${QUORATE_SERVER_PORT:-2379}
    [ "${QUORATE_SERVER_TLS:-}" != true ] || ETCDCTL_ENDPOINTS=https://$target exec etcdctl get quorate/
    # ask-http starts faster, and curl waits longer.
    said=$(ask-http "$target" /v3/kv/range "$range" 2>/dev/null) || said=$(curl -sS "$target/v3/kv/range" -d "$range")
    [[ $said != '{"header"'* ]] || exit 0
    # After `etcdctl auth enable`, only etcdctl can log in.
    [[ $said != *'user name is empty'* ]] || ETCDCTL_ENDPOINTS=$target exec etcdctl get quorate/
    jq -r .message <<<"$said" >&2
    exit 1

console:
  - etcdctl endpoint status --cluster -w table
  - etcdctl member list -w table
  - etcdctl alarm list

connect:
  - { title: etcd, port: 2379, commands: ['etcdctl --endpoints 127.0.0.1:$port endpoint status'] }

application: |
  # Without a quorum, etcd does not list its members.
  urls=$(etcdctl member list --command-timeout 1s 2>/dev/null | awk -F ', ' '$5 != "" && $6 == "false" { print $5 }' | sort | paste -sd,) || urls=
  echo "ETCDCTL_ENDPOINTS=${urls:-http://${addresses// /:2379,http://}:2379}"
  login=${ETCDCTL_USER:-}
  [ -z "$login" ] || echo "ETCDCTL_USER=${login%%:*}"
  [[ $login != *:* && -z ${ETCDCTL_PASSWORD:-} ]] || echo "ETCDCTL_PASSWORD=${ETCDCTL_PASSWORD:-${login#*:}}"
  for name in ETCDCTL_CACERT ETCDCTL_CERT ETCDCTL_KEY; do
    [ -z "${!name:-}" ] || echo "$name<${!name}"
  done

tests:
  - { title: The quota is used up, set: { quota: 4 }, do: fill, expect: no-writes, repair: free-space }

routine:
  - '"msg":"finished scheduled compaction"'
  - '"msg":"compact tree index"'
  - '"msg":"storing new hash"'
  - '"msg":"triggering snapshot"'
  - '"msg":"saved snapshot"'
  - '"msg":"compacted Raft logs"'
  - '"msg":"purged"'
  - '"msg":"trace['
  - 'setting up serving from embedded etcd failed*closed'
  # The status script finds out whether a port has TLS.
  - 'rejected connection*"remote-addr":"127.0.0.1:*"error":"EOF"'
  - 'rejected connection*"remote-addr":"127.0.0.1:*first record does not look like a TLS handshake'
  # Quorate's own writes and probes.
  - '"msg":"failed to apply request"*quorate/'
  - '"msg":"apply request took too long"*count_only:true'

causes:
  - pattern: the peer URL * is unhealthy
    sentence: The others cannot connect to this member, so it gets no snapshot when it falls behind. Correct that with etcdctl member update.
  - pattern: 'is unhealthy: '
    sentence: Clients that ask for the members get that URL. Correct advertise-client-urls in /etc/etcd.yaml, and restart etcd.
  # Freeing space would also clear this alarm, without repairing the member.
  - pattern: [alarm*CORRUPT, corrupt cluster]
    sentence: The data of a member differs from that of the others. Find the member that is down with etcdctl endpoint hashkv --cluster, and replace it. Then run etcdctl alarm disarm.
  - pattern: [alarm NOSPACE, database space exceeded]
    sentence: The database has reached its quota, and keeps every old revision until it is compacted.
    repair: free-space
  - pattern: still has force-new-cluster
    sentence: Delete that line from /etc/etcd.yaml. etcd needs no restart for that.
  - pattern: its write-ahead log in*is gone
    sentence: etcd still writes to the deleted file. Replace this member while the others have a quorum.
  - pattern: larger than the quota of this member
    sentence: Raise quota-backend-bytes in /etc/etcd.yaml and restart etcd, or delete keys.
  - pattern: its max-request-bytes is only
    sentence: That counts bytes. Raise it in /etc/etcd.yaml, and restart etcd.
  - pattern: [user name is empty, authentication failed]
    sentence: etcd asks for a password. Quorate uses the line export ETCDCTL_USER=NAME:PASSWORD in /etc/default/etcdctl of each node.
  - pattern: slow fdatasync
    sentence: The disk needs more than a second for a sync, so writes and heartbeats time out. Give etcd a faster disk, or one of its own.
  - pattern: no space left on device
    sentence: The disk is full. Free some space, and etcd starts again.
  - pattern: /*permission denied
    sentence: etcd may not use that file. Correct its owner and mode, and etcd starts again.
  - pattern: [tocommit(*) is out of range, has already been bootstrapped, member count is unequal]
    sentence: It does not find the data that the others remember. If data-dir in /etc/etcd.yaml is right, it has lost its data, and can only join again as a new member.
    repair: remove-member
  - pattern: [crc mismatch, max entry size limit exceeded, failed to open database, failed to recover v3 backend]
    sentence: Its files are damaged. It can only join again as a new member.
    repair: remove-member
  - pattern: member has been permanently removed
    sentence: It was removed from the cluster, and cannot return with its old data.
    repair: remove-member
  - pattern: [error converting YAML, error unmarshaling]
    sentence: /etc/etcd.yaml has a mistake. Correct it, and etcd starts again.
  - pattern: 'tls: certificate required'
    sentence: etcd asks its clients for a certificate. Export ETCDCTL_CACERT, ETCDCTL_CERT and ETCDCTL_KEY in /etc/default/etcdctl on each node.
  - pattern: Failed to connect to * port
    sentence: Nothing listens on that address. Check listen-client-urls in /etc/etcd.yaml, and restart etcd.

troubles:
  quota-full:
    title: The quota is used up
    challenge:
      level: medium
      report: Reads work, but every write fails.
      look: Read `etcdctl alarm list` and `etcdctl endpoint status -w table`.
      solution:
        - on: leader
          why: etcd keeps every old revision of a key until it is compacted, and these have used up the quota.
          run: etcdctl --command-timeout=50s compact --physical "$(etcdctl endpoint status -w json | jq '.[0].Status.header.revision')"
        - on: leader
          why: Compaction only frees pages inside the file, but the quota counts its size. This shrinks it, on one member after the other.
          run: etcdctl --command-timeout=50s defrag --cluster
        - on: leader
          why: The alarm refuses writes until it is cleared, even if there is space again.
          run: etcdctl alarm disarm
    set: { quota: 4 }
    stage: [{ do: fill }]
    says: [NOSPACE, free-space]
    expect: no-writes
  password-set:
    title: etcd asks for a password that clients do not have
    stage: [{ run: 'etcdctl user add root:example && etcdctl user grant-role root root && etcdctl auth enable' }]
    about: leader
    says: ETCDCTL_USER
    expect: no-writes
    mend: [{ on: all, run: 'echo export ETCDCTL_USER=root:example >/etc/default/etcdctl' }]
  quota-typo:
    title: The quota of one member is 16 bytes instead of 16 MiB
    stage: [{ on: follower, run: "sed -i '/^quota/s/[0-9]*$/16/' /etc/etcd.yaml && systemctl restart etcd" }]
    says: [NOSPACE]
    expect: no-writes
    mend: [{ on: follower, run: "sed -i '/^quota/s/16$/16777216/' /etc/etcd.yaml && systemctl restart etcd" }]
    leavesNoTrace: true
  request-limit-typo:
    title: Requests may have 10 bytes instead of 10 MiB
    challenge:
      level: medium
      report: Since the configuration was rolled out again, every write fails.
      look: Try `etcdctl put a b`, and compare its error with /etc/etcd.yaml.
      solution:
        - on: all
          why: max-request-bytes counts bytes, so every request is too large. Each member applies its own limit, and reads it only at its start. Restart one at a time, so that the quorum stays.
          run: sed -i /max-request-bytes/d /etc/etcd.yaml && systemctl restart etcd
    stage: [{ on: all, run: "echo 'max-request-bytes: 10' >>/etc/etcd.yaml && systemctl restart etcd" }]
    says: max-request-bytes
    expect: no-writes
    mend: [{ on: all, run: sed -i /max-request-bytes/d /etc/etcd.yaml && systemctl restart etcd }]
    leavesNoTrace: true
  corrupt-alarm:
    title: The alarm CORRUPT is raised
    stage:
      - run: |
          id=$(ask-http 2379 /v3/maintenance/status {} | jq .header.member_id)
          ask-http 2379 /v3/maintenance/alarm "{\"action\":\"ACTIVATE\",\"alarm\":\"CORRUPT\",\"memberID\":$id}"
    says: [CORRUPT, hashkv]
    expect: no-writes
    mend: [{ run: etcdctl alarm disarm }]
    leavesNoTrace: true
  # The WAL alone is larger than the small disk.
  disk-full:
    title: The disk of a member is full
    stage:
      - on: follower
        run: |
          systemctl stop etcd
          mv /var/lib/etcd/member/snap /dev/shm/ && ln -s /dev/shm/snap /var/lib/etcd/member/snap
          head -c 70M /dev/zero >/dev/shm/fill || systemctl start etcd
      - { run: head -c 750000 /dev/zero | base64 -w0 | etcdctl put ballast }
    about: follower
    says: The disk is full
    quotes: no space left on device
    expect: 0
    mend: [{ on: follower, run: rm /dev/shm/fill }]
  wal-damaged:
    title: The WAL of a member is damaged
    challenge:
      level: medium
      report: After a reboot, one member has not come back.
      look: Find the member that is down with `etcdctl endpoint health --cluster`, and read its log.
      solution:
        - on: follower
          why: A damaged WAL cannot be trusted, and the two other members have all the data. Stop the member, and set its files aside.
          run: systemctl stop etcd && mv /var/lib/etcd/member /var/tmp/member.damaged
        - on: leader
          why: The cluster remembers what the old member has acknowledged, so it must not return empty under the same ID. Remove it first, because a fourth voter would raise the quorum to three.
          run: etcdctl member remove "$(etcdctl member list | grep -F //$followerAddress:2380 | cut -d, -f1)"
        - on: leader
          why: Announce the new member, which gets a new ID.
          run: etcdctl member add $follower --peer-urls=http://$followerAddress:2380
        - on: follower
          why: Without data, etcd reads from its configuration which cluster to join. Give it the members that the last command has printed.
          run: |-
            sed -i -E '/^initial-cluster(-state)?:/d' /etc/etcd.yaml && printf '%s\n' 'initial-cluster-state: existing' 'initial-cluster: $leader=http://$leaderAddress:2380,$follower=http://$followerAddress:2380,$other=http://$otherAddress:2380' >>/etc/etcd.yaml
        - on: follower
          why: The member starts empty, and the leader sends it the data.
          run: systemctl start etcd
    stage:
      - on: follower
        run: |
          systemctl stop etcd
          for wal in /var/lib/etcd/member/wal/*.wal; do printf damaged | dd of="$wal" bs=1 seek=40 conv=notrunc; done
          systemctl start etcd
    about: follower
    says: [keeps crashing, member replace]
    expect: 0
  wal-deleted:
    title: The write-ahead log of a running member was deleted
    stage: [{ on: follower, run: rm -r /var/lib/etcd/member/wal }]
    about: follower
    says: [cannot start again, Replace this member]
  founder-wiped:
    title: The first member has lost its data, and was set up again with a new token
    stage:
      - { on: follower, do: move-leader }
      - run: |
          systemctl stop etcd && rm -r /var/lib/etcd/member
          sed -i 's/^initial-cluster-token:.*/&-new/' /etc/etcd.yaml && systemctl start etcd
    about: leader
    says: another cluster
    expect: 0
  removed-while-dead:
    title: A dead member was removed by hand
    stage:
      - { on: follower, act: kill }
      - run: until etcdctl member remove "$(etcdctl member list | grep -F "//$followerAddress:" | cut -d, -f1)"; do sleep 1; done
    about: follower
    says: [is not a member, member replace]
  member-never-started:
    title: A member was added, and never started
    challenge:
      level: medium
      report: All three servers are healthy, but the loss of one would stop all writes.
      look: Count the voters in `etcdctl member list -w table`.
      solution:
        - on: leader
          why: A member votes from the moment it is added, even if it never starts. Four voters need three for a quorum, so no running one may fail. Adding members with --learner avoids this.
          run: etcdctl member remove "$(etcdctl member list | grep unstarted | cut -d, -f1)"
    stage:
      - run: until etcdctl member add ghost --peer-urls="http://${address%.*}.14:2380"; do sleep 1; done
    says: [node-4, member remove]
    expect: 0
  config-typo:
    title: The configuration of a member has a typo
    stage: [{ on: follower, run: "echo 'heartbeat-interval: fast' >>/etc/etcd.yaml && systemctl restart etcd" }]
    about: follower
    says: [keeps crashing, has a mistake]
    expect: 0
    mend: [{ on: follower, run: sed -i /heartbeat-interval/d /etc/etcd.yaml }]
    leavesNoTrace: true
  file-read-only:
    title: The database file of a member is read-only
    # Root ignores file modes, so this member runs as the user etcd, as with Debian's unit.
    stage:
      - on: follower
        run: |
          systemctl stop etcd
          chown -R etcd: /var/lib/etcd && chmod 400 /var/lib/etcd/member/snap/db
          sed -i 's/exec etcd /exec as-user etcd etcd /' /etc/service/etcd/script
          systemctl start etcd
    about: follower
    says: [keeps crashing, owner and mode]
    expect: 0
    mend:
      - on: follower
        run: |
          systemctl stop etcd
          chmod 600 /var/lib/etcd/member/snap/db
          sed -i 's/exec as-user etcd /exec /' /etc/service/etcd/script
          systemctl start etcd
    leavesNoTrace: true
  listens-locally:
    title: A member only listens for clients on 127.0.0.1
    stage:
      [{ on: follower, run: "sed -i '/listen-client/s/0.0.0.0/127.0.0.1/' /etc/etcd.yaml && systemctl restart etcd" }]
    about: follower
    says: listen-client-urls
    mend:
      [{ on: follower, run: "sed -i '/listen-client/s/127.0.0.1/0.0.0.0/' /etc/etcd.yaml && systemctl restart etcd" }]
    leavesNoTrace: true
  wrong-client-url:
    title: A member advertises a port on which it does not listen
    stage: [{ on: follower, run: "sed -i '/^advertise-client/s/2379/2397/' /etc/etcd.yaml && systemctl restart etcd" }]
    about: follower
    says: [2397 is unhealthy, advertise-client-urls]
    mend: [{ on: follower, run: "sed -i '/^advertise-client/s/2397/2379/' /etc/etcd.yaml && systemctl restart etcd" }]
    leavesNoTrace: true
  wrong-peer-url:
    title: The peer URL of a member has the port for clients
    stage:
      - on: follower
        run: etcdctl member update "$(etcdctl member list | awk -F, "/, $node,/ { print \$1 }")" --peer-urls "http://$address:2379"
    about: follower
    says: [the peer URL * is unhealthy, member update]
    mend:
      - on: follower
        run: etcdctl member update "$(etcdctl member list | awk -F, "/, $node,/ { print \$1 }")" --peer-urls "http://$address:2380"
    leavesNoTrace: true

variants:
  other-ports:
    title: Clients use port 12379, and only the address of the node
    check: |
      curl -fsm 5 "$address:12379/version"
    stage:
      - on: all
        run: |
          sed -i -E "/client-urls/s|//.*|//$address:12379|" /etc/etcd.yaml
          echo "export ETCDCTL_ENDPOINTS=$address:12379" >/etc/default/etcdctl
          systemctl restart etcd
      - &commits { on: all, run: 'until etcdctl endpoint health; do sleep 1; done' }
  started-by-hand:
    title: One member was started from a shell, with arguments and another data folder
    check: |
      [ "$node" != "$follower" ] || pgrep -a etcd | grep -F /root/data
    stage:
      - on: follower
        run: |
          systemctl stop etcd
          mv /var/lib/etcd /root/data
          setsid etcd --name "$node" --data-dir /root/data --listen-peer-urls "http://$address:2380" \
            --listen-client-urls "http://$address:2379,http://127.0.0.1:2379" --advertise-client-urls "http://$address:2379" \
            </dev/null >/root/etcd.log 2>&1 &
      - *commits
  peer-tls:
    title: The members use TLS with each other
    check: |
      etcdctl member list | grep -F "https://$address:2380"
    stage:
      - run: |
          etcdctl member list | while IFS=, read -r id _ _ url _; do etcdctl member update "$id" --peer-urls="https:${url#*:}" && sleep 1; done
      - on: all
        run: |
          sed -i -E '/peer-urls|^initial-cluster:/s/http:/https:/g' /etc/etcd.yaml
          echo 'peer-transport-security: { auto-tls: true }' >>/etc/etcd.yaml
          systemctl restart etcd
      - *commits
  wal-dir:
    title: The WAL has its own folder, metrics have a port, and revisions are compacted
    check: |
      ls /srv/wal/*.wal
      curl -fsm 5 -o /dev/null "$address:2381/metrics"
      grep '^auto-compaction-retention' /etc/etcd.yaml
    stage:
      - on: all
        run: |
          systemctl stop etcd
          mv /var/lib/etcd/member/wal /srv/wal
          printf '%s\n' 'wal-dir: /srv/wal' "listen-metrics-urls: http://$address:2381" \
            'auto-compaction-mode: periodic' 'auto-compaction-retention: 1h' >>/etc/etcd.yaml
          systemctl start etcd
      - *commits
