# The greeting of a node from a recipe folder; see node-help. Quorate sets the variables from recipe.yaml.
title "${QUORATE_TITLE-}"
# The product's own service comes first, so that the row of logs names it.
own_service=${QUORATE_TITLE-}
own_service=${own_service%% *}
own_service=${own_service,,}
[ -z "$own_service" ] || services "$own_service"
# A row has no room for all logs, and these are the ones that journalctl does not show.
IFS=: read -ra mentioned <<<"${QUORATE_LOGS-}"
logs "${mentioned[@]}"
for folder in /etc/service/*; do
	[ "${folder##*/}" = "$own_service" ] || services "${folder##*/}"
	logs "/var/log/services/${folder##*/}/current"
	# The configuration is what the service's script reads from /etc.
	mapfile -t mentioned < <(grep -hoE '/etc/[[:alnum:]_./@+-]*[[:alnum:]]' "$folder/script" 2>/dev/null)
	config "${mentioned[@]}"
done
try "${QUORATE_TRY-}"
