# SPDX-License-Identifier: Apache-2.0
"""bin/dev clients: runs programs that use well-known libraries, against one node and a cluster, and prints how they fared."""

import argparse
import os
import signal
import subprocess
import sys
from pathlib import Path

import one_shard
import page
import sentinels
from install import ROOT, install
from programs import PROGRAMS
from servers import Cluster, OneNode
from trial import Trial

COLUMNS = "{:<22} {:<52} {:<18} {:<18} {:<18} {}"
# With a network of its own, links can be cut. With process ids of its own, every process ends with the run.
ISOLATED = ["unshare", "--map-root-user", "--net", "--pid", "--mount-proc", "--kill-child"]
REDIS = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "dunlin/tools/redis-server-8.8.0/bin/redis-server"


def options():
    parser = argparse.ArgumentParser(
        prog="bin/dev clients",
        description="Tries well-known client libraries against one node, against a cluster, against a cluster during a failover and a"
        " reshard, and while a primary is killed, and writes the results into docs/applications/clients.md. Exits with 1 if one failed.",
        epilog="Programs: " + ", ".join(program.name for program in PROGRAMS) + ".",
    )
    parser.add_argument("--only", metavar="NAME", action="append", choices=[program.name for program in PROGRAMS], help="run this program; may be repeated")
    parser.add_argument("--seconds", type=float, default=3, help="how long each program keeps a server busy (default: %(default)s)")
    parser.add_argument("--port", type=int, default=7401, help="port of the one node; the cluster takes the 10th to the 16th after it (default: %(default)s)")
    parser.add_argument(
        "--one-shard", metavar="NAME", nargs="*", choices=[application.name for application in one_shard.APPLICATIONS],
        help="instead, try all applications without a cluster client on one shard, or those that are named: %(choices)s",
    )
    parser.add_argument(
        "--sentinel", metavar="NAME", nargs="*", choices=[application.name for application in one_shard.SENTINEL_CLIENTS],
        help="instead, try all Sentinel clients through faults, beside Redis with Sentinels, or those that are named: %(choices)s",
    )
    parser.add_argument("--redis", type=Path, default=REDIS, metavar="PROGRAM", help="with --sentinel: the redis-server (default: that of bin/dev setup)")
    parser.add_argument("--inside", action="store_true", help=argparse.SUPPRESS)
    parser.add_argument("--tls", action="store_true", help="run only the programs of redis-py, on one node with mutual TLS")
    return parser.parse_args()


def judge(result, known_error, known_word):
    """Returns whether all is as it should be, and a word for the table. A library that is known to fail has to fail in just that way."""
    if known_error:
        known = not result.passed and known_error in result.text
        return known, known_word if known else "UNEXPECTED"
    return result.passed, "ok" if result.passed else "FAILED"


def over_tls(chosen):
    """Returns whether all programs of redis-py pass."""
    folder = install("python")
    passed = True
    with OneNode(chosen.port) as node:
        os.environ["REDIS_PEM"] = str(node.require_tls())
        for program in (program for program in PROGRAMS if program.package == "redis"):
            result = Trial(program, folder, node, False, chosen.seconds, None, False).run()
            print(f"{program.name:<22} {'ok' if result.passed else 'FAILED'}: {result.text}")
            passed = passed and result.passed
    return passed


def through_sentinels(chosen: argparse.Namespace) -> bool:
    applications = [each for each in one_shard.SENTINEL_CLIENTS if not chosen.sentinel or each.name in chosen.sentinel]
    if chosen.inside:
        rows, passed = sentinels.try_all(applications, chosen.redis.absolute())
        page.update_sentinels(rows)
        return passed
    if not os.access(chosen.redis, os.X_OK):
        sys.exit(f"bin/dev clients: there is no {chosen.redis}; run bin/dev setup, or give --redis")
    # Installing and building need the real network.
    for language in {application.language for application in applications}:
        install(language)
    subprocess.run([ROOT / "dunlin-node", "--version"], check=True, stdout=subprocess.DEVNULL)
    return subprocess.run([*ISOLATED, sys.executable, "-B", *sys.argv, "--inside"], env=os.environ | {"DUNLIN_NO_BUILD": "1"}).returncode == 0


def main():
    chosen = options()
    # Being ended ends the servers as well.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    if chosen.tls:
        sys.exit(0 if over_tls(chosen) else 1)
    if chosen.sentinel is not None:
        sys.exit(0 if through_sentinels(chosen) else 1)
    if chosen.one_shard is not None:
        applications = [each for each in one_shard.APPLICATIONS if not chosen.one_shard or each.name in chosen.one_shard]
        rows, passed = one_shard.try_all(applications, chosen.port + 11)
        page.update_one_shard(rows)
        sys.exit(0 if passed else 1)
    programs = [program for program in PROGRAMS if not chosen.only or program.name in chosen.only]
    folders = {language: install(language) for language in dict.fromkeys(program.language for program in programs)}
    failed = False
    with OneNode(chosen.port) as node, Cluster(chosen.port + 11) as cluster:
        print(COLUMNS.format("name", "what for", "one node", "cluster", "failover, reshard", "a primary is killed"))
        for program in programs:
            print(f"{program.name:<22} {program.purpose:<52}", end="", flush=True)
            words = []
            failures = []
            for where, server, change, known_error in (
                ("one node", node, None, ""),
                ("the cluster", cluster, None, program.cluster_error),
                ("the changing cluster", cluster, cluster.change, program.change_error),
                ("the cluster whose primary is killed", cluster, cluster.crash, program.crash_error),
            ):
                if change and program.cluster_error:
                    print(f" {'-':<18}", end="")
                    words.append("-")
                    continue
                server.clear()
                result = Trial(program, folders[program.language], server, server is cluster, chosen.seconds, change, change == cluster.crash).run()
                good, word = judge(result, known_error, "stuck" if change else "no support")
                if not good:
                    failures.append(f"{program.name} on {where}:\n{result.text}")
                words.append(word)
                print(f" {word + f' {result.seconds:.1f} s':<18}", end="", flush=True)
            print()
            for failure in failures:
                print(failure, flush=True)
            failed = failed or bool(failures)
            page.update(program, words, failures[0].splitlines()[-1] if failures else program.reason)
    sys.exit(1 if failed else 0)


main()
