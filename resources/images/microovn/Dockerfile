# MicroOVN of our own on the OVN image. Built by the classic builder: no COPY --chmod, no heredocs.
# dist/ is made by build.mjs beforehand.
ARG PARENT=quorate/ovn
FROM ${PARENT}

RUN apt-get update \
 && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
      nodejs openssl jq lsof procps expect less bash-completion \
 && apt-get clean \
 && rm -rf /var/lib/apt/lists/* /usr/share/doc /usr/share/man /usr/share/info /usr/share/locale \
           /usr/share/nodejs/corepack /usr/share/nodejs/@types /etc/service /usr/local/bin/ovn-nbctl /usr/local/bin/ovn-sbctl /var/lib/openvswitch/conf.db

COPY ovs.env /etc/ovs.env
COPY services/ /etc/service/
COPY microovn.ovsschema /usr/share/microovn/
COPY bin/ dist/ /usr/local/lib/microovn/

# Modes are set here because a build context may come from a file system without them.
# `supervise`: what runsv keeps of a service, in memory.
# `down`: the daemon starts these, and keeps them down when it stops them.
RUN sh /usr/local/lib/microovn/install.sh \
 && chmod 0755 /etc/service/*/run /etc/service/*/finish /etc/service/*/control/* \
 && for service in /etc/service/*; do ln -s /run/supervise/$(basename $service) $service/supervise; done \
 && for service in cluster ovn-ovsdb-server-nb ovn-ovsdb-server-sb ovn-northd chassis switch-database switch; do \
      touch /etc/service/$service/down; \
    done
