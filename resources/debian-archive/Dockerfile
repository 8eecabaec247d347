# Stands between an image and its parent if a Debian suite that the image needs has left the mirrors.
# Built by the classic builder: no COPY --chmod, no heredocs.
ARG PARENT
FROM ${PARENT}

USER root
COPY . /tmp/archive/
RUN sh /tmp/archive/use-archive && rm -r /tmp/archive
