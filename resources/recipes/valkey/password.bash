# Bash reads this before each script (BASH_ENV), so that those of the recipe use the password that this node's server has now.
if [[ -r /etc/valkey/valkey.conf ]]; then
	pattern=$'.*\nrequirepass +"?([^"\n]+)'
	if [[ $'\n'$(</etc/valkey/valkey.conf) =~ $pattern ]]; then export REDISCLI_AUTH=${BASH_REMATCH[1]}; fi
	unset pattern
fi
