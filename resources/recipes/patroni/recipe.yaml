format: 1
name: patroni
title: Patroni
purpose: Keeps PostgreSQL available, and promotes a standby when the primary fails.
summary: PostgreSQL with automatic failover. Patroni keeps the leader lock in etcd, which runs on the same nodes.
nodes: { default: 3, max: 7 }
memoryMiB: 384
needs:
  root: PostgreSQL runs as the user postgres, and guides manage its files as root.
programs: [patronictl, patroni, psql, pg_ctl, pg_isready, pgbench, etcdctl]

settings:
  ttl:
    title: Leader lock
    help: A standby is promoted when the lock was not renewed for this long. Patroni itself uses 30 s.
    type: integer
    default: 20
    min: 20
    max: 60
    unit: s
  synchronous:
    title: Synchronous mode
    help: Commits wait for one standby. Only that one can be promoted.
    type: boolean
    default: false
  failsafe:
    title: Failsafe mode
    help: Without etcd, the primary goes on as long as every other Patroni responds to it.
    type: boolean
    default: false
  haproxy:
    title: HAProxy for applications
    help: For drivers that take one host. Each application of `quorate run` gets an HAProxy on 127.0.0.1, which finds the primary by Patroni's health checks.
    type: boolean
    default: false

config:
  about: the parameters of postgresql.conf, in Patroni's dynamic configuration
  example: work_mem=32MB
  reserved:
    synchronous_standby_names: synchronous
    include: none
    include_dir: none
    include_if_exists: none
    config_file: none
    data_directory: none
    external_pid_file: none
    hba_file: none
    ident_file: none
    listen_addresses: none
    port: none
    unix_socket_*: none
    password_encryption: none
    hot_standby: none
    cluster_name: none
    primary_conninfo: none
    primary_slot_name: none
    recovery_target*: none
    default_transaction_read_only: none
    full_page_writes: none
    logging_collector: none
    log_destination: none
    log_directory: none
    log_filename: none
    log_line_prefix: none
    log_timezone: none
    lc_messages: none
  # Patroni only takes the parameters of a standby's recovery from a section of their own.
  set: |
    file=/etc/patroni/parameters.json section=parameters
    case ${key,,} in archive_cleanup_command | recovery_end_command | recovery_min_apply_delay | restore_command) section=recovery_conf ;; esac
    touch $file
    jq -s --arg section $section --arg key "${key,,}" --arg value "$value" 'add | .[$section][$key] = $value' $file >$file.new
    mv $file.new $file
  # All nodes have one image, and every deploy has this node.
  check: '[ "$node" != node-1 ] || try-parameters /etc/patroni/parameters.json'

services:
  etcd: { run: exec etcd --config-file /etc/etcd.yaml }
  patroni:
    # /run is empty at each start.
    run: |
      mkdir -p -m 1777 /run/postgresql
      exec as-user postgres patroni /etc/patroni/config.yml

logs:
  postgresql: { path: /var/log/postgresql/postgresql.log, user: postgres }

ports:
  8008: Patroni

databases:
  postgres:
    title: PostgreSQL
    label: streaming
    kind: primary
    service: patroni
    user: postgres
    kill: pkill -KILL -F /var/lib/postgresql/data/postmaster.pid
    ports: 5432
    data: /var/lib/postgresql/data
    writtenBy: /usr/lib/postgresql/17/bin/postgres
    words: { leader: primary, follower: standby, term: timeline }
    # Before it promotes, a standby asks the others for their positions.
    promotedBy: { title: Patroni, needs: etcd, choosesNewest: true }
    forecast: { timeoutName: ttl, handsOverOnStop: true, restartsInPlace: true, afterWipe: resync }
    indexCounts: bytes
    # The size of a file needs no lock on its table. The limit -2 marks what an interrupted DROP DATABASE has left.
    unreplicated: |
      psql -XAt0c 'SELECT datname FROM pg_database WHERE datallowconn AND datconnlimit <> -2 ORDER BY 1' |
        xargs -0 -I{} env PGDATABASE={} psql -XAtc "SELECT 'the unlogged table ' || current_database() || '.' || oid::regclass FROM pg_class
          WHERE relpersistence = 'u' AND relkind = 'r' AND (pg_stat_file(pg_relation_filepath(oid), true)).size > 0"
    status: exec postgres-status
  etcd:
    kind: majority
    label: Raft
    ports: { peers: 2380, clients: 2379 }
    data: /var/lib/etcd
    writtenBy: etcd
    forwardsWrites: true
    words: { id: Member ID }
    forecast: { timeoutName: election timeout, handsOverOnStop: true, afterWipe: replace }
    status: exec etcd-status
    stored: { files: [/etc/etcd.yaml, /var/lib/etcd/member/snap/db], status: stored-members "$file" }

prepare:
  - title: Configure etcd and Patroni
    run: |
      cat >/etc/etcd.yaml <<EOF
      name: $node
      data-dir: /var/lib/etcd
      listen-peer-urls: http://0.0.0.0:2380
      listen-client-urls: http://0.0.0.0:2379
      initial-advertise-peer-urls: http://$address:2380
      advertise-client-urls: http://$address:2379
      initial-cluster-token: $lab
      enable-grpc-gateway: true
      EOF
      cat >/etc/patroni/config.yml <<EOF
      scope: lab
      name: $node
      log: { format: "%(levelname)s: %(message)s" }
      restapi: { listen: "0.0.0.0:8008", connect_address: "$address:8008" }
      etcd3: { hosts: "${addresses// /:2379,}:2379" }
      tags: { nofailover: false }
      EOF
      # The lab's own parameters go into etcd, because Patroni ignores max_connections and some others in this file.
      own=$(cat /etc/patroni/parameters.json 2>/dev/null) || own={}
      # Each node with this section may create the cluster, and the fastest would be the primary.
      [ "$node" != "$leader" ] || cat >>/etc/patroni/config.yml <<EOF
      bootstrap:
        initdb: [data-checksums, no-sync, locale: C.UTF-8]
        dcs:
          ttl: $ttl
          loop_wait: 2
          retry_timeout: 6
          synchronous_mode: $synchronous
          failsafe_mode: $failsafe
          postgresql: $(jq -c '{ use_pg_rewind: true, parameters: { shared_buffers: "32MB", jit: "off" } } * .' <<<"$own")
      EOF
      cat >>/etc/patroni/config.yml <<EOF
      postgresql:
        listen: 0.0.0.0:5432
        connect_address: $address:5432
        data_dir: /var/lib/postgresql/data
        use_unix_socket: true
        basebackup: { checkpoint: fast }
        parameters:
          unix_socket_directories: /run/postgresql
          logging_collector: "on"
          log_directory: /var/log/postgresql
          log_filename: postgresql.log
        pg_hba:
          - local all all trust
          - local replication all trust
          - host all all all scram-sha-256
          - host replication all all scram-sha-256
      EOF

founders: all
bootstrap:
  - title: Start etcd
    explanation: Each etcd knows all members from the start. They elect a leader once a majority runs.
    done: &etcdStarted systemctl -q is-enabled etcd
    run: |
      list=
      for member in $members; do list+=",${member%=*}=http://${member#*=}:2380"; done
      echo "initial-cluster: ${list#,}" >>/etc/etcd.yaml
      systemctl enable --now etcd
  - { title: Wait for etcd, readOnly: true, run: etcdctl endpoint health, retry: true }
  - title: Make a password
    explanation: Every node needs the same password for PostgreSQL's superuser and for replication.
    on: peer
    run: od -An -N12 -tx1 /dev/urandom | tr -d ' '
    save: password
  - title: Start Patroni
    explanation: The node with a bootstrap section takes the leader lock in etcd and runs initdb. The others copy its data.
    done: &patroniStarted systemctl -q is-enabled patroni
    run: |
      (umask 077; echo "*:*:*:postgres:$password" >/root/.pgpass)
      cat >>/etc/patroni/config.yml <<EOF
        authentication:
          superuser: { username: postgres, password: "$password" }
          replication: { username: replicator, password: "$password" }
      EOF
      systemctl enable --now patroni
  - title: Wait until Patroni has created the cluster
    readOnly: true
    on: peer
    run: until curl -sfo /dev/null 127.0.0.1:8008/primary; do sleep 0.5; done
    timeout: 180
  - title: Wait for a synchronous standby, if commits need one
    readOnly: true
    run: |
      [[ $synchronous == true && $addresses == *' '* ]] || exit 0
      until [[ $(curl -s 127.0.0.1:8008/cluster) == *'"sync_standby"'* ]]; do sleep 0.5; done
    timeout: 180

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
  - title: Check that a standby can copy the data
    on: leader
    check: true
    run: |
      [[ $(ask-patroni /patroni) != *'"pause": true'* ]] || { echo 'Patroni is paused, so it would create no standby. Resume it first.' >&2; exit 1; }
      login() { /usr/bin/python3 -c 'import sys, yaml; print(yaml.safe_load(sys.stdin)["postgresql"]["authentication"]["replication"].get(sys.argv[1], ""))' "$1" </etc/patroni/config.yml; }
      said=$(PGUSER=$(login username) PGPASSWORD=$(login password) psql -Xw "host=$leaderAddress replication=true" -c IDENTIFY_SYSTEM 2>&1) && exit
      # A rule for the standbys need not cover the primary's own address.
      [[ $said == *pg_hba.conf* && $(psql -XAtc 'SELECT count(*) FROM pg_stat_replication') != 0 ]] ||
        { echo "The replication login of /etc/patroni/config.yml does not work: ${said##*failed: }" >&2; exit 1; }
  - title: Read the settings
    on: leader
    readOnly: true
    save: secretSettings
    run: |
      # They can name more files, e.g. keys.
      for path in /etc/etcd.yaml /etc/default/etcdctl $(grep -oP '(-file: *|-key=)"?\K/[\w./-]+' /etc/etcd.yaml) \
        /etc/patroni/config.yml /root/.pgpass $(grep -oP '/(etc|opt|usr/local)/[\w./-]+' /etc/patroni/config.yml); do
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
  - title: Add a learner to etcd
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
    explanation: etcd starts with the settings of the leader, and with the list of members that it must find.
    done: *etcdStarted
    run: |
      cluster=$(sed -n 's/^ETCD_INITIAL_CLUSTER=//p' <<<"$added")
      base64 -d <<<"$secretSettings" | tar -xzP --no-same-owner
      sed -i -E "s/^name:.*/name: $node/; /^(initial-cluster|initial-cluster-state|force-new-cluster):/d; s/\b$leaderAddress\b/$address/g" /etc/etcd.yaml
      [ ! -e /etc/default/etcdctl ] || sed -i "s/\b$leaderAddress\b/$address/g" /etc/default/etcdctl
      printf 'initial-cluster: %s\ninitial-cluster-state: existing\n' "$cluster" >>/etc/etcd.yaml
      systemctl enable --now etcd
  - title: Promote the learner
    explanation: The learner gets a vote. etcd allows this once it has caught up with the leader.
    on: peer
    done: etcdctl member list | grep -F "//$address:" | grep 'false$'
    run: etcdctl member promote "$(etcdctl member list | grep -F "//$address:" | cut -d, -f1)"
    retry: [in sync with leader]
  # Tags belong to one node, and only the founder may create the cluster.
  - title: Start Patroni
    explanation: Patroni finds the leader in etcd, copies its data, and starts a standby.
    done: *patroniStarted
    run: |
      config=$(awk '/^[a-z]/ { skips = /^(name|tags|bootstrap):/ } !skips' /etc/patroni/config.yml | sed -E "/\b(listen|connect_address):/s/\b$leaderAddress\b/$address/g")
      printf '%s\n' "name: $node" 'tags: { nofailover: false }' "$config" >/etc/patroni/config.yml
      chmod a+r /etc/patroni/config.yml
      # Patroni must be able to read the keys that it names.
      base64 -d <<<"$secretSettings" | tar -tzvP | awk '$2 != "root/root" && $NF !~ /config.yml$/ { sub("/", ":", $2); print $2, $NF }' | xargs -rn 2 chown
      systemctl enable --now patroni
  # Only a list that names a member gets the new one, so that a proxy or another etcd stays in use.
  - title: Add the address of its etcd
    explanation: Patroni then also finds etcd when the members that it knew are down.
    on: all
    run: |
      names=$(sed -E 's/=\S+//g; s/ /|/g' <<<"$members")
      for form in "$address ${addresses// /|}" "$node $names"; do
        sed -i -E "/^etcd3:/,/^[a-z]/{ /\b($node|$address):/!s/hosts: *\"?([^\" ]*,)?(${form#* }):$etcdPort[^\" }]*/&,${form% *}:$etcdPort/ }" /etc/patroni/config.yml
      done
  - title: Turn strict mode on again, if a recovery has turned it off
    done: '[ ! -e /etc/patroni/was-synchronous_mode_strict ]'
    on: leader
    timeout: 600
    run: |
      [ -e /etc/patroni/was-synchronous_mode_strict ] || exit 0
      until [ "$(psql -XAtc "SELECT count(*) FROM pg_stat_replication WHERE application_name = '$node' AND state = 'streaming'")" != 0 ]; do sleep 0.5; done
      patronictl edit-config --force -s synchronous_mode_strict=true
      rm /etc/patroni/was-synchronous_mode_strict

leave:
  # patronictl ends with 0 if Patroni refuses, so its output decides, here and in the actions.
  - title: Hand over, if it is the primary
    run: |
      [ "$node" = "$leader" ] || exit 0
      said=$(patronictl switchover --force --leader "$node" | grep -v '^[+|]')
      echo "$said"
      [[ $said != *'Switchover failed'* || $said == *'status unknown'* ]]
    retry: [no good candidates, can not find sync_standby]
    timeout: 120
  - { title: Stop Patroni, run: systemctl disable --now patroni }
  - title: Remove the member of etcd
    on: peer
    run: |
      list=$(etcdctl member list)
      for id in $(awk -F, -v url="//$address:" 'index($4, url) { print $1 }' <<<"$list"); do
        etcdctl member remove "$id"
      done
    # If the leader is removed, it can stop before it has responded.
    retry: [unhealthy cluster, deadline exceeded, leader changed, server stopped, timed out]

forget:
  # Otherwise patronictl waits for the old address. A Patroni that runs gets the members from etcd.
  - title: Update the addresses of etcd
    on: others
    run: &forgetHosts |
      list() { sed -n '/^etcd3:/,/^[a-z]/p' /etc/patroni/config.yml | grep -oP "[\w.-]+(?=:$etcdPort\b)"; }
      for host in $(list); do
        [[ $host =~ ^(node-|${address%.*}\.1)[1-7]$ && " ${members//=/ } " != *" $host "* ]] || continue
        # The list must not become empty.
        if [ "$(list | wc -l)" = 1 ]; then edit="s/\b$host:/${addresses%% *}:/"; else edit="/^ *- *.?$host:/d; s/, *$host:$etcdPort|\b$host:$etcdPort, *//"; fi
        sed -i -E "/^etcd3:/,/^[a-z]/{ $edit }" /etc/patroni/config.yml
      done

actions:
  switchover:
    title: Make this node the primary
    help: Patroni stops the primary cleanly, and promotes this standby. Refused if the standby lacks commits.
    whichNode: The standby to promote.
    on: node
    needs: postgres
    effect: promotes node
    steps:
      - title: Switch over
        timeout: 120
        run: |
          said=$(patronictl switchover --force --leader "$leader" --candidate "$node" | grep -v '^[+|]')
          echo "$said"
          [[ $said != *'Switchover failed'* || $said == *'status unknown'* ]]
      - &promoted
        title: Wait until it takes writes
        run: until [ "$(psql -XAtc 'SELECT pg_is_in_recovery()')" = f ]; do sleep 0.5; done
  failover:
    title: Fail over to this node
    help: Promotes this standby when Patroni does not, e.g. while it is paused, or without a synchronous standby.
    whichNode: The standby to promote.
    loses: The commits that this standby has not received.
    on: node
    needs: etcd
    effect: promotes node
    steps:
      - title: Fail over
        timeout: 120
        run: |
          said=$(patronictl failover --force --candidate "$node" | grep -v '^[+|]')
          echo "$said"
          [[ $said != *'Failover failed'* || $said == *'status unknown'* ]]
      - *promoted
  pause:
    title: Pause Patroni
    help: For maintenance. Until you resume, Patroni neither promotes a standby nor starts PostgreSQL.
    group: Patroni
    on: lab
    needs: etcd
    effect: none
    steps:
      - title: Pause
        timeout: 120
        run: |
          said=$(patronictl pause --wait)
          echo "$said"
          [[ $said != *Failed* ]]
      # patronictl only waits for one loop. A Patroni that is late would still demote a server that you promote.
      - title: Wait until each Patroni is paused
        on: all
        run: |
          systemctl -q is-active patroni || exit 0
          [[ $(ask-patroni /patroni) == *'"pause": true'* ]] || { echo "Patroni on $node is not paused." && exit 1; }
        retry: true
  resume:
    title: Resume Patroni
    help: Failovers are automatic again. A second primary is demoted, and loses its own commits.
    group: Patroni
    on: lab
    needs: etcd
    effect: ends split
    steps:
      - title: Resume
        timeout: 120
        run: |
          said=$(patronictl resume --wait)
          echo "$said"
          [[ $said != *Failed* ]]
  synchronous:
    title: Set synchronous mode
    help: Commits wait for one standby, and only that one can be promoted.
    group: Patroni
    on: lab
    needs: etcd
    effect: none
    settings:
      enabled:
        { title: Synchronous mode, help: Otherwise a failover can lose the last commits., type: boolean, default: true }
      strict: { title: Strict, help: Commits also wait while there is no standby., type: boolean, default: false }
    steps:
      - title: Change the configuration
        run: patronictl edit-config --force -s "synchronous_mode=$enabled" -s "synchronous_mode_strict=$strict"
  failsafe:
    title: Set failsafe mode
    help: Without etcd, the primary goes on as long as every other Patroni responds to it.
    group: Patroni
    on: lab
    needs: etcd
    effect: none
    settings:
      enabled:
        { title: Failsafe mode, help: Otherwise the primary demotes itself without etcd., type: boolean, default: true }
    steps:
      - { title: Change the configuration, run: patronictl edit-config --force -s "failsafe_mode=$enabled" }
  nofailover:
    title: Set the tag nofailover
    help: Patroni never promotes a node with this tag.
    group: Patroni
    on: node
    effect: none
    settings:
      enabled: { title: Never promote it, help: Otherwise it can become the primary., type: boolean, default: true }
    steps:
      - title: Change the tag
        run: |
          sed -i -E "s/nofailover: \w+/nofailover: $enabled/" /etc/patroni/config.yml
          grep "nofailover: $enabled" /etc/patroni/config.yml
          systemctl reload patroni
  rejoin:
    title: Demote the old primary
    help: Restarts a Patroni that hangs. It then demotes the old primary, and rewinds it.
    whichNode: The primary without the leader lock.
    loses: The commits that only this node has.
    repairs: old primary
    group: Repair
    on: node
    steps:
      - title: Check the leader lock
        on: leader
        run: |
          holder=$(etcdctl get --print-value-only /service/lab/leader)
          [ "$holder" = "$leader" ] || { echo "$leader does not hold the leader lock: ${holder:-nobody} does." >&2; exit 1; }
      - &restart-patroni
        title: Restart Patroni
        run: |
          if systemctl -q is-active patroni; then systemctl kill --signal=KILL patroni; fi
          systemctl enable --now patroni
      - &streams
        title: Wait until it replicates
        run: until [ "$(psql -XAtc 'SELECT status FROM pg_stat_wal_receiver' 2>/dev/null)" = streaming ]; do sleep 0.5; done
        timeout: 180
  restart-patroni:
    title: Restart Patroni
    help: Kills a Patroni that hangs, and starts it again. PostgreSQL keeps running.
    group: Repair
    on: node
    effect: ends split
    steps:
      - *restart-patroni
      - { title: Wait until it responds, run: ask-patroni /patroni >/dev/null, retry: true }
  allow-logins:
    title: Allow the logins of the cluster
    help: Puts rules for postgres and replicator first in pg_hba.conf, and in each list from which Patroni writes that file.
    group: Repair
    on: lab
    effect: ends split
    steps:
      # Patroni only rewrites pg_hba.conf in a reload, for which it must log in.
      - title: Add the rules to pg_hba.conf and config.yml
        on: all
        run: |
          rules=$(cluster-logins)
          RULES=$rules perl -0pi -e '
            my @rules = split /\n/, $ENV{RULES};
            next if /pg_hba:\W*\Q$rules[0]/;
            s/^( +pg_hba: *\n)(?=( *)- )/$1 . join "", map "$2- $_\n", @rules/me or s/^( +pg_hba: *\[)/$1 . join "", map "$_, ", @rules/me;
          ' /etc/patroni/config.yml
          cd /var/lib/postgresql/data
          [ -e postmaster.pid ] || exit 0
          file=$(sed -n "s/^hba_file = '\(.*\)'/\1/p" postgresql.conf)
          old=$(cat "${file:=pg_hba.conf}")
          printf '%s\n' "$rules" "$old" >"$file"
          ! pgrep -xF postmaster.pid postgres || pkill -HUP -F postmaster.pid
      - title: Add them to the list in etcd, if there is one
        run: |
          config=$(etcdctl get --print-value-only /service/lab/config)
          jq -e .postgresql.pg_hba <<<"$config" >/dev/null || exit 0
          jq --arg rules "$(cluster-logins)" '($rules / "\n") as $new | {postgresql: {pg_hba: ($new + (.postgresql.pg_hba - $new))}}' <<<"$config" |
            patronictl edit-config --force --apply -
      - { title: Reload Patroni, on: all, run: '! systemctl -q is-active patroni || systemctl reload patroni' }
  reinit:
    title: Copy the data again
    help: Replaces the data of this standby by a new copy, e.g. if it cannot be rewound.
    whichNode: The standby to copy to.
    loses: All data of PostgreSQL on this node.
    group: Repair
    on: node
    needs: postgres
    effect: replaces node
    steps:
      - title: Reinitialize
        timeout: 180
        run: |
          said=$(patronictl reinit --force --wait lab "$node" | grep -v '^[+|]')
          echo "$said"
          [[ $said == *Success* ]]
      - *streams

recoverQuorum:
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
    # Patroni would wait for the lock to expire, and promote no standby that was behind or not synchronous.
    - title: Remove what etcd says about the lost nodes
      retry: true
      run: |
        for key in leader sync status failsafe; do etcdctl del "/service/lab/$key"; done
        for key in $(etcdctl get --prefix --keys-only /service/lab/members/); do [ "$key" = "/service/lab/members/$node" ] || etcdctl del "$key"; done
    # Neither can be changed without a quorum. The files note what to turn on again.
    - title: Turn off pause and strict mode for now, if they are on
      retry: true
      run: |
        config=$(etcdctl get --print-value-only /service/lab/config)
        for key in pause synchronous_mode_strict; do
          jq -e ".$key" <<<"$config" >/dev/null || continue
          touch "/etc/patroni/was-$key"
          config=$(jq -c "del(.$key)" <<<"$config")
          printf %s "$config" | etcdctl put /service/lab/config
        done
    - title: Allow the promotion of this node, if a tag forbids it
      run: |
        sed -i -E 's/(nofailover: *)(true|yes|on)\b/\1false/I; s/(failover_priority: *)(0|-[0-9]+)\b/\11/' /etc/patroni/config.yml
    - { title: Let Patroni use only this etcd, run: *forgetHosts }
    - title: Restart Patroni
      run: |
        if systemctl -q is-active patroni; then systemctl kill --signal=KILL patroni; fi
        systemctl enable --now patroni
    - title: Wait until it is the primary
      retry: true
      timeout: 120
      run: |
        ask-patroni /primary >/dev/null && [ "$(psql -XAtc 'SELECT pg_is_in_recovery()')" = f ] || { tail -n 1 /var/log/services/patroni/current; exit 1; }
    - title: Pause Patroni again, if it was paused
      run: |
        [ -e /etc/patroni/was-pause ] || exit 0
        patronictl edit-config --force -s pause=true
        rm /etc/patroni/was-pause

data:
  accepts: [archives, several-files, add]
  save: pg-data save postgres "$file"
  check: pg-data check postgres "$@"
  prepare: pg-data prepare postgres
  load: pg-data load postgres
  discard: pg-data discard postgres

timers:
  ttl:
    default: 30s
    read: echo "$(ask-patroni /config | jq -r '[(.ttl // 30 | tonumber), 20] | max')s"
    setting: ttl
    # Patroni lowers the other two unless ttl is at least loop_wait plus twice retry_timeout.
    restore: &default-timers patronictl edit-config --force -s ttl=30 -s loop_wait=10 -s retry_timeout=10
  loop_wait:
    default: 10s
    read: echo "$(ask-patroni /config | jq -r '.loop_wait // 10')s"
    restore: *default-timers
  retry_timeout:
    default: 10s
    read: echo "$(ask-patroni /config | jq -r '.retry_timeout // 10')s"
    restore: *default-timers
  primary_start_timeout:
    default: 300s
    read: echo "$(ask-patroni /config | jq -r '.primary_start_timeout // .master_start_timeout // 300')s"
    restore: patronictl edit-config --force -s primary_start_timeout=300
  election-timeout of etcd:
    default: 1s
    perNode: true
    read: grep -ho '"election-timeout":"[^"]*' /var/log/services/etcd/[@c]* | tail -n 1 | cut -d'"' -f4
    # etcd does not start with an election timeout of less than five heartbeats.
    restore: sed -i -e /^election-timeout:/d -e /^heartbeat-interval:/d /etc/etcd.yaml && systemctl restart etcd
  heartbeat-interval of etcd:
    default: 100ms
    perNode: true
    read: grep -ho '"heartbeat-interval":"[^"]*' /var/log/services/etcd/[@c]* | tail -n 1 | cut -d'"' -f4
    restore: sed -i /^heartbeat-interval:/d /etc/etcd.yaml && systemctl restart etcd

# libpq finds the primary among the addresses. Each dead one costs a second, so in a fixed order two of them would stop all writes.
canary:
  database: postgres
  failover: 50
  prepare: |
    psql -Xq "host=${addresses// /,} target_session_attrs=read-write load_balance_hosts=random connect_timeout=1" \
      -c 'SELECT pg_advisory_xact_lock(0); CREATE TABLE IF NOT EXISTS quorate_canary (drill text, n int)'
  write: |
    psql -Xq "host=${addresses// /,} target_session_attrs=read-write load_balance_hosts=random connect_timeout=1" \
      -v ON_ERROR_STOP=1 -v drill="$drill" -v n="$n" <<<"INSERT INTO quorate_canary VALUES (:'drill', :n)"
  refused: [connection to server at, read-only transaction]
  has: |
    psql -XAt -v ON_ERROR_STOP=1 -v drill="$drill" -v n="$n" <<<"SELECT n FROM quorate_canary WHERE drill = :'drill' AND n = :n" | grep .
  list: |
    psql -XAt "host=${addresses// /,} target_session_attrs=read-write load_balance_hosts=random connect_timeout=1" \
      -v ON_ERROR_STOP=1 <<<"SELECT 'TABLE quorate_canary' WHERE to_regclass('quorate_canary') IS NOT NULL \gexec"
  remove: |
    psql -Xq "host=${addresses// /,} target_session_attrs=read-write load_balance_hosts=random connect_timeout=1" -v ON_ERROR_STOP=1 \
      -v drill="$drill" <<<"SELECT format('DELETE FROM quorate_canary WHERE drill = %L', :'drill') WHERE to_regclass('quorate_canary') IS NOT NULL \gexec"
  # The query and its result each fill more than one packet, so that a path fails that only loses large ones.
  probe: |
    printf -v text %3000s
    psql -XAt "host=$server port=${QUORATE_SERVER_PORT:-5432} target_session_attrs=read-write" -c "SELECT '$text'"
  probeFollower: |
    printf -v text %3000s
    psql -XAt "host=$server port=${QUORATE_SERVER_PORT:-5432}" -c "SELECT '$text'"

console:
  - patronictl list
  - patronictl history
  - patronictl show-config
  - etcdctl get --prefix /service/lab/
  - psql -x -c 'SELECT * FROM pg_stat_replication'

connect:
  - title: PostgreSQL
    port: 5432
    commands:
      ['PGPASSWORD=$(quorate exec -n $lab $node -- cut -d: -f5 /root/.pgpass) psql -h 127.0.0.1 -p $port -U postgres']
  - { title: Patroni, port: 8008, commands: ['curl 127.0.0.1:$port/cluster'] }
  - { title: etcd, port: 2379, commands: ['etcdctl --endpoints 127.0.0.1:$port get --prefix /service/lab/'] }

application:
  variables: |
    port=${PGPORT:-5432}
    api=$(sed -n '/^restapi:/,/^[a-z]/p' /etc/patroni/config.yml)
    apiPort=$(grep -oPm 1 'listen: *\S*:\K\d+' <<<"$api") || apiPort=8008
    if [[ $api == *certfile* ]]; then scheme=https; else scheme=http; fi
    servers=${addresses// /:$port,}:$port
    echo "POSTGRES_SERVERS=$servers"
    echo "PATRONI_URLS=$scheme://${addresses// /:$apiPort,$scheme://}:$apiPort"
    if [ "$haproxy" = true ]; then hosts=127.0.0.1 port=5432 servers=127.0.0.1:5432; else hosts=${addresses// /,}; fi
    password=$([ ! -e /root/.pgpass ] || sed -n 's/^\*:\*:\*:postgres://p' /root/.pgpass | head -n 1)
    printf '%s\n' "PGHOST=$hosts" "PGPORT=$port" PGUSER=postgres "PGPASSWORD=$password" PGDATABASE=postgres PGTARGETSESSIONATTRS=read-write
    encoded=$(jq -rn --arg text "$password" '$text | @uri')
    echo "DATABASE_URL=postgresql://postgres:$encoded@$servers/postgres?target_session_attrs=read-write"
    echo "JDBC_DATABASE_URL=jdbc:postgresql://$servers/postgres?targetServerType=primary&user=postgres&password=$encoded"
  proxy:
    title: HAProxy
    when: haproxy
    # The checks are as frequent as in Patroni's own example. Sessions with a server that fails them are closed.
    run: |
      url=${PATRONI_URLS%%,*} tls=
      [[ $url != https:* ]] || tls='check-ssl verify none'
      listen() {
        printf '%s\n' "listen $1" "  bind 127.0.0.1:$2" "  option httpchk GET /$1" '  http-check expect status 200'
        for server in ${POSTGRES_SERVERS//,/ }; do
          echo "  server ${server%:*} $server check port ${url##*:} $tls inter 3s fall 3 rise 2 on-marked-down shutdown-sessions"
        done
      }
      cat >/tmp/haproxy.cfg <<EOF
      global
        maxconn 1000
        max-spread-checks 10ms
        stats socket /tmp/haproxy.sock
      defaults
        mode tcp
        timeout connect 4s
        timeout check 5s
        timeout client 30m
        timeout server 30m
      $(listen primary 5432)
      $(listen replica 5433)
      EOF
      exec haproxy -db -f /tmp/haproxy.cfg
    # HAProxy sends clients to every server that it has not checked yet.
    ready: |
      until stats=$(socat - /tmp/haproxy.sock <<<'show stat' 2>/dev/null) && [[ $stats == *replica* && $stats != *INI,* ]]; do sleep 0.05; done

tests:
  - { title: Only one standby is synchronous, nodes: 5, set: { synchronous: true }, expect: 1 }
  - { title: Patroni is paused, do: pause, expect: followers, repair: resume }
  - { title: etcd is stopped on the primary, on: leader, run: systemctl stop etcd, expect: 0 }
  - { title: No standby may be promoted, on: followers, do: nofailover, expect: followers }
  - { title: Patroni hangs on the primary, on: leader, run: systemctl kill --signal=STOP patroni, expect: split }
  - title: etcd has no quorum in failsafe mode
    set: { failsafe: true }
    on: followers
    run: systemctl stop etcd
    expect: 0

routine:
  - 'LOG:  checkpoint '
  - 'LOG:  restartpoint '
  - 'LOG:  recovery restart point at'
  - 'ERROR:  cannot execute * in a read-only transaction'
  - 'ERROR:  relation "quorate_canary" does not exist'
  - 'INFO: no action. I am'
  - 'INFO: PAUSE: no action. I am'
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
  # The status script and the probes hang up after a timeout, and pg_isready asks a server that is starting.
  - 'could not receive data from client: Connection reset by peer'
  - 'could not send data to client: Broken pipe'
  - 'FATAL:  connection to client lost'
  - '] FATAL:  the database system is'
  - 'Exception happened during processing of request from 127.0.0.1'
  - 'BrokenPipeError: '

causes:
  - pattern: 'pg_stat_archiver: '
    sentence: The server keeps its WAL until archive_command succeeds, so its disk fills up. Its log has the error.
  - pattern: 'pg_replication_slots: '
    sentence: Let the consumer of the slot catch up, or remove the slot. An invalid slot can only be dropped.
  - pattern: ['pg_file_settings: ', 'pg_hba_file_rules: ', 'pg_ident_file_mappings: ']
    sentence: Correct that where it is set, with patronictl edit-config, in /etc/patroni/config.yml or with ALTER SYSTEM. Until then, PostgreSQL may not start again.
  - pattern: [Pending restart (, 'pending_restart: ']
    sentence: Apply it with patronictl restart, or undo the change.
  - pattern: [maximum_lag_on_failover is, My wal position exceeds maximum replication lag]
    sentence: Patroni only promotes a standby that lags by at most maximum_lag_on_failover bytes. Raise it with patronictl edit-config, or accept the loss with patronictl failover.
  - pattern: its connect_address is
    sentence: The other members use that address, and reach themselves, so a switchover fails. Put the node's own address into /etc/patroni/config.yml, and reload Patroni.
  - pattern: 'checksum_failures: '
    sentence: Its log names the damaged file. Copy the data again with patronictl reinit, on a primary after a switchover. pg_stat_reset clears the count.
  - pattern: 'datconnlimit: '
    sentence: A DROP DATABASE was interrupted. Run it again.
  - pattern: its replay of the WAL is paused
    sentence: Its readers see old data.
    command: psql -c 'SELECT pg_wal_replay_resume()'
  - pattern: ['no pg_hba.conf entry for host "[local]"', 'pg_hba.conf rejects connection for host "[local]"']
    sentence: Its list postgresql.pg_hba lacks the login of Patroni, which Patroni needs even to apply a corrected list.
    repair: allow-logins
  - pattern:
      [
        requested WAL segment * has already been removed,
        can no longer get changes from replication slot,
        can no longer access replication slot,
      ]
    sentence: The primary no longer has the WAL that this standby needs.
    repair: reinit
  - pattern: password authentication failed for user "replicator"
    sentence: The primary does not accept its password. Correct postgresql.authentication.replication in /etc/patroni/config.yml, and restart Patroni.
  - pattern: [no pg_hba.conf entry for replication, pg_hba.conf rejects replication]
    sentence: The pg_hba.conf of the primary does not let it replicate. Patroni writes that file from postgresql.pg_hba, in /etc/patroni/config.yml or else in etcd.
    repair: allow-logins
  - pattern: password authentication failed for user "postgres"
    sentence: The password of postgres is not the one in /root/.pgpass of the client. Change one of them.
  - pattern: [no pg_hba.conf entry for host, pg_hba.conf rejects connection]
    sentence: Its pg_hba.conf does not let the client in. Patroni writes that file from postgresql.pg_hba, in /etc/patroni/config.yml or else in etcd.
    repair: allow-logins
  - pattern: its synchronous_standby_names
    sentence: Remove that with ALTER SYSTEM or patronictl edit-config. With synchronous_mode, Patroni sets it itself.
  - pattern: the leader lock lasts
    sentence: A failover waits for that long.
    command: patronictl edit-config --force -s ttl=30
  - pattern: waiting on etcd
    sentence: Patroni only starts PostgreSQL once it reaches etcd. If etcd works, correct etcd3.hosts in /etc/patroni/config.yml, and restart Patroni.
  - pattern: session is read-only
    sentence: The primary makes every transaction read-only. Turn off default_transaction_read_only.
  - pattern: has default_transaction_read_only
    sentence: Turn it off where it is set, with ALTER SYSTEM on that node or with patronictl edit-config.
  - pattern: requires a watchdog
    sentence: Give the node the device, or change watchdog.mode in /etc/patroni/config.yml and restart Patroni.
  - pattern: system ID mismatch
    sentence: Its data directory is that of another cluster. Save what you need from it, and empty it. Patroni then copies the data again. So does a new node.
    repair: remove-member
  - pattern: [No space left on device, no space left on device]
    sentence: The disk is full. Free some space.
  - pattern: [yaml.scanner.ScannerError, yaml.parser.ParserError]
    sentence: /etc/patroni/config.yml has a mistake. Correct it, and Patroni starts again.
  - pattern: alarm*CORRUPT
    sentence: The data of a member of etcd differs from that of the others. Find it with etcdctl endpoint hashkv --cluster, and replace it. Then run etcdctl alarm disarm.
  - pattern: still has force-new-cluster
    sentence: Delete that line from /etc/etcd.yaml. etcd needs no restart for that.
  - pattern: its write-ahead log in*is gone
    sentence: etcd still writes to the deleted file. Replace this member while the others have a quorum.
  - pattern: larger than the quota of this member
    sentence: Raise quota-backend-bytes in /etc/etcd.yaml and restart etcd, or delete keys.
  - pattern: its max-request-bytes is only
    sentence: That counts bytes. Raise it in /etc/etcd.yaml, and restart etcd.
  - pattern: the peer URL * is unhealthy
    sentence: The others cannot connect to this member, so it gets no snapshot when it falls behind. Correct that with etcdctl member update.
  - pattern: 'is unhealthy: '
    sentence: Patroni gets that URL when it asks for the members. Correct advertise-client-urls in /etc/etcd.yaml, and restart etcd.
  - pattern: slow fdatasync
    sentence: The disk needs more than a second for a sync, so writes and heartbeats time out. Give etcd a faster disk, or one of its own.
  - pattern: alarm NOSPACE
    sentence: etcd has reached its quota. Run etcdctl compact and etcdctl defrag --cluster, and then etcdctl alarm disarm.
  - pattern:
      [
        tocommit(*) is out of range,
        has already been bootstrapped,
        member count is unequal,
        member has been permanently removed,
      ]
    sentence: Its etcd has lost its data or its place in the cluster. It can only join again as a new member.
    repair: remove-member

troubles:
  wal-removed:
    title: The WAL that a standby needs was removed
    stage:
      - { run: patronictl edit-config --force -p wal_keep_size=16MB -p max_slot_wal_keep_size=16MB }
      - { on: follower, run: systemctl stop patroni }
      - run: for _ in $(seq 8); do psql -X -c 'SELECT txid_current()' -c 'SELECT pg_switch_wal()' -c CHECKPOINT; sleep 1; done
      - { on: follower, run: systemctl start patroni }
    about: follower
    says: [does not replicate, reinit]
    expect: 1
  watchdog-missing:
    title: The standbys require a watchdog that they do not have
    stage:
      - on: followers
        run: |
          echo 'watchdog: { mode: required, device: /nonexistent/watchdog }' >>/etc/patroni/config.yml
          systemctl restart patroni
    about: followers
    says: watchdog.mode
    expect: followers
    mend: [{ on: followers, run: sed -i /^watchdog/d /etc/patroni/config.yml && systemctl restart patroni }]
    leavesNoTrace: true
  local-api-address:
    title: A standby gives 127.0.0.1 as the address of its API
    stage:
      [
        {
          on: follower,
          run: 'sed -i "/^restapi/s/$address/127.0.0.1/" /etc/patroni/config.yml && pkill -HUP -x patroni',
        },
      ]
    about: follower
    says: [connect_address is 127.0.0.1, switchover fails]
    mend:
      [
        {
          on: follower,
          run: 'sed -i "/^restapi/s/127.0.0.1/$address/" /etc/patroni/config.yml && pkill -HUP -x patroni',
        },
      ]
    leavesNoTrace: true
  etcd-corrupt:
    title: etcd has raised the alarm CORRUPT
    stage:
      - run: |
          id=$(ask-http 2379 /v3/maintenance/status {} | jq .header.member_id)
          ask-http 2379 /v3/maintenance/alarm "{\"action\":\"ACTIVATE\",\"alarm\":\"CORRUPT\",\"memberID\":$id}"
    says: [CORRUPT, hashkv]
    expect: followers
    mend: [{ run: etcdctl alarm disarm }]
    leavesNoTrace: true
  left-paused:
    title: Patroni was left paused
    challenge:
      level: medium
      report: Writes work, but they would stop for good if the primary failed.
      look: Read `patronictl list` to its last line.
      solution:
        - on: leader
          why: In maintenance mode, Patroni leaves PostgreSQL alone, and would promote no standby. The mode is stored in etcd, so it outlasts every restart.
          run: patronictl resume --wait
    stage: [{ do: pause }]
    says: [paused, resume]
    expect: followers
    leavesNoTrace: true
  quorum-commit:
    title: Five nodes commit with a quorum of one
    nodes: 5
    stage: [{ run: patronictl edit-config --force -s synchronous_mode=quorum }]
    harmless: true
    expect: 1
  replication-refused:
    title: A standby has a wrong password for replication
    challenge:
      level: medium
      report: Writes work, but reports that are read from a standby show old data.
      look: Find the standby that is not streaming in `patronictl list`, and read its log.
      solution:
        - on: follower
          why: Patroni passes the password of replicator from its own configuration to the standby, and would overwrite a change in PostgreSQL's files. Correct it there, as the other nodes have it.
          run: |-
            sed -i '/username: replicator/s/"wrong/"/' /etc/patroni/config.yml
        - on: follower
          why: Patroni reads the file again when it starts. Only this standby is interrupted.
          run: systemctl restart patroni
    stage:
      - on: follower
        run: |
          sed -i '/username: replicator/s/password: "/&wrong/' /etc/patroni/config.yml
          systemctl restart patroni
    about: follower
    quotes: password authentication failed
    says: config.yml
    mend: [{ on: follower, run: 'sed -i ''s/"wrong/"/'' /etc/patroni/config.yml && systemctl restart patroni' }]
    leavesNoTrace: true
  read-only:
    title: Transactions are read-only by default
    challenge:
      level: medium
      report: The application can read, but every write fails.
      look: Try a write on $leader, and read `patronictl show-config`.
      solution:
        - on: leader
          why: The setting is in the dynamic configuration in etcd, which Patroni applies to every member. Remove it there. ALTER SYSTEM would only hide it on one server, until the next failover.
          run: patronictl edit-config --force -p default_transaction_read_only=null
    stage: [{ run: patronictl edit-config --force -p default_transaction_read_only=on }]
    about: leader
    says: default_transaction_read_only
    expect: no-writes
    mend: [{ run: patronictl edit-config --force -p default_transaction_read_only=off }]
  successors-read-only:
    title: The standbys would be read-only as the primary
    stage:
      - on: followers
        run: psql -X -c 'ALTER SYSTEM SET default_transaction_read_only = on' -c 'SELECT pg_reload_conf()'
    about: followers
    says: default_transaction_read_only
    expect: followers
    mend:
      - on: followers
        run: psql -X -c 'ALTER SYSTEM RESET default_transaction_read_only' -c 'SELECT pg_reload_conf()'
    leavesNoTrace: true
  successors-closed:
    title: The standbys let no client in
    stage:
      [
        {
          on: followers,
          run: sed -i s/'host all all'/'host other all'/ /etc/patroni/config.yml && patronictl reload lab "$node" --force,
        },
      ]
    about: followers
    says: postgresql.pg_hba
    expect: followers
  logins-omitted:
    title: A new list for pg_hba omits the logins of Patroni and the standbys
    stage:
      - run: |
          echo 'postgresql: { pg_hba: [host all monitor all md5] }' | patronictl edit-config --force --apply -
      - {
          on: all,
          run: "sed -i -E '/^ +(pg_hba:|- local |- host )/d' /etc/patroni/config.yml && systemctl stop patroni",
        }
      - { on: all, run: systemctl start patroni }
    says: [pg_hba.conf, allow-logins]
    expect: no-writes
  paused-and-stopped:
    title: Patroni was paused, and stopped on the primary
    stage: [{ do: pause }, { run: systemctl stop patroni }]
    about: leader
    says: [Patroni is stopped, restart-patroni]
    expect: followers
  archiving-fails:
    title: The command that archives the WAL fails
    stage:
      - run: patronictl edit-config --force -p archive_mode=on -p archive_command='cp %p /missing/%f'
      - { on: all, run: 'until curl -s 127.0.0.1:8008/patroni | grep pending_restart; do sleep 0.5; done' }
      - run: patronictl restart --force lab
      - run: psql -Xc 'SELECT txid_current()' -c 'SELECT pg_switch_wal()'
    about: leader
    says: [pg_stat_archiver, archive_command]
    mend: [{ run: patronictl edit-config --force -p archive_command=/bin/true }]
  standby-misnamed:
    title: Commits wait for a standby that does not exist
    stage: [{ run: patronictl edit-config --force -p synchronous_standby_names=typo }]
    about: leader
    says: synchronous_standby_names
    expect: no-writes
    mend: [{ run: patronictl edit-config --force -p synchronous_standby_names= }]
  long-lock:
    title: The leader lock lasts 50 minutes
    stage: [{ run: patronictl edit-config --force -s ttl=3000 }]
    says: lasts 3000 s
    expect: followers
  no-lag-allowed:
    title: Every standby lags too much for a failover
    stage: [{ run: patronictl edit-config --force -s maximum_lag_on_failover=-1 }]
    says: maximum_lag_on_failover is -1
    expect: followers
    mend: [{ run: patronictl edit-config --force -s maximum_lag_on_failover=1048576 }]
    leavesNoTrace: true
  wrong-etcd:
    title: A standby has a wrong port for etcd
    stage: [{ on: follower, run: sed -i /^etcd3/s/2379/2397/g /etc/patroni/config.yml && systemctl restart patroni }]
    about: follower
    says: etcd3.hosts
    mend: [{ on: follower, run: sed -i /^etcd3/s/2397/2379/g /etc/patroni/config.yml && systemctl restart patroni }]
    leavesNoTrace: true
  config-typo:
    title: The configuration of a standby has a typo
    stage: [{ on: follower, run: "echo 'tags: {' >>/etc/patroni/config.yml && systemctl restart patroni" }]
    about: follower
    says: [keeps crashing, has a mistake]
    mend: [{ on: follower, run: "sed -i '$d' /etc/patroni/config.yml" }]
    leavesNoTrace: true
  # The whole data directory is larger than the small disk.
  disk-full:
    title: The disk of a standby is full
    stage:
      - { on: follower, run: systemctl stop patroni }
      - on: follower
        user: postgres
        run: cd /var/lib/postgresql/data && mv base /dev/shm/ && ln -s /dev/shm/base base
      - { on: follower, run: head -c 70M /dev/zero >/dev/shm/fill || systemctl start patroni }
      - { run: "psql -Xc 'CREATE TABLE ballast AS SELECT generate_series(1, 10000)'" }
    about: follower
    says: The disk is full
    mend: [{ on: follower, run: rm /dev/shm/fill }]

variants:
  other-ports:
    title: PostgreSQL uses port 5433, and Patroni's REST API port 8009
    check: |
      curl -fsm 5 "$address:8009/health"
      pg_isready -h "$address" -p 5433
    stage:
      - { on: followers, run: systemctl stop patroni }
      - run: &movePorts sed -i 's/:5432/:5433/; s/:8008/:8009/g' /etc/patroni/config.yml && systemctl restart patroni
      - run: until curl -sf 127.0.0.1:8009/primary; do sleep 0.5; done
      - { on: followers, run: *movePorts }
      - run: until [ "$(psql -XAtp 5433 -c 'SELECT count(*) FROM pg_stat_replication')" = 2 ]; do sleep 0.5; done
  api-tls:
    title: The REST API has TLS and a password
    check: |
      curl -fskm 5 "https://$address:8008/health"
      grep 'username: admin' /etc/patroni/config.yml
    stage:
      - on: all
        run: |
          cd /etc/patroni
          openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj "/CN=$node" -keyout api.key -out api.crt
          chown postgres api.key
          sed -i '/^restapi:/s| }$|, certfile: /etc/patroni/api.crt, keyfile: /etc/patroni/api.key, authentication: { username: admin, password: example } }|' config.yml
          echo 'ctl: { insecure: true }' >>config.yml
          systemctl reload patroni
          until curl -sfk https://127.0.0.1:8008/health; do sleep 0.5; done
  other-names:
    title: The standbys have other names than their nodes, and one has a tag
    check: |
      [ "$node" != "$follower" ] || ask-patroni /patroni | grep noloadbalance
      case $node in "$follower" | "$other") grep '^name: db' /etc/patroni/config.yml ;; esac
    stage:
      - { on: follower, run: 'sed -i "s/nofailover: false/&, noloadbalance: true/" /etc/patroni/config.yml' }
      - { on: followers, run: 'sed -i "s/^name: node-/name: db/" /etc/patroni/config.yml && systemctl restart patroni' }
      - run: until [ "$(psql -XAtc "SELECT count(*) FROM pg_stat_replication WHERE application_name LIKE 'db%'")" = 2 ]; do sleep 0.5; done
  own-etcd-hosts:
    title: Patroni tries the etcd of its own node first, and has a slot for a consumer
    check: |
      grep '^etcd3: { hosts: "127.0.0.1:2379,' /etc/patroni/config.yml | grep -F "$address:2379"
      patronictl show-config | grep -w archiver
    stage:
      - {
          on: all,
          run: 'sed -i ''/^etcd3:/s/"/"127.0.0.1:2379,/'' /etc/patroni/config.yml && systemctl reload patroni',
        }
      - run: patronictl edit-config --force -s slots.archiver.type=physical
