#!/bin/sh
# pack-kit.sh FOLDER: packs the kit of virtual machines for systems that cannot make it themselves.
set -eu
export LC_ALL=C
sources=$(dirname "$0")/../../resources/vm
# The same name as in electron/engines/vm/folders.ts.
kit=kit-$(for file in "$sources"/*; do printf '%s\0' "${file##*/}" && cat "$file"; done | sha256sum | cut -c 1-12)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
sh "$sources/kit.sh" "$work/$kit"
mkdir -p "$1"
tar -czf "$1/quorate-$kit.tar.gz" -C "$work" "$kit"
