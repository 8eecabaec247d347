FROM quorate/node
# Both servers run as root, so the nodes need no privileges. Root may then only use its own files.
RUN apt-get update \
 && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends valkey-server valkey-sentinel inotify-tools \
 && apt-get clean && rm -rf /var/lib/apt/lists/* /etc/valkey /var/lib/valkey \
 && mkdir /etc/valkey /var/lib/valkey
COPY ask-valkey primary-address run-valkey /usr/local/bin/
COPY password.bash /usr/local/lib/
ENV BASH_ENV=/usr/local/lib/password.bash
