// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node;

/// What `dunlin-node --help` prints.
final class Usage {
    static final String TEXT =
            """
            Usage: ./dunlin-node [/path/to/redis.conf] [options] [-]
                   ./dunlin-node - (read config from stdin)
                   ./dunlin-node check-rdb <file.rdb>
                   ./dunlin-node check-config <redis.conf>
                   ./dunlin-node -v or --version
                   ./dunlin-node -h or --help
                   ./dunlin-node check-aof [--fix|--accept-edit|--truncate-to-timestamp TIME] <file.manifest|file.aof>

            An option is a redis.conf directive with two dashes in front. If a directive is repeated, the last value wins:
            the file is read first, then stdin, then the options. redis-cli and every other Redis client can connect.

            Options that Redis does not have:
              --nodes N                  Run N nodes in this process, on consecutive ports from --port. Each has its own
                                         thread, and its files in <dir>/node-<port>. Use one node per CPU core.
              --io-transport NAME        io_uring, epoll, nio, or auto (default): epoll on Linux.
              --http-port N              Serve /metrics for Prometheus, and /live and /ready for health checks, over HTTP.

            Common options:
              --port 6379                The port for clients. The cluster bus uses this port + 10000.
              --bind 127.0.0.1           Listen on this address only.
              --dir PATH                 The data directory; created if it is missing.
              --appendonly yes           Log every write to disk; --appendfsync always|everysec|no sets the fsync policy.
              --maxmemory 2gb            Refuse writes that would need more memory.
              --requirepass-file PATH    Require AUTH with a password from this file; --aclfile PATH defines users.
                                         Without a password, only local clients are served, unless --protected-mode no.
              --tls-port N               Serve TLS, with --tls-cert-file, --tls-key-file and --tls-ca-cert-file.
              --cluster-enabled yes      Run in cluster mode; then join nodes with redis-cli --cluster create.
              --cluster-node-timeout MS  Time without an answer after which a node counts as failing; default 15000.
              --replicaof HOST PORT      Replicate from a primary (not in cluster mode).
              --auto-failover-on-shutdown yes
                                         In cluster mode, a primary fails over to a replica before it shuts down.

            As a service (docs/operate/service.md):
              --logfile PATH             Log to this file instead of the standard output; logrotate needs no signal.
              --loglevel LEVEL           debug, verbose, notice (default), warning or nothing.
              --log-format FORMAT        text (default), logfmt or json.
              --supervised systemd       Notify systemd when the data is loaded, for a unit with Type=notify.
              --daemonize yes            Run in the background; --pidfile PATH stores the process id.

            SIGTERM and SIGINT act like SHUTDOWN: the exit status is 0. It is 1 if a node cannot start or stops on an error.

            Examples:
              ./dunlin-node                                       one node on port 6379
              ./dunlin-node --port 7777 --maxmemory 128mb
              ./dunlin-node /etc/myredis.conf --port 7777
              echo 'maxmemory 128mb' | ./dunlin-node -
              ./dunlin-node --nodes 6 --port 7000 --cluster-enabled yes --dir data
              redis-cli --cluster create 127.0.0.1:700{0..5} --cluster-replicas 1

            CONFIG GET * shows all directives of a running node, CONFIG SET changes them, CONFIG REWRITE saves them.
            """;

    private Usage() {}
}
