ARG PARENT=quorate/base:trixie
FROM ${PARENT}
COPY toyd /usr/local/bin/toyd
CMD ["sh", "-c", "while :; do toyd; sleep 1; done"]
