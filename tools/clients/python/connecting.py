# SPDX-License-Identifier: Apache-2.0
"""The Python example of docs/applications/connecting.md."""

import os
import sys

from dunlin_redis import exactly_once, preset
from redis.cluster import ClusterNode, RedisCluster

seeds = [seed.split(":") for seed in os.environ["SEEDS"].split(",")]
cluster = exactly_once(
    RedisCluster(
        startup_nodes=[ClusterNode(host, int(port)) for host, port in seeds],
        username="app",
        password=os.environ["PASSWORD"],
        ssl=True,
        ssl_ca_certs=os.environ["CA_FILE"],
        **preset(RedisCluster),
    )
)

with cluster:
    for key in map(str.strip, sys.stdin):
        cluster.set(key, "paid")
        print(key, flush=True)
