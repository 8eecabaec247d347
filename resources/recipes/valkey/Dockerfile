FROM quorate/node
# The recipe writes the configuration. Overwriting a file of the image would make each deploy wait for a sync of the disk.
RUN install-packages valkey-server valkey-sentinel && rm /etc/valkey/*.conf
COPY ask-valkey note-log primary-address stored-primary valkey-status data/ /usr/local/bin/
COPY password.bash valkey-client.pl /usr/local/lib/
COPY valkey-cli.bash /etc/bash_completion.d/
ENV BASH_ENV=/usr/local/lib/password.bash
ARG VERSION=current
RUN [ "$VERSION" = current ] || { older-packages bookworm-backports valkey-server valkey-sentinel valkey-tools && rm -f /etc/valkey/*; }
# Guides name the services by Debian's units.
RUN cd /etc/systemd/system && ln -s valkey.service valkey-server.service && ln -s sentinel.service valkey-sentinel.service
