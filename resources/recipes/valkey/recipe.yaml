format: 1
name: valkey
title: Valkey with Sentinel
summary: A primary with replicas. A Sentinel on each node watches it, and a majority of them promotes a replica.
purpose: Valkey is a key-value store in memory, and a fork of Redis.
nodes: { default: 3, max: 7 }
needs:
  root: Guides to Valkey manage files and packages as root.
programs: [valkey-cli, valkey-server, valkey-sentinel, valkey-benchmark, primary-address]

settings:
  quorum:
    title: Quorum
    help: This many Sentinels must see the primary as down. A failover also needs a majority of all Sentinels.
    type: integer
    default: 2
    min: 1
    max: 7
    unit: Sentinels
  downAfter:
    title: Down after
    help: A server that is silent for this long counts as down. Valkey itself uses 30000 ms.
    type: integer
    default: 3000
    min: 500
    max: 60000
    unit: ms
  minReplicas:
    title: Replicas needed to write
    help: With fewer replicas the primary refuses writes (min-replicas-to-write).
    type: integer
    default: 0
    min: 0
    max: 6
    unit: replicas
  persistence:
    title: Persistence
    help: Each server logs its writes to disk (appendonly). Without it, a primary that restarts is empty, and empties its replicas.
    type: boolean
    default: true

config:
  about: the directives of valkey.conf
  example: maxmemory-policy=allkeys-lru
  reserved:
    appendonly: persistence
    min-replicas-to-write: minReplicas
    min-slaves-to-write: minReplicas
    '*down-after-milliseconds': downAfter
    '*quorum': quorum
    sentinel*: none
    port: none
    bind*: none
    protected-mode: none
    tls-*: none
    cluster-enabled: none
    replicaof: none
    slaveof: none
    '*-announce-*': none
    # A node that joins has the default, and the action `priority` changes it.
    replica-priority: none
    slave-priority: none
    # Replicas and Sentinels log in with requirepass.
    primaryauth: none
    primaryuser: none
    masterauth: none
    masteruser: none
    user: none
    aclfile: none
    rename-command: none
    include: none
    dir: none
    dbfilename: none
    appenddirname: none
    appendfilename: none
    daemonize: none
    supervised: none
    logfile: none
    log-*format: none
  # Valkey itself splits a quoted value for a directive with several arguments.
  set: |
    if [[ ${key,,} == requirepass && $value == *[\ \"\']* ]]; then
      echo 'Sentinel saves this password without quotes, and could not start again. Use one without spaces and quotes.' >&2
      exit 1
    fi
    jq -nr '"\(env.key | ascii_downcase) \(env.value | @json)"' >>/var/lib/quorate/config.conf
  check: |
    scratch=$(mktemp -d)
    valkey-server /var/lib/quorate/config.conf --port 0 --unixsocket "$scratch/socket" --dir "$scratch" --requirepass '' >"$scratch/log" 2>&1 &
    # Bash would report the killed job, and the last line of errors is the reason.
    trap 'exec 2>/dev/null; kill -KILL $! || :; rm -rf "$scratch"' EXIT
    until [ -S "$scratch/socket" ] && known=$(valkey-cli -e -s "$scratch/socket" CONFIG GET $keys 2>/dev/null); do
      kill -0 $! 2>/dev/null && ((SECONDS < 30)) || { tail -n 2 "$scratch/log" | paste -sd ' ' >&2; exit 1; }
      sleep 0.05
    done
    for name in $keys; do
      [[ ${name,,} == loadmodule ]] || grep -qixF "$name" <<<"$known" || { echo "Valkey accepts $name, but ignores it." >&2; exit 1; }
    done

services:
  valkey:
    run: |
      if [ -e /etc/valkey/follow ]; then
        printf '\nreplicaof %s\n' "$(cat /etc/valkey/follow)" >>/etc/valkey/valkey.conf
        rm /etc/valkey/follow
      fi
      note-log $$ complete || echo 'Valkey starts without a note about its log.'
      exec valkey-server /etc/valkey/valkey.conf
  sentinel: { run: exec valkey-sentinel /etc/valkey/sentinel.conf }

databases:
  valkey:
    title: Valkey
    label: replication
    kind: primary
    service: valkey
    ports: 6379
    data: /var/lib/valkey
    writtenBy: valkey-server
    promotedBy: { title: Sentinel, needs: sentinel, followFile: /etc/valkey/follow }
    forecast: { timeoutName: down-after-milliseconds, handsOverOnStop: false, restartsInPlace: true, afterWipe: resync }
    indexCounts: bytes
    onDisk:
      /etc/valkey/valkey.conf: appendonly yes
      /etc/valkey/state: log complete
      /var/lib/valkey/appendonlydir/appendonly.aof.manifest: file
    empty: |
      held=$(ask-valkey 6379 'INFO keyspace memory')
      [[ $held == *number_of_libraries:0* && $held != *keys=* ]]
    unreplicated: |
      [[ $(ask-valkey 6379 'INFO replication') != *slave_read_only:0* ]] || echo 'what clients have written to this writable replica'
    # A Sentinel needs a second to notice that a server is back.
    givenUp: |
      for _ in 1 2 3 4; do
        [[ $(ask-valkey 26379 'SENTINEL PRIMARY lab') =~ "$address".*(s_down|disconnected) ]] || exit 0
        sleep 1
      done
      echo 'Sentinel calls it down'
    status: exec valkey-status valkey
  sentinel:
    title: Sentinel
    label: majority
    kind: majority
    service: sentinel
    ports: 26379
    leaderless: true
    withoutQuorum: freezes
    words: { follower: sentinel, term: epoch, id: Run ID }
    status: exec valkey-status sentinel
    stored:
      files: [/etc/valkey/sentinel.conf, /etc/valkey/valkey.conf, /var/log/services/valkey/current]
      status: stored-primary "$file"

prepare:
  - title: Configure Valkey and Sentinel
    run: |
      cat >/etc/valkey/valkey.conf <<EOF
      dir /var/lib/valkey
      protected-mode no
      appendonly $([ "$persistence" = true ] && echo yes || echo no)
      save ""
      repl-diskless-sync-delay 0
      replica-announce-ip $address
      min-replicas-to-write $minReplicas
      EOF
      cat >/etc/valkey/sentinel.conf <<EOF
      sentinel announce-ip $address
      sentinel monitor lab $leaderAddress 6379 $quorum
      sentinel down-after-milliseconds lab $downAfter
      sentinel failover-timeout lab 4000
      EOF
      if [ -e /var/lib/quorate/config.conf ]; then
        sed 'p; s/^requirepass /primaryauth /; t; d' /var/lib/quorate/config.conf >>/etc/valkey/valkey.conf
        sed -n 's/^requirepass /sentinel auth-pass lab /p' /var/lib/quorate/config.conf >>/etc/valkey/sentinel.conf
      fi

founders: all
bootstrap:
  - title: Check the quorum
    readOnly: true
    on: peer
    run: |
      count=$(wc -w <<<"$addresses")
      [ "$quorum" -le "$count" ] || { echo "The quorum of $quorum is more than the number of nodes. Add nodes, or set quorum=$count." >&2; exit 1; }
  - title: Start Valkey
    explanation: A server without replicaof is the primary. The others copy its data, and then follow it.
    done: &valkeyStarted systemctl -q is-enabled valkey
    run: |
      [ "$node" = "$leader" ] || echo "replicaof $leaderAddress $valkeyPort" >>/etc/valkey/valkey.conf
      systemctl enable --now valkey
  # Sentinels ask the primary for its replicas when they start, and then only every 10 s.
  - &replicate
    title: Wait for the replication
    readOnly: true
    run: valkey-cli -p $valkeyPort INFO replication | grep -E 'role:master|master_link_status:up'
    retry: true
  # A user who types the steps can make any node the primary.
  - title: Start Sentinel
    explanation: &watches Sentinel asks the primary for its replicas, and finds the other Sentinels through it.
    done: &sentinelStarted systemctl -q is-enabled sentinel
    run: |
      sed -i -E "s/^(sentinel monitor lab) \S+/\1 $leaderAddress/" /etc/valkey/sentinel.conf
      systemctl enable --now sentinel

join:
  - title: Check that a replica can log in
    on: leader
    check: true
    run: &login |
      # The primary needs no login of its own, so only its replicas may know one.
      for server in $addresses ''; do
        if [ -z "$server" ]; then
          login=$(jq -n '{ primaryuser: "", primaryauth: (env.REDISCLI_AUTH // "") }')
        else
          [ "$server" != "$address" ] && login=$(timeout 2 valkey-cli -e -p $valkeyPort -h "$server" --json CONFIG GET primaryuser primaryauth 2>/dev/null) || continue
        fi
        user=$(jq -r .primaryuser <<<"$login") password=$(jq -r .primaryauth <<<"$login")
        said=$(
          if [ -n "$password" ]; then export REDISCLI_AUTH=$password; else unset REDISCLI_AUTH; fi
          valkey-cli -p $valkeyPort -h "$leaderAddress" ${user:+--user "$user"} PING 2>&1
        ) || continue
        [ "$said" = PONG ] && said=$(valkey-cli -p $valkeyPort ACL DRYRUN "${user:-default}" PSYNC '?' -1) && [ "$said" = OK ] || continue
        echo "${server:-requirepass}"
        exit
      done
      echo "No other server has a primaryuser and primaryauth with which a replica could copy $leader: ${said//$'\n'/ }" >&2
      exit 1
  - { title: Find the login for replicas, on: leader, readOnly: true, run: *login, save: loginFrom }
  - title: Read the settings
    on: leader
    readOnly: true
    save: secretSettings
    run: |
      # They can name more files, e.g. with ACLs.
      for path in /etc/valkey/valkey.conf /etc/valkey/*-lowered $(grep -oP '^(include|aclfile|loadmodule|tls-\S+-file) +"?\K/[^" ]+' /etc/valkey/valkey.conf); do
        if [[ -f $path && -r $path ]]; then echo "$path"; fi
      done | sort -u | tar -czhP -T - | base64 -w0
  - title: Read the settings of Sentinel
    on: peer
    readOnly: true
    save: secretSentinel
    run: grep -vE '^sentinel (myid|announce-ip|known-\S+|\S+-epoch) ' /etc/valkey/sentinel.conf | base64 -w0
  - title: Adopt the settings
    explanation: The new node gets the files of the primary and of a Sentinel, with its own address.
    run: |
      base64 -d <<<"$secretSettings" | tar -xzP --no-same-owner
      sed -i -E "/^(replicaof|slaveof|replica-priority|slave-priority) /d; /^(bind|replica-announce-ip)/{ s/\b$leaderAddress\b/$address/; s/\b$leader\b/$node/ }" /etc/valkey/valkey.conf
      # A cluster that announces host names gets to know this node, and the primary, by name.
      if grep -qE "^replica-announce-ip \"?$node\b" /etc/valkey/valkey.conf; then own=$node primary=$leader; else own=$address primary=$leaderAddress; fi
      theirs=$(base64 -d <<<"$secretSentinel" | sed -E "s/^(sentinel monitor lab) \S+/\1 $primary/; /^bind /s/\b(${addresses// /|})\b/$address/")
      [[ $theirs != *'sentinel monitor lab '* ]] || printf '%s\n' "$theirs" "sentinel announce-ip $own" >/etc/valkey/sentinel.conf
  - title: Start a replica
    explanation: The server copies the data of the primary, and then follows it.
    done: *valkeyStarted
    run: |
      printf '\n%s\n' "replicaof $leaderAddress $valkeyPort" >>/etc/valkey/valkey.conf
      systemctl enable --now valkey
  # CONFIG SET and ACL SETUSER change no file.
  - title: Adopt the settings that are only in memory
    explanation: CONFIG SET and ACL SETUSER change no file, so the copied files lack what they have set.
    retry: [Could not connect, LOADING]
    run: |
      shopt -s inherit_errexit
      ask() { valkey-cli -e -p $valkeyPort -h "$1" --json "${@:2}"; }
      own=$(ask 127.0.0.1 CONFIG GET '*')
      theirs=$(ask "$leaderAddress" CONFIG GET '*')
      users=$(ask "$leaderAddress" ACL LIST)
      login=$(if [ "$loginFrom" = requirepass ]; then jq '{ primaryuser: "", primaryauth: .requirepass }' <<<"$theirs"; else ask "$loginFrom" CONFIG GET primaryuser primaryauth; fi)
      said=$({
        jq -rs '.[0] as $own | .[1] + .[2] | to_entries[] | select(.value != $own[.key])
          | select(.key | test("^(bind.*|master.*|slave.*|replicaof|replica-(announce-ip|priority)|availability-zone)$") | not)
          | "CONFIG SET \(.key) \(.value | @json)"' <<<"$own $theirs $login"
        jq -r '.[] | split(" ") | "ACL SETUSER " + ([.[1], "reset"] + .[2:] | map(@json) | join(" "))' <<<"$users"
        ask 127.0.0.1 ACL USERS | jq -r --argjson users "$users" '(. - ($users | map(split(" ")[1])))[] | "ACL DELUSER \(@json)"'
        jq -r 'select(.aclfile != "") | "ACL SAVE"' <<<"$own"
        echo 'CONFIG REWRITE'
      } | valkey-cli -p $valkeyPort)
      # A setting that needs a restart stays as it is in the primary's file.
      ! grep -vE "^(OK|1|)$|can't set (immutable|protected) config" <<<"$said"
  - *replicate
  - { title: Start Sentinel, explanation: *watches, done: *sentinelStarted, run: systemctl enable --now sentinel }
  - title: Raise what a recovery has lowered
    done: '! compgen -G "/etc/valkey/*-lowered"'
    on: all
    retry: true
    run: |
      count=$(wc -w <<<"$addresses")
      # raise FILE LIMIT COMMAND…. An empty file stands for the quorum of the deploy.
      raise() {
        [ -e "$1" ] || return 0
        wanted=$(<"$1") && wanted=${wanted:-$quorum}
        valkey-cli -e "${@:3}" $(($2 < wanted ? $2 : wanted))
        valkey-cli -e -p $valkeyPort CONFIG REWRITE
        [ "$2" -lt "$wanted" ] || rm "$1"
      }
      raise /etc/valkey/quorum-lowered "$count" -p $sentinelPort SENTINEL SET lab quorum
      raise /etc/valkey/min-replicas-lowered $((count - 1)) -p $valkeyPort CONFIG SET min-replicas-to-write

leave:
  # SENTINEL FAILOVER alone loses what the old primary acknowledges until it is told.
  - title: Refuse writes and hand over, if it is the primary
    run: &handOver |
      own=$(valkey-cli -e -p $valkeyPort CONFIG GET replica-announce-ip | sed -n 2p) || exit 0
      [[ $(primary-address $addresses) == "$own" && $addresses == *' '* ]] || exit 0
      within() { local end=$((SECONDS + $1)); until "${@:3}"; do [ $SECONDS -lt $end ] || { echo "$2" >&2; exit 1; }; sleep 0.2; done; }
      # Sentinel chooses by priority first, and also takes a replica that has never been connected.
      copied() {
        current=$(valkey-cli -p $valkeyPort --json ROLE | jq -c --argjson end "$offset" '[.[2][] | select(.[2] | tonumber >= $end) | .[0]]')
        for other in $addresses; do
          known=$(env -u REDISCLI_AUTH valkey-cli -e -t 1 -h "$other" -p $sentinelPort --json SENTINEL REPLICAS lab 2>/dev/null) || continue
          jq -e --argjson current "$current" 'all(.["slave-priority"] == "0" or (.flags | contains("s_down")) or (.ip | IN($current[])))' <<<"$known" >/dev/null ||
            [[ $force == true && $SECONDS -gt 3 ]] || return 1
        done
      }
      asked() { for other in $addresses; do [ "$other" = "$own" ] || ! valkey-cli -e -t 1 -h "$other" -p $sentinelPort SENTINEL FAILOVER lab || return 0; done; return 1; }
      replaced() { now=$(primary-address $addresses) && [ "$now" != "$own" ]; }
      # With min-replicas-max-lag 0, the primary ignores min-replicas-to-write.
      before=$(valkey-cli -e -p $valkeyPort CONFIG GET min-replicas-to-write min-replicas-max-lag)
      trap 'valkey-cli -p $valkeyPort CONFIG SET $before; valkey-cli -p $valkeyPort CONFIG REWRITE' EXIT
      valkey-cli -e -p $valkeyPort CONFIG SET min-replicas-to-write 99 min-replicas-max-lag 10
      offset=$(valkey-cli -e -p $valkeyPort ROLE | sed -n 2p)
      within 15 'A replica that Sentinel could promote does not catch up.' copied
      within 30 'No Sentinel begins a failover.' asked
      within 30 'The failover does not end.' replaced
      valkey-cli -e -p $valkeyPort REPLICAOF "$now" $valkeyPort
    timeout: 90
  - title: Fail over, if it is a primary that is down
    on: peer
    run: |
      [ "$(primary-address)" != "$address" ] || timeout 1 valkey-cli -e -p $valkeyPort -h "$address" PING || valkey-cli -e -p $sentinelPort SENTINEL FAILOVER lab
    retry: [INPROG, NOGOODSLAVE]
    timeout: 30
  # A Sentinel that is reset while it still names the removed primary never finds the new one.
  # During its own failover it gives clients the new address already, so this looks at its record.
  - title: Wait until no other node follows it
    on: others
    run: |
      while said=$(valkey-cli -p $sentinelPort SENTINEL PRIMARY lab; valkey-cli -p $valkeyPort ROLE | sed -n 2p; :) && grep -qxF "$address" <<<"$said"; do sleep 0.2; done
  - title: Stop Sentinel and Valkey
    run: systemctl disable --now sentinel valkey

forget:
  # Sentinels never forget one another by themselves, and count the lost ones for their majority.
  - title: Let each Sentinel forget the node
    on: others
    run: |
      running=0
      for other in $addresses; do
        if timeout 1 valkey-cli -e -h "$other" -p $sentinelPort PING >/dev/null 2>&1; then running=$((running + 1)); fi
      done
      valkey-cli -e -p $sentinelPort SENTINEL RESET lab
      until [ "$(env -u REDISCLI_AUTH valkey-cli -p $sentinelPort --json SENTINEL SENTINELS lab | jq length)" -ge $((running - 1)) ]; do sleep 0.2; done
  - title: Wait until the Sentinels know the replicas again
    on: others
    run: &replicasKnown |
      replicas=$(valkey-cli -e -p $valkeyPort -h "$(primary-address)" --json ROLE | jq '.[2] | length')
      until [ "$(env -u REDISCLI_AUTH valkey-cli -p $sentinelPort --json SENTINEL REPLICAS lab | jq length)" -ge "$replicas" ]; do sleep 0.2; done

actions:
  failover:
    title: Fail over
    help: The primary refuses writes until its replicas have everything. Then one Sentinel promotes a replica, without asking the others.
    on: lab
    needs: valkey
    effect: promotes any
    steps: [{ title: Refuse writes and hand over, on: leader, run: *handOver, timeout: 90 }]
  priority:
    title: Set the replica priority
    help: Sentinel promotes the replica with the lowest priority, but never one with 0.
    on: node
    effect: none
    settings:
      priority: { title: Priority, help: Valkey's default is 100., type: integer, default: 100, min: 0, max: 1000 }
    steps:
      - title: Set replica-priority
        run: |
          valkey-cli -e -p $valkeyPort CONFIG SET replica-priority "$priority"
          valkey-cli -e -p $valkeyPort CONFIG REWRITE
  monitor:
    title: Monitor the primary again
    help: For a Sentinel after SENTINEL REMOVE. It gets the primary that the others name, and their settings.
    on: node
    effect: none
    steps:
      - title: Tell Sentinel its primary
        run: |
          primary=$(primary-address $addresses)
          for other in $addresses; do
            ! theirs=$(env -u REDISCLI_AUTH valkey-cli -e -t 1 -h "$other" -p $sentinelPort --json SENTINEL PRIMARY lab 2>/dev/null) || break
          done
          valkey-cli -e -p $sentinelPort SENTINEL MONITOR lab "$primary" $valkeyPort "$(jq -er .quorum <<<"$theirs")"
          for key in down-after-milliseconds failover-timeout parallel-syncs; do
            valkey-cli -e -p $sentinelPort SENTINEL SET lab $key "$(jq -er --arg key $key '.[$key]' <<<"$theirs")"
          done
          valkey-cli -e -p $sentinelPort SENTINEL SET lab auth-pass "${REDISCLI_AUTH:-}"
  reset-sentinels:
    title: Let each Sentinel forget those that are gone
    help: Runs SENTINEL RESET on one Sentinel after the other. Each then finds the running Sentinels and replicas again.
    on: lab
    needs: valkey
    effect: none
    steps:
      # The others would forget it, and could then form a majority that is too small.
      - title: Check that the Sentinel of each node runs
        run: for other in $addresses; do valkey-cli -e -t 2 -h "$other" -p $sentinelPort PING; done
      - title: Reset Sentinel
        on: all
        run: |
          valkey-cli -e -p $sentinelPort SENTINEL RESET lab
          until [ "$(env -u REDISCLI_AUTH valkey-cli -p $sentinelPort --json SENTINEL SENTINELS lab | jq length)" -ge $(($(wc -w <<<"$addresses") - 1)) ]; do sleep 0.2; done
      - { title: Wait until the Sentinels know the replicas again, on: all, run: *replicasKnown }
  unpause:
    title: End CLIENT PAUSE
    help: Lets all servers take the commands that they hold back.
    on: lab
    effect: none
    steps: [{ title: Unpause the clients, on: all, run: valkey-cli -e -p $valkeyPort CLIENT UNPAUSE }]
  min-replicas:
    title: Set the replicas needed to write
    help: A primary that is cut off then stops taking writes that it would lose, after min-replicas-max-lag (10 s).
    on: lab
    effect: none
    settings:
      count:
        {
          title: Replicas,
          help: With 0 the primary takes writes alone.,
          type: integer,
          default: 1,
          min: 0,
          max: 6,
          unit: replicas,
        }
    steps:
      - title: Set min-replicas-to-write
        on: all
        run: |
          valkey-cli -e -p $valkeyPort CONFIG SET min-replicas-to-write "$count"
          valkey-cli -e -p $valkeyPort CONFIG REWRITE
          rm -f /etc/valkey/min-replicas-lowered

upgrade:
  from: '8.0'
  to: '8.1'
  leaderLast: Valkey documents the replicas first, since an older replica may not read what a newer primary sends.
  install: dpkg --install --force-confold /var/cache/upgrade/*.deb
  steps:
    - { title: 'Refuse writes and hand over, if it is the primary', run: *handOver, timeout: 90 }
    - { title: Restart Valkey, run: systemctl restart valkey }
    - *replicate
    - { title: Restart Sentinel, run: systemctl restart sentinel }

recoverQuorum:
  steps:
    - title: Check that this node can be promoted
      check: true
      run: |
        systemctl -q is-active valkey || exit 0
        for command in 'REPLICAOF NO ONE' 'CONFIG REWRITE'; do
          said=$(valkey-cli -p $valkeyPort ACL DRYRUN default $command)
          [ "$said" = OK ] || { echo "$said" >&2; exit 1; }
        done
    # SENTINEL FAILOVER would skip a replica with priority 0, or one that has been disconnected for long.
    - title: Promote this node, and let its Sentinel decide alone
      retry: [Could not connect, LOADING]
      run: |
        cd /etc/valkey
        trap 'systemctl start sentinel' EXIT
        systemctl stop sentinel
        systemctl start valkey
        valkey-cli -e -p $valkeyPort REPLICAOF NO ONE
        valkey-cli -e -p $valkeyPort CONFIG REWRITE
        [ -e quorum-lowered ] || awk '/^sentinel monitor lab / { print $6 }' sentinel.conf >quorum-lowered
        sed -i -E -e "1i sentinel monitor lab $address $valkeyPort 1" -e '/^sentinel (monitor|known-\S+) lab /d' sentinel.conf
    - title: Take writes without replicas, until new ones have joined
      run: |
        needed=$(valkey-cli -e -p $valkeyPort CONFIG GET min-replicas-to-write | sed -n 2p)
        [[ $needed == 0 || -e /etc/valkey/min-replicas-lowered ]] || echo "$needed" >/etc/valkey/min-replicas-lowered
        valkey-cli -e -p $valkeyPort CONFIG SET min-replicas-to-write 0
        valkey-cli -e -p $valkeyPort CONFIG REWRITE

data:
  accepts: [archives, several-files, add]
  save: valkey-data save "$file"
  check: valkey-data check "$@"
  load: addresses=$addresses valkey-data load
  discard: valkey-data discard

timers:
  down-after-milliseconds:
    default: 30s
    perNode: true
    read: ask-valkey 26379 'SENTINEL PRIMARY lab' | grep -A2 ^down-after-milliseconds | tail -n 1
    setting: downAfter
    restore: valkey-cli -p 26379 SENTINEL SET lab down-after-milliseconds 30000
  failover-timeout:
    default: 180s
    perNode: true
    read: ask-valkey 26379 'SENTINEL PRIMARY lab' | grep -A2 ^failover-timeout | tail -n 1
    restore: valkey-cli -p 26379 SENTINEL SET lab failover-timeout 180000
  repl-diskless-sync-delay:
    default: 5s
    perNode: true
    read: echo "$(ask-valkey 6379 'CONFIG GET repl-diskless-sync-delay' | tail -n 1 | tr -dc 0-9)s"
    restore: valkey-cli CONFIG SET repl-diskless-sync-delay 5 && valkey-cli CONFIG REWRITE

# Without -e, valkey-cli ends with 0 after an error.
canary:
  database: valkey
  # If two Sentinels ask for votes at once, neither may win. The next attempt begins after twice failover-timeout.
  failover: 30
  write: |
    primary=$(primary-address --options $addresses)
    valkey-cli -e -t 1 $primary SET "quorate:$drill:$n" ''
  refused: [READONLY, NOREPLICAS, OOM, LOADING, MISCONF, NOAUTH, Could not connect, No Sentinel names a primary]
  has: ask-valkey 6379 "EXISTS quorate:$drill:$n" | grep ^:1
  list: |
    primary=$(primary-address --options $addresses)
    valkey-cli -e -t 1 $primary KEYS 'quorate:*' | cut -d: -f2-
  remove: |
    primary=$(primary-address --options $addresses)
    valkey-cli -e -t 1 $primary KEYS "quorate:$drill:*" | xargs -r valkey-cli -e $primary DEL
  # Writing no bytes is refused like any write, also for lack of memory, and changes nothing.
  # The echo fills more than one packet in each direction, so that a path fails that only loses large ones.
  probe: |
    printf -v text %03000d
    said=$(valkey-cli -h "$server" -p "${QUORATE_SERVER_PORT:-6379}" <<<"SETRANGE quorate-probe 0 ''"$'\n'"ECHO $text")
    [[ $said == [0-9]*$'\n'"$text" ]] || { echo "${said%"$text"}" && exit 1; }
  probeFollower: |
    printf -v text %03000d
    valkey-cli -e -h "$server" -p "${QUORATE_SERVER_PORT:-6379}" ECHO "$text"

console:
  - valkey-cli INFO replication
  - valkey-cli -h "$(primary-address)" SET greeting hello
  - valkey-cli -p 26379 SENTINEL CKQUORUM lab
  - valkey-cli -p 26379 SENTINEL GET-PRIMARY-ADDR-BY-NAME lab
  - valkey-cli -p 26379 SENTINEL REPLICAS lab

connect:
  - { title: Valkey, port: 6379, commands: [valkey-cli -p $port] }
  - { title: Sentinel, port: 26379, commands: [valkey-cli -p $port SENTINEL CKQUORUM lab] }

application: |
  port=$(awk '$1 == "port" { port = $2 } END { print port ? port : 26379 }' /etc/valkey/sentinel.conf)
  echo "SENTINELS=${addresses// /:$port,}:$port"
  awk '$1 == "sentinel" && $2 == "monitor" { print "SENTINEL_NAME=" $3; exit }' /etc/valkey/sentinel.conf
  [ -z "${REDISCLI_AUTH:-}" ] || echo "REDISCLI_AUTH=$REDISCLI_AUTH"

tests:
  - { title: The quorum is larger than the majority, set: { quorum: 3 }, expect: followers }
  - { title: No replica may be promoted, on: followers, do: priority, with: { priority: 0 }, expect: followers }
  - title: Writes need a replica, and only one is left
    set: { minReplicas: 1 }
    on: follower
    run: systemctl stop valkey
    expect: 0
  - title: Writes need more replicas than there are
    do: min-replicas
    with: { count: 3 }
    expect: no-writes
    repair: min-replicas
  - { title: The memory is used up, on: leader, run: valkey-cli -e CONFIG SET maxmemory 1, expect: no-writes }

routine:
  - changes in * seconds. Saving...
  - Background saving started
  - Background saving terminated with success
  - DB saved on disk
  - Fork CoW for
  - Starting automatic rewriting of AOF
  - Background AOF rewrite finished successfully
  - Sentinel new configuration saved on disk

causes:
  - pattern: rdb_last_bgsave_status:err
    sentence: Its last snapshot has failed, and its log says why. Correct that, and save again.
    command: valkey-cli -e BGSAVE
  - pattern: aof_last_bgrewrite_status:err
    sentence: The last rewrite of its append-only file has failed, and its log says why. Correct that, and rewrite it again.
    command: valkey-cli -e BGREWRITEAOF
  - pattern: master_failover_state:waiting-for-sync
    sentence: A FAILOVER holds back all writes until a replica has caught up.
    command: valkey-cli -e FAILOVER ABORT
  - pattern: has the flag s_down
    sentence: That Sentinel gets no valid reply to its PING there. Check the address, the firewall and the password. SENTINEL RESET makes it forget a server that is gone.
  - pattern: [OOM command not allowed, more data than its maxmemory]
    sentence: A primary refuses writes above its memory limit if it can evict nothing. Raise maxmemory, delete keys, or check the maxmemory-policy.
  - pattern: NOREPLICAS
    sentence: The primary has fewer replicas in sync than its min-replicas-to-write. Bring them back, or lower that setting.
  - pattern: [Unable to AUTH to, PRIMARY aborted replication with an error*NOAUTH, Unexpected reply to PSYNC*NOAUTH]
    sentence: The primary does not accept the password of this replica. Set its primaryauth to the requirepass of the primary.
  - pattern: primaryauth differs from its requirepass
    sentence: After a failover, a primary with the same requirepass would refuse this replica. Set primaryauth to that password on all servers.
  - pattern: auth-pass differs
    sentence: Give it the password of the servers with SENTINEL SET lab auth-pass on port 26379.
  - pattern: [NOAUTH, WRONGPASS]
    sentence: The server asks for a password, and Quorate only knows the requirepass in /etc/valkey/valkey.conf. CONFIG REWRITE saves it there.
  - pattern: [its ACL denies, NOPERM]
    sentence: Clients and Sentinel log in as the user default. Allow the command with ACL SETUSER, or give Sentinel an auth-user that may run it.
  - pattern: lacks the command CONFIG
    sentence: Remove rename-command CONFIG from /etc/valkey/valkey.conf and restart the server, or tell each Sentinel the new name with SENTINEL SET lab rename-command.
  - pattern: its replica-announce-ip is
    sentence: Sentinel looks for it at that address, so it neither promotes it nor points it to a new primary. Set the address of its node, or none.
  - pattern: CLIENT PAUSE holds back
    sentence: The messages of Sentinel wait too, so it soon calls this server down.
    repair: unpause
  - pattern: Running in protected mode
    sentence: Without a password, protected-mode only lets in clients of its own node.
    command: valkey-cli -e CONFIG SET protected-mode no
  - pattern: No such master with that name
    sentence: This Sentinel no longer monitors the primary.
    repair: monitor
  - pattern: max number of clients reached
    sentence: The server has as many connections as maxclients allows, and replicas and Sentinels count, too. Close some, or raise it in /etc/valkey/valkey.conf and restart the server.
  - pattern: Sentinel still counts
    sentence: A Sentinel only forgets another one after SENTINEL RESET.
    repair: reset-sentinels
  - pattern: more than all Sentinels together
    sentence: Lower it with SENTINEL SET lab quorum on port 26379, or add nodes.
  - pattern: before it calls a primary down
    sentence: Lower it with SENTINEL SET lab down-after-milliseconds on port 26379.
  - pattern: [No space left on device]
    sentence: The disk is full. Free some space.
  # A restart would lose what is only in memory.
  - pattern: Errors writing to the AOF file
    sentence: A write to its append-only file has failed. Once the disk works, let it write a new file from its memory.
    command: valkey-cli -e CONFIG SET appendonly no && valkey-cli -e CONFIG SET appendonly yes
  - pattern: MISCONF
    sentence: The last save has failed, so Valkey refuses writes until one works. Its log says why.
  - pattern: Bad file format reading the append only file
    sentence: Its append-only file is damaged. valkey-check-aof --fix cuts it at that place, and a replica then gets the rest from its primary. So does a new node.
    repair: remove-member
  - pattern: [Bad directive or wrong number of arguments, FATAL CONFIG FILE ERROR]
    sentence: Its configuration in /etc/valkey has a mistake. Correct it, and the server starts again.

troubles:
  password-set:
    title: All servers get a password
    stage:
      - {
          on: all,
          run: valkey-cli -e -p 26379 SENTINEL SET lab auth-pass example && valkey-cli -e CONFIG SET primaryauth example,
        }
      - { on: all, run: "printf '%s\\n' 'CONFIG SET requirepass example' 'AUTH example' 'CONFIG REWRITE' | valkey-cli" }
    harmless: true
    expect: 1
  primaryauth-forgotten:
    title: All servers get a password, but no primaryauth
    stage:
      - { do: min-replicas, with: { count: 1 } }
      - { on: all, run: valkey-cli -e -p 26379 SENTINEL SET lab auth-pass example }
      - { on: all, run: "printf '%s\\n' 'CONFIG SET requirepass example' 'AUTH example' 'CONFIG REWRITE' | valkey-cli" }
    about: followers
    says: primaryauth
    expect: followers
    mend: [{ on: all, run: valkey-cli -e CONFIG SET primaryauth example && valkey-cli -e CONFIG REWRITE }]
  auth-pass-stale:
    title: One Sentinel has an old password
    stage:
      - {
          on: all,
          run: valkey-cli -e -p 26379 SENTINEL SET lab auth-pass grün && valkey-cli -e CONFIG SET primaryauth grün,
        }
      - { on: all, run: "printf '%s\\n' 'CONFIG SET requirepass grün' 'AUTH grün' 'CONFIG REWRITE' | valkey-cli" }
      - { on: follower, run: env -u REDISCLI_AUTH valkey-cli -e -p 26379 SENTINEL SET lab auth-pass old }
    about: follower
    says: auth-pass
    mend: [{ on: follower, run: env -u REDISCLI_AUTH valkey-cli -e -p 26379 SENTINEL SET lab auth-pass grün }]
  password-unknown:
    title: A replica gets a password that is not saved
    stage: [{ on: follower, run: valkey-cli -e CONFIG SET requirepass example }]
    about: follower
    says: [refuses, password]
    quotes: NOAUTH
    mend: [{ on: follower, run: REDISCLI_AUTH=example valkey-cli -e CONFIG SET requirepass '' }]
    leavesNoTrace: true
  successors-protected:
    title: The replicas only let in local clients
    stage: [{ on: followers, run: valkey-cli -e CONFIG SET protected-mode yes }]
    about: followers
    says: protected-mode
    expect: followers
    leavesNoTrace: true
  set-denied:
    title: Clients may not run SET
    stage: [{ run: valkey-cli -e ACL SETUSER default -set }]
    about: leader
    says: ACL SETUSER
    expect: no-writes
    mend: [{ run: valkey-cli -e ACL SETUSER default +@all }]
    leavesNoTrace: true
  writes-paused:
    title: All servers were told to pause their writes
    stage: [{ on: all, run: valkey-cli -e CLIENT PAUSE 600000 WRITE }]
    about: leader
    says: CLIENT PAUSE
    expect: no-writes
    leavesNoTrace: true
  monitor-removed:
    title: A Sentinel was told to forget the primary
    stage: [{ on: follower, run: valkey-cli -e -p 26379 SENTINEL REMOVE lab }]
    about: follower
    says: no longer monitors
  too-many-clients:
    title: A replica allows too few connections
    stage: [{ on: follower, run: valkey-cli -e CONFIG SET maxclients 1 }]
    about: follower
    says: maxclients
    quotes: max number of clients
    mend: [{ on: follower, run: systemctl restart valkey }]
    leavesNoTrace: true
  config-typo:
    title: The configuration of a replica has a typo
    challenge:
      level: medium
      alone: true
      report: After a restart, one replica has not come back.
      look: Find the replica that is missing in `valkey-cli INFO replication` on $leader, and read its log.
      solution:
        - on: follower
          why: Valkey refuses to start if it does not know a directive, and its log names the line. Remove the misspelt one. The replica then gets the data from the primary.
          run: sed -i /maxmemroy/d /etc/valkey/valkey.conf && systemctl restart valkey
    stage: [{ on: follower, run: echo 'maxmemroy 1g' >>/etc/valkey/valkey.conf && systemctl restart valkey }]
    about: follower
    says: [keeps crashing, has a mistake]
    mend: [{ on: follower, run: sed -i /maxmemroy/d /etc/valkey/valkey.conf && systemctl restart valkey }]
    leavesNoTrace: true
  replication-refused:
    title: A replica has a wrong password for its primary
    challenge:
      report: Writes work, but one replica shows old data.
      look: Ask each server for `valkey-cli INFO replication`, and read the log of the one whose link is down.
      solution:
        - on: follower
          why: The replica sends a password to a primary that has none, which is an error too. It retries every second, so it needs no restart.
          run: valkey-cli CONFIG SET primaryauth ''
    stage: [{ on: follower, run: valkey-cli -e CONFIG SET primaryauth wrong && valkey-cli -e CLIENT KILL TYPE primary }]
    about: follower
    says: [does not replicate, primaryauth]
    quotes: AUTH
    expect: followers
    mend: [{ on: follower, run: valkey-cli -e CONFIG SET primaryauth '' }]
    leavesNoTrace: true
  memory-full:
    title: The memory limit is reached
    challenge:
      report: Reads work, but every write fails.
      look: Try `valkey-cli SET a b` on $leader, and read `valkey-cli INFO memory`.
      solution:
        - on: all
          why: maxmemory counts bytes, and above it the primary refuses writes, so deleting keys would not help. Settings are not replicated. Correct the replicas too, or the fault returns with the next failover.
          run: valkey-cli CONFIG SET maxmemory 0
    stage: [{ on: all, run: valkey-cli -e CONFIG SET maxmemory 1 }]
    about: leader
    says: maxmemory
    quotes: OOM
    expect: no-writes
    mend: [{ on: all, run: valkey-cli -e CONFIG SET maxmemory 0 }]
    leavesNoTrace: true
  successor-memory:
    title: A replica has a memory limit that is too small for a primary
    stage: [{ on: follower, run: valkey-cli -e CONFIG SET maxmemory 1 }]
    about: follower
    says: maxmemory
    expect: followers
    mend: [{ on: follower, run: valkey-cli -e CONFIG SET maxmemory 0 }]
    leavesNoTrace: true
  min-replicas-raised:
    title: The primary needs more replicas than there are
    stage: [{ on: leader, run: valkey-cli -e CONFIG SET min-replicas-to-write 3 }]
    about: leader
    says: min-replicas-to-write
    quotes: NOREPLICAS
    expect: no-writes
    mend: [{ do: min-replicas, with: { count: 0 } }]
    leavesNoTrace: true
  successor-min-replicas:
    title: A replica would need more replicas than are left
    stage: [{ on: follower, run: valkey-cli -e CONFIG SET min-replicas-to-write 2 }]
    about: follower
    says: 2 replicas
    expect: followers
    mend: [{ do: min-replicas, with: { count: 0 } }]
    leavesNoTrace: true
  successors-denied:
    title: Sentinel may not promote the replicas
    stage: [{ on: followers, run: valkey-cli -e ACL SETUSER default -slaveof -replicaof }]
    about: followers
    says: [SLAVEOF, ACL SETUSER]
    expect: followers
    mend: [{ on: followers, run: valkey-cli -e ACL SETUSER default +@all }]
    leavesNoTrace: true
  config-renamed:
    title: The replicas have renamed the command CONFIG
    stage:
      [
        {
          on: followers,
          run: echo rename-command CONFIG ADMINCONFIG >>/etc/valkey/valkey.conf && systemctl restart valkey,
        },
      ]
    about: followers
    says: [lacks the command CONFIG, rename-command]
    expect: followers
    mend: [{ on: followers, run: sed -i /^rename-command/d /etc/valkey/valkey.conf && systemctl restart valkey }]
  wrong-announced-address:
    title: A replica announces the address of the other one
    stage:
      - {
          on: follower,
          run: 'echo "replica-announce-ip $otherAddress" >>/etc/valkey/valkey.conf && systemctl restart valkey',
        }
      - { on: follower, run: 'until valkey-cli INFO replication | grep link_status:up; do sleep 1; done' }
      - { on: all, run: valkey-cli -e -p 26379 SENTINEL RESET lab }
    about: follower
    says: replica-announce-ip
    mend: [{ on: follower, run: sed -i /^replica-announce-ip/d /etc/valkey/valkey.conf && systemctl restart valkey }]
  sentinels-slow:
    title: Two Sentinels would notice a lost primary after 50 minutes
    challenge:
      level: medium
      report: Writes work, but a failover would take most of an hour.
      look: Compare `valkey-cli -p 26379 SENTINEL PRIMARY lab` on all nodes.
      solution:
        - on: followers
          why: A failover begins when two Sentinels consider the primary down, and each has its own timeout. SENTINEL SET changes only the Sentinel that gets it, and saves the value in its file.
          run: valkey-cli -p 26379 SENTINEL SET lab down-after-milliseconds 3000
    stage: [{ on: followers, run: valkey-cli -e -p 26379 SENTINEL SET lab down-after-milliseconds 3000000 }]
    about: followers
    says: down-after-milliseconds
    expect: followers
    mend: [{ on: followers, run: valkey-cli -e -p 26379 SENTINEL SET lab down-after-milliseconds 3000 }]
    leavesNoTrace: true
  quorum-raised:
    title: Two Sentinels need all three for a failover
    stage: [{ on: followers, run: valkey-cli -e -p 26379 SENTINEL SET lab quorum 3 }]
    about: followers
    says: needs all 3 votes
    expect: followers
    mend: [{ on: followers, run: valkey-cli -e -p 26379 SENTINEL SET lab quorum 2 }]
    leavesNoTrace: true
  quorum-out-of-reach:
    title: The Sentinel of the primary needs more votes than there are
    stage: [{ on: leader, run: valkey-cli -e -p 26379 SENTINEL SET lab quorum 5 }]
    about: leader
    says: SENTINEL SET
    expect: 1
    mend: [{ on: all, run: valkey-cli -e -p 26379 SENTINEL SET lab quorum 2 }]
    leavesNoTrace: true
  save-fails:
    title: The primary cannot save its snapshot
    stage:
      [{ run: rm -f /var/lib/valkey/dump.rdb && mkdir /var/lib/valkey/dump.rdb && valkey-cli -e CONFIG SET save '1 1' }]
    about: leader
    says: last save has failed
    loses: true
    mend: [{ run: rmdir /var/lib/valkey/dump.rdb }]
  log-damaged:
    title: The append-only file of a replica is damaged
    stage:
      - on: follower
        run: |
          systemctl stop valkey
          for file in /var/lib/valkey/appendonlydir/*.incr.aof; do echo damaged >>"$file"; done
          systemctl start valkey
    about: follower
    says: [keeps crashing, valkey-check-aof]
    mend: [{ on: follower, run: echo y | valkey-check-aof --fix /var/lib/valkey/appendonlydir/appendonly.aof.manifest }]
  no-successor:
    title: No replica may be promoted
    stage: [{ on: followers, do: priority, with: { priority: 0 } }]
    about: followers
    says: replica-priority
    expect: followers
    mend: [{ on: followers, do: priority }]
    leavesNoTrace: true
  stale-sentinels:
    title: The Sentinels still count two that are gone
    stage:
      - on: follower
        run: |
          for i in 2 3; do
            printf '%s\n' "port 2638$i" 'daemonize yes' "pidfile /tmp/old$i.pid" "sentinel announce-ip 127.0.0.$i" \
              "sentinel monitor lab $leaderAddress 6379 2" >"/tmp/old$i.conf"
            valkey-sentinel "/tmp/old$i.conf"
          done
      - { on: all, run: 'until valkey-cli -p 26379 INFO sentinel | grep sentinels=5; do sleep 1; done' }
      - { on: follower, run: 'for i in 2 3; do valkey-cli -p "2638$i" SHUTDOWN; done' }
    says: [127.0.0.2, reset-sentinels]
    expect: followers

variants:
  other-ports:
    title: The servers use port 6380, and the Sentinels port 26380
    check: |
      valkey-cli -e -p 6380 PING
      valkey-cli -e -p 26380 PING
    stage:
      - { on: all, run: systemctl stop sentinel }
      - on: all
        run: |
          sed -i -E '/^(sentinel (monitor|known-replica)|replicaof) /s/ 6379\b/ 6380/; /^sentinel known-sentinel/s/ 26379 / 26380 /; /^port /d' /etc/valkey/*.conf
          echo 'port 6380' >>/etc/valkey/valkey.conf
          echo 'port 26380' >>/etc/valkey/sentinel.conf
          systemctl restart valkey
      - on: all
        run: |
          until valkey-cli -p 6380 INFO replication | grep -E 'role:master|master_link_status:up'; do sleep 1; done
          systemctl start sentinel
          until valkey-cli -e -p 26380 SENTINEL CKQUORUM lab | grep 'OK 3'; do sleep 1; done
  acl-users:
    title: Replicas and Sentinels log in as users of their own
    check: |
      valkey-cli -e CONFIG GET primaryuser | grep -x replica
      grep '^sentinel auth-user lab sentinel' /etc/valkey/sentinel.conf
    stage:
      - on: all
        run: |
          valkey-cli -e ACL SETUSER replica on '>example' +psync +replconf +ping
          valkey-cli -e ACL SETUSER sentinel on '>example' allchannels +multi +slaveof +replicaof +ping +exec +subscribe \
            '+config|rewrite' +role +publish +info '+client|setname' '+client|kill' '+script|kill'
      - on: all
        run: |
          valkey-cli -e CONFIG SET primaryuser replica primaryauth example
          valkey-cli -e CONFIG REWRITE
          valkey-cli -e -p 26379 SENTINEL SET lab auth-user sentinel auth-pass example
          valkey-cli -e CLIENT KILL TYPE primary
          until valkey-cli INFO replication | grep -E 'role:master|master_link_status:up'; do sleep 1; done
  host-names:
    title: Servers and Sentinels announce their names
    check: |
      valkey-cli -e CONFIG GET replica-announce-ip | grep -x "$node"
      grep -E "^sentinel announce-ip .?$node" /etc/valkey/sentinel.conf
    stage:
      - on: all
        run: |
          systemctl stop sentinel
          for member in $members; do
            echo "${member#*=} ${member%=*}" >>/etc/hosts
            sed -i "s/\b${member#*=}\b/${member%=*}/" /etc/valkey/*.conf
          done
          sed -i -e '1i sentinel resolve-hostnames yes' -e '1i sentinel announce-hostnames yes' -e '/-hostnames no/d' /etc/valkey/sentinel.conf
      - { on: all, run: systemctl restart valkey }
      - on: all
        run: |
          until valkey-cli INFO replication | grep -E 'role:master|master_link_status:up'; do sleep 1; done
          systemctl start sentinel
          until valkey-cli -e -p 26379 SENTINEL CKQUORUM lab | grep 'OK 3'; do sleep 1; done
