# An image from the Debian package. docs/start/containers.md has the commands, also for Kubernetes.
FROM debian:bookworm-slim
COPY heliosdb_*_amd64.deb /tmp/
RUN apt-get update \
 && apt-get install --yes --no-install-recommends /tmp/heliosdb_*_amd64.deb postgresql-client \
 && rm -rf /tmp/heliosdb_* /var/lib/apt/lists/* \
 && install -d -o heliosdb -g heliosdb -m 0700 /var/lib/heliosdb \
 && install -d -o heliosdb -g heliosdb /run/postgresql
USER heliosdb
VOLUME /var/lib/heliosdb
EXPOSE 5432 8080
STOPSIGNAL SIGTERM
ENTRYPOINT ["/usr/bin/heliosdb", "start", "--data-dir", "/var/lib/heliosdb", "--listen", "*"]
