# Makes /disk.qcow2 of a node image: a disk that a virtual machine of Incus can boot. The image is removed once that file is in the cluster.
# Built by the classic builder: no COPY --chmod, no heredocs.
ARG PARENT
FROM ${PARENT}

USER root
COPY . /tmp/machine/
RUN sh /tmp/machine/make-disk
