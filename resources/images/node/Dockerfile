# The parent of the images of recipe folders. Built by the classic builder: no COPY --chmod, no heredocs.
ARG PARENT=quorate/base:trixie
FROM ${PARENT}

# With policy-rc.d, packages start no daemons while an image is built.
RUN printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d \
 && chmod 0755 /usr/sbin/policy-rc.d \
 && apt-get update \
 && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
      runit systemd-standalone-sysusers jq curl procps iproute2 iputils-ping less nano xz-utils zstd bzip2 lz4 unzip \
 && apt-get clean \
 && rm -rf /var/lib/apt/lists/* /usr/share/doc /usr/share/man /usr/share/info /usr/share/locale /etc/service \
 && mkdir -p /etc/service /etc/quorate/status /var/log/services /var/lib/quorate \
 && mkdir -m 0700 /var/lib/quorate/done

# with ../ovn/shell
COPY root/ shell/ /
COPY older/ /usr/local/sbin/

# Modes are set here because a build context may come from a file system without them.
RUN chmod 0755 /usr/local/*bin/*

CMD ["/usr/local/sbin/node-init"]
