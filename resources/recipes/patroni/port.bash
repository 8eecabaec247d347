# Bash reads this before each script (BASH_ENV), so that psql uses the port on which this node's server listens now.
# Debian's wrapper of psql does the same for the clusters that it knows.
if [[ -z ${PGPORT:-} && ! -S /run/postgresql/.s.PGSQL.5432 ]]; then
	# A client needs the port even while its own node's server is down, so this reads Patroni's file.
	configured_port=$(sed -nE '/^postgresql:/,/^[a-z]/s/^ +listen:.*:([0-9]+).*/\1/p' /etc/patroni/config.yml 2>/dev/null || :)
	if [[ -n $configured_port ]]; then export PGPORT=$configured_port; fi
	unset configured_port
fi
