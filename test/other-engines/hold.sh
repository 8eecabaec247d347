#!/bin/sh
# hold.sh SLOT TREE ENGINE
# Runs an engine with its data in the folder SLOT until the input ends, which also happens if the caller is killed. Then ends all its processes.
# Prints "held" once it has the slot. Exit code 75: another process has it.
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

remove_cgroups
rm -rf "$slot/run"
list_cgroups >"$slot/cgroups"
trap remove_cgroups EXIT
trap exit INT TERM HUP
while read -r group; do
  mkdir "$group"
  # With cgroup v1, a new cpuset is empty.
  [ ! -f "$group/tasks" ] || for file in cpuset.cpus cpuset.mems; do
    [ ! -f "$group/$file" ] || cat "$group/../$file" >"$group/$file"
  done
done <"$slot/cgroups"
: >"$slot/log"
echo held

# The first process of a PID namespace takes all others with it.
setpriv --pdeathsig KILL sh -ec '
  while read -r group; do echo $$ >"$group/cgroup.procs"; done <"$1/cgroups"
  echo $$ >"$1/pid"
  exec unshare --cgroup --ipc --mount --net --uts --pid --kill-child sh "$0" "$@"
' "$here/enter.sh" "$@" </dev/null >>"$slot/log" 2>&1 9>&- &
engine=$!
exec 3<&0
setpriv --pdeathsig KILL sh -c 'read -r _; kill -KILL "$0"' "$engine" <&3 >/dev/null 2>&1 9>&- &
wait "$engine" 2>/dev/null || true
