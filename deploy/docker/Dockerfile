# SPDX-License-Identifier: Apache-2.0
# Built by ./build-image, which lays out the context: jre/ (jlinked), lib/ (all jars), cache/ (the class cache) and java.options.
# BASE can be any image with a C library. build-image makes dunlin-base:local from this machine's own C library, without a registry.
ARG BASE=dunlin-base:local
FROM ${BASE}

COPY jre/ /opt/java/
COPY lib/ /opt/dunlin/lib/
COPY cache/ /opt/dunlin/cache/
COPY java.options /opt/dunlin/
# An empty directory that the user owns; volumes mounted here inherit that.
COPY --chown=10001:10001 data/ /data/

ENV JAVA_HOME=/opt/java PATH=/opt/java/bin:/usr/local/bin:/usr/bin:/bin LANG=C.UTF-8
WORKDIR /data
USER 10001:10001
# 6379 clients, 16379 cluster bus, 8080 health and metrics, 7000 control plane.
EXPOSE 6379 16379 8080 7000
ENTRYPOINT ["/opt/java/bin/java", "@/opt/dunlin/java.options", "-XX:+UseSerialGC"]
# Arguments are those of redis-server: `docker run dunlin dev.dunlin.node.Main --port 7001`. Other main classes: controlplane.Main and
# cli.ClusterCtl.
CMD ["dev.dunlin.node.Main"]
