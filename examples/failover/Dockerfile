ARG BASE=debian:trixie-slim
FROM $BASE
RUN apt-get update \
 && apt-get install --yes --no-install-recommends nodejs node-pg \
 && rm -rf /var/lib/apt/lists/*
COPY orders.cjs /app/
USER nobody
CMD ["node", "/app/orders.cjs"]
