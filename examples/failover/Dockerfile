ARG BASE=debian:trixie-slim
FROM $BASE
RUN apt-get update \
 && apt-get install --yes --no-install-recommends nodejs node-pg \
 && rm -rf /var/lib/apt/lists/* \
 && ln -s /usr/share/nodejs /node_modules
COPY orders.mjs /app/
USER nobody
CMD ["node", "/app/orders.mjs"]
