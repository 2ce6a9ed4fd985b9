# SPDX-License-Identifier: Apache-2.0
"""redis-py in Sentinel mode, with default settings. See runner/one_shard.py."""

import os

from redis.sentinel import Sentinel

from failover import produce

addresses = [address.split(":") for address in os.environ["SENTINELS"].split(",")]
primary = Sentinel([(host, int(port)) for host, port in addresses]).master_for("mymaster")
produce(lambda number: primary.sadd("done", number))
