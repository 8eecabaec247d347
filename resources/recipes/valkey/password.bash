# Bash reads this before each script (BASH_ENV), so that those of the recipe use the password that this node's server has now.
if [[ -r /etc/valkey/valkey.conf ]]; then
	pattern=$'.*\n[ \t]*requirepass[ \t]+("([^\n]*)"|\'([^\n]*)\'|([^"\'[:space:]][^[:space:]]*))'
	if [[ $'\n'$(</etc/valkey/valkey.conf) =~ $pattern ]]; then
		# Only double quotes have escapes. CONFIG REWRITE writes each byte that is not ASCII as \xNN.
		printf -v requirepass '%b%s' "${BASH_REMATCH[2]//\\\"/\"}" "${BASH_REMATCH[3]}${BASH_REMATCH[4]}"
		if [[ -n $requirepass ]]; then export REDISCLI_AUTH=$requirepass; fi
	fi
	unset pattern requirepass
fi
