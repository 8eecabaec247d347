#!/bin/sh
# hold.sh SLOT TREE ENGINE
# Keeps a machine with its data in the folder SLOT until the input ends, which also happens if the caller is killed. Then ends all its processes.
# Prints "held" once it has the slot. Exit code 75: another process has it.
# Each line of input is a command, and is answered with "done": boot, power-off, sleep [PID...] or wake.
set -eu
slot=$1
here=$(dirname "$0")

mkdir -p "$slot"
exec 9>"$slot/lock"
flock --nonblock 9 || exit 75

# The cgroups are the only thing that the engine has outside of its slot and its namespaces.
remove_cgroups() {
  [ -f "$slot/cgroups" ] || return 0
  for _ in $(seq 100); do
    left=$(while read -r group; do find "$group" -depth -type d 2>/dev/null || true; done <"$slot/cgroups")
    [ -n "$left" ] || { rm "$slot/cgroups"; return 0; }
    for group in $left; do
      # Each of these fails if the kernel was faster. With cgroup v1, a paused process only dies when it is thawed.
      xargs -r kill -KILL <"$group/cgroup.procs" || true
      [ ! -f "$group/freezer.state" ] || echo THAWED >"$group/freezer.state" || true
      rmdir "$group" || true
    done 2>/dev/null
    sleep 0.1
  done
  echo "These cgroups still have processes: $left" >&2
  return 1
}

# With cgroup v1 below those of the caller, whose limits then apply. With v2, a cgroup with processes cannot pass on controllers.
list_cgroups() {
  name=quorate-engine-$(echo "$slot" | cksum | cut -d ' ' -f 1)
  while IFS=: read -r _ controllers own; do
    if [ -z "$controllers" ]; then
      findmnt --noheadings --first-only --output TARGET --types cgroup2 | sed "s|\$|/$name|"
    else
      findmnt --noheadings --first-only --output TARGET --types cgroup --options "$controllers" | sed "s|\$|${own%/}/$name|"
    fi
  done </proc/self/cgroup
}

machine='' sleepers=''

boot() {
  list_cgroups >"$slot/cgroups"
  while read -r group; do
    mkdir "$group"
    # With cgroup v1, a new cpuset is empty.
    [ ! -f "$group/tasks" ] || for file in cpuset.cpus cpuset.mems; do
      [ ! -f "$group/$file" ] || cat "$group/../$file" >"$group/$file"
    done
  done <"$slot/cgroups"
  # The first process of a PID namespace takes all others with it.
  setpriv --pdeathsig KILL sh -ec '
    while read -r group; do echo $$ >"$group/cgroup.procs"; done <"$1/cgroups"
    exec unshare --cgroup --ipc --mount --net --uts --pid --kill-child sh "$0" "$@"
  ' "$here/enter.sh" "$@" </dev/null >>"$slot/log" 2>&1 9>&- &
  machine=$!
  echo "$machine" >"$slot/pid"
}

# No program gets the time to save anything, but the kernel keeps what they have written without syncing it.
power_off() {
  [ -z "$machine" ] || kill -KILL "$machine" 2>/dev/null || true
  machine=
  remove_cgroups
  rm -f "$slot/run/socket"
}

# freeze V1_STATE V2_STATE
freeze() {
  while read -r group; do
    [ ! -f "$group/freezer.state" ] || echo "$1" >"$group/freezer.state"
    [ ! -f "$group/cgroup.freeze" ] || echo "$2" >"$group/cgroup.freeze"
  done <"$slot/cgroups"
}

signal_sleepers() {
  for sleeper in $sleepers; do kill "-$1" "$sleeper" 2>/dev/null || true; done
}

remove_cgroups
rm -rf "$slot/run"
trap 'signal_sleepers CONT; power_off' EXIT
trap exit INT TERM HUP PIPE
: >"$slot/log"
echo held

while read -r command processes; do
  case $command in
    boot) boot "$@" ;;
    power-off) power_off ;;
    sleep) sleepers=$processes; signal_sleepers STOP; freeze FROZEN 1 ;;
    wake) freeze THAWED 0; signal_sleepers CONT; sleepers= ;;
    *) echo "Unknown command: $command" >&2; exit 2 ;;
  esac
  echo done
done
