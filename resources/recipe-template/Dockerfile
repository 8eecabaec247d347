# The parent is Debian 13 with a supervisor, jq, curl and ask-http.
FROM quorate/node
# Nodes cannot reach the internet, so install everything here.
# Root in a node can only use its own files, so the data folder of the package is removed.
RUN apt-get update \
 && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends etcd-server etcd-client \
 && apt-get clean && rm -rf /var/lib/apt/lists/* /var/lib/etcd
