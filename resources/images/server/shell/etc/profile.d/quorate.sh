# shellcheck shell=bash
# Sets up the login shells of a node. /etc/bash.bashrc and /etc/profile stay as Debian ships them, so that an upgrade of
# their packages asks no questions.
[ -n "${BASH_VERSION-}" ] || return 0

# /etc/profile has replaced PATH, and so dropped the folders that the image's Dockerfile added.
__quorate_restore_path() {
	local entry folder folders
	while IFS= read -rd '' entry; do
		[[ $entry == PATH=* ]] || continue
		IFS=: read -ra folders <<<"${entry#PATH=}"
		for folder in "${folders[@]}"; do
			[[ :$PATH: == *:"$folder":* ]] || PATH+=:$folder
		done
	done </proc/$$/environ
}
[ ! -r /proc/$$/environ ] || __quorate_restore_path
unset -f __quorate_restore_path

[[ $- == *i* ]] || return 0

export LANG=${LANG:-C.UTF-8} EDITOR=${EDITOR:-editor}

# Without a syslog, logger would drop its line and succeed. Scripts of packages rely on that, so only typed commands fail.
alias logger='logger --socket-errors=on'

# `quorate shell` passes on the user's terminal type, and a node only has the descriptions of the common ones.
[ -e "/lib/terminfo/${TERM:0:1}/$TERM" ] || [ -e "/usr/share/terminfo/${TERM:0:1}/$TERM" ] || export TERM=xterm-256color

# `su -` and `runuser -l` clear the environment, but stay in a terminal that has had its greeting.
if [ -t 1 ] && [ -z "${QUORATE_GREETED-}" ]; then
	export QUORATE_GREETED=1
	grep -qsxE 'su|runuser' /proc/$PPID/comm || COLUMNS=$COLUMNS node-help
fi
