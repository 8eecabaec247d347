#!/bin/sh
# unpack.sh TREE MIRROR SUITE PACKAGE...
# Unpacks Debian packages and all that they depend on into the folder TREE, unless it exists. Uses the machine's apt with lists of its own, and
# runs no script of a package.
set -eu
tree=$1 mirror=$2 suite=$3
shift 3

exec 9>"$tree.lock"
flock 9
[ ! -d "$tree" ] || exit 0

work=$tree.partial
rm -rf "$work"
trap 'rm -rf "$work"' EXIT
mkdir -p "$work/lists/partial" "$work/cache/archives/partial" "$work/none" "$work/root"
: >"$work/status"
echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $suite main" >"$work/sources.list"
apt() {
  apt-get -qq -o Dir::Etc::SourceList="$work/sources.list" -o Dir::Etc::SourceParts="$work/none" -o Dir::Etc::PreferencesParts="$work/none" \
    -o Dir::State::Lists="$work/lists" -o Dir::State::status="$work/status" -o Dir::State::extended_states="$work/states" \
    -o Dir::Cache="$work/cache" -o APT::Sandbox::User=root -o Acquire::Retries=3 "$@"
}
apt update --error-on=any
apt install --download-only --no-install-recommends --yes "$@"

for package in "$work"/cache/archives/*.deb; do
  dpkg-deb --fsys-tarfile "$package" | tar -x --keep-directory-symlink -C "$work/root"
done
mv "$work/root" "$tree"
