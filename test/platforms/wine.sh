#!/bin/sh
# wine.sh serve | wine.sh run FOLDER PROGRAM [ARGUMENT...]
# Runs in the machine "wine" of test/other-engines, whose loopback interface no other process can reach.
# "serve" offers the engine at /engine/run/engine as \\.\pipe\docker_engine and as tcp://127.0.0.1:2375.
set -eu
export PATH=/usr/lib/wine:/usr/sbin:/usr/bin HOME=/root XDG_RUNTIME_DIR=/tmp USER='Test Üser' LANG=C.UTF-8
export WINEPREFIX=/engine/prefix WINEDEBUG=-all WINEDLLOVERRIDES='mscoree,mshtml='

if [ "$1" = run ]; then
  cd "$2"
  shift 2
  # Node for Windows cannot use a pipe or a socket of Linux as a standard stream, so it gets files.
  streams=$(mktemp -d)
  cat >"$streams/in"
  status=0
  wine64 "$@" <"$streams/in" >"$streams/out" 2>"$streams/error" || status=$?
  cat "$streams/out"
  cat "$streams/error" >&2
  exit "$status"
fi

# The script of Debian's package would install this library, with the mark of Wine's own libraries.
zlib=/usr/lib/x86_64-linux-gnu/wine/x86_64-windows/zlib1.dll
cp /usr/x86_64-w64-mingw32/lib/zlib1.dll "$zlib"
printf 'Wine builtin DLL\0' | dd of="$zlib" bs=1 seek=64 conv=notrunc status=none

if [ ! -f "$WINEPREFIX/complete" ]; then
  rm -rf "$WINEPREFIX"
  wine64 wineboot --init
  wineserver64 --wait
  touch "$WINEPREFIX/complete"
fi
rm -rf "$WINEPREFIX/drive_c/users/$USER/AppData/Local/Quorate"

x86_64-w64-mingw32-gcc-win32 -O1 -o /tmp/docker-pipe.exe /engine/run/docker-pipe.c -lws2_32
# With -t, output still flows after the input has ended.
socat -t 86400 TCP-LISTEN:2375,bind=127.0.0.1,fork,nodelay,backlog=128 UNIX-CONNECT:/engine/run/engine &
exec wine64 /tmp/docker-pipe.exe 2375 >/engine/run/pipe-output
