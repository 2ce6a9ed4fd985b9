# SPDX-License-Identifier: Apache-2.0
"""redis-py in Sentinel mode. See runner/sentinels.py."""

import os

from redis.sentinel import Sentinel

from failover import produce

addresses = [address.split(":") for address in os.environ["SENTINELS"].split(",")]
sentinel = Sentinel([(host, int(port)) for host, port in addresses])
primary = sentinel.master_for("mymaster")
reader = sentinel.slave_for("mymaster") if os.environ["READS"] == "replica" else primary
produce(lambda number: (reader.get(os.environ["KEY"]), primary.sadd("done", number)))
