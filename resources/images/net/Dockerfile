# The tools of sidecars, from Debian 13. Built by the classic builder: no COPY --chmod, no heredocs.
ARG PARENT=quorate/base:trixie
FROM ${PARENT}

RUN apt-get update \
 && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends nftables iproute2 tcpdump perl-base \
 && apt-get clean \
 && rm -rf /var/lib/apt/lists/* /usr/share/doc /usr/share/man /usr/share/info /usr/share/locale

# Modes are set here because a build context may come from a file system without them.
COPY root/ /
RUN chmod 0755 /usr/local/bin/*

CMD ["sleep", "infinity"]
