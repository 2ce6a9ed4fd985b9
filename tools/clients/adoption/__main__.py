# SPDX-License-Identifier: Apache-2.0
"""Runs the blocks of docs/start/from-redis.md against real servers while a client writes. Prints the longest pause of each way, there and back,
and fails if a key or an acknowledged write is missing afterwards. Needs Linux, and what `bin/dev setup` installs."""

import argparse
import os
import shutil
import subprocess
import sys

from shell import ROOT, Shell
from ways import WAYS

TARGET = ROOT / "target/adoption"
# With a network of its own, the page's ports cannot reach a real server. With process ids of its own, every daemon ends with the run.
ISOLATED = ["unshare", "--map-root-user", "--net", "--pid", "--mount-proc", "--kill-child"]
# The first process there must collect the daemons that have ended, which a shell does.
INIT = ["sh", "-c", '"$@"; exit', "init"]


def run_inside(way, options):
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    folder = TARGET / way
    shutil.rmtree(folder, ignore_errors=True)
    (folder / "bin").mkdir(parents=True)
    (folder / "bin/redis-server").symlink_to(os.path.abspath(shutil.which(options.server)))
    os.environ.update(PATH=f"{folder}/bin:{ROOT}:{os.environ['PATH']}", DUNLIN_NO_BUILD="1")
    os.chdir(folder)
    there, back = WAYS[way](Shell(), options.keys)
    print(f"{way:16} nothing lost; longest pause {there:.2f} s there" + ("" if back is None else f", {back:.2f} s back"))


def main():
    parser = argparse.ArgumentParser(prog="bin/dev adoption", description=__doc__)
    parser.add_argument("ways", nargs="*", metavar="WAY", help=f"{', '.join(WAYS)} (default: all)")
    parser.add_argument("--server", default="redis-server", help="the program to come from (default: %(default)s)")
    parser.add_argument("--keys", type=int, default=100_000, help="keys of 100 bytes at the start (default: %(default)s)")
    parser.add_argument("--inside", help=argparse.SUPPRESS)
    options = parser.parse_args()
    if unknown := set(options.ways) - set(WAYS):
        parser.error(f"no way is called {unknown.pop()}; see --help")
    if not shutil.which(options.server):
        parser.error(f"{options.server} is not a program; run bin/dev setup, or give --server")
    if options.inside:
        return run_inside(options.inside, options)
    # The launchers build what is missing, for which they need the real network.
    for launcher in ("dunlin-node", "clusterctl"):
        subprocess.run([ROOT / launcher, "--help"], check=True, stdout=subprocess.DEVNULL)
    failed = [way for way in options.ways or WAYS if subprocess.run([*ISOLATED, *INIT, sys.executable, "-B", *sys.argv, "--inside", way]).returncode]
    return f"bin/dev adoption: {', '.join(failed)} failed; the logs are in {TARGET}" if failed else None


sys.exit(main())
