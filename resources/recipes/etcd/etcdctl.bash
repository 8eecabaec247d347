# Bash reads this before each script (BASH_ENV), so that those of the recipe use the endpoints, login and certificates in /etc/default/etcdctl.
# They choose the format and the timeout themselves, and etcdctl exits if it gets a flag that is also set as a variable.
if [[ -r /etc/default/etcdctl ]]; then
	declare -A etcdctl_kept=([WRITE_OUT]=${ETCDCTL_WRITE_OUT:-} [HEX]=${ETCDCTL_HEX:-} [COMMAND_TIMEOUT]=${ETCDCTL_COMMAND_TIMEOUT:-})
	# shellcheck source=/dev/null
	. /etc/default/etcdctl
	for etcdctl_key in "${!etcdctl_kept[@]}"; do
		unset "ETCDCTL_$etcdctl_key"
		[[ -z ${etcdctl_kept[$etcdctl_key]} ]] || export "ETCDCTL_$etcdctl_key=${etcdctl_kept[$etcdctl_key]}"
	done
	unset etcdctl_kept etcdctl_key
fi
